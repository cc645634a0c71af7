// Stands in for GitHub's cache and artifact actions, with the folder STORE as their service.
"use strict";
const assert = require("node:assert/strict");
const { execFileSync } = require("node:child_process");
const fs = require("node:fs");
const path = require("node:path");

const input = (name) => process.env[`INPUT_${name.toUpperCase()}`] ?? "";
const cache = (key = "") => path.join(process.env.STORE, "caches", key);
const artifact = (name = "") => path.join(process.env.STORE, "artifacts", name);
const link = (from, to) => execFileSync("cp", ["-alT", from, to]);

const actions = {
  // This machine already has the Node that the workflows ask for.
  "setup-node"() {},
  restore() {
    const [newest] = fs
      .readdirSync(cache())
      .filter((key) => key.startsWith(input("restore-keys") || input("key")))
      .sort((a, b) => fs.statSync(cache(b)).ctimeMs - fs.statSync(cache(a)).ctimeMs);
    if (newest === undefined) return;
    link(cache(newest), input("path"));
    fs.appendFileSync(process.env.GITHUB_OUTPUT, `cache-matched-key=${newest}\n`);
  },
  save() {
    console.log(`saving the cache ${input("key")}`);
    if (!fs.existsSync(cache(input("key")))) link(input("path"), cache(input("key")));
  },
  "upload-artifact"() {
    const target = artifact(input("name"));
    if (input("overwrite") === "true") fs.rmSync(target, { recursive: true, force: true });
    assert.ok(!fs.existsSync(target), "the artifact exists");
    const filter = (file) => input("include-hidden-files") === "true" || !path.basename(file).startsWith(".");
    fs.cpSync(input("path"), target, { recursive: true, filter });
  },
  "download-artifact"() {
    const prefix = input("pattern").replace(/\*$/, "");
    for (const name of fs.readdirSync(artifact()).filter((one) => one.startsWith(prefix))) {
      const target = path.join(input("path"), input("merge-multiple") === "true" ? "" : name);
      fs.cpSync(artifact(name), target, { recursive: true });
    }
  },
};

actions[process.env.INPUT_ROLE]();
