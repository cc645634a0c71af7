import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { packageRoot } from "../../../automation/system/paths";

describe("packages as our programs load them", () => {
  const run = (code: string): string =>
    execFileSync(process.execPath, ["-e", `require("./launch/lean-packages"); ${code}`], {
      cwd: packageRoot,
      encoding: "utf8",
    }).trim();

  it("bring Pulumi's SDK without the TypeScript compiler and npm's reader of packages", () => {
    const heavy = run(`
      require("@pulumi/pulumi/automation");
      console.log(Object.keys(require.cache).filter((file) => /node_modules.(typescript|@npmcli).(lib|arborist)/.test(file)).length);`);
    assert.equal(heavy, "0");
  });

  it("leave zod's messages in other languages where they are, until somebody asks", () => {
    const said = run(`
      const { z } = require("zod");
      const german = () => Object.keys(require.cache).some((file) => /locales.de\\.cjs$/.test(file));
      console.log(german(), typeof require("zod/v4/locales").de().localeError, german(), z.string().safeParse(1).error.issues[0].message);`);
    assert.equal(said, "false function true Invalid input: expected string, received number");
  });

  it("share one copy of Pulumi's SDK, where npm installed one for each, as it does beside TypeScript 7", () => {
    const folder = mkdtempSync(path.join(os.tmpdir(), "mesos-matrix-test-"));
    const provider = path.join(folder, "node_modules", "@pulumi", "docker");
    const copy = path.join(provider, "node_modules", "@pulumi", "pulumi");
    try {
      mkdirSync(copy, { recursive: true });
      writeFileSync(path.join(copy, "index.js"), 'module.exports = "another copy";');
      writeFileSync(path.join(provider, "index.js"), 'module.exports = require("@pulumi/pulumi");');
      const code = `console.log(require(${JSON.stringify(provider)}) === require("@pulumi/pulumi"));`;
      assert.equal(run(code), "true");
      assert.equal(
        execFileSync(process.execPath, ["-p", `require(${JSON.stringify(provider)})`], { encoding: "utf8" }),
        "another copy\n",
      );
    } finally {
      rmSync(folder, { recursive: true });
    }
  });

  it("still turn functions into text, and find their packages, when somebody asks", () => {
    const text = run(`
      const { runtime } = require("@pulumi/pulumi");
      runtime.serializeFunction(() => 42).then(({ text }) => console.log(text));`);
    assert.match(text, /return \(\) => 42/);
  });
});
