import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { cpSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { Machine, root } from "./machine";

describe("a checkout with the settings of Git for Windows", () => {
  it("leaves scripts and pictures as they are", () => {
    using machine = new Machine();
    const source = machine.make("source");
    const target = machine.make("target");
    const files = ["bin/mesos-matrix", "bin/pulumi", "docs/report.png"];
    for (const file of [".gitattributes", ...files]) cpSync(path.join(root, file), path.join(source, file));
    const env = { PATH: process.env.PATH, HOME: machine.home };
    const git = (...args: string[]): unknown =>
      execFileSync("git", ["-c", "core.autocrlf=true", ...args], { cwd: source, env, stdio: "pipe" });
    git("init");
    git("add", ".");
    git("checkout-index", "--all", `--prefix=${target}/`);
    for (const file of files)
      assert.ok(readFileSync(path.join(target, file)).equals(readFileSync(path.join(root, file))), file);
  });
});
