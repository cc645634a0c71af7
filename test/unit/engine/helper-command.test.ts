import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { chmodSync, mkdirSync, readlinkSync, symlinkSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { linkInstallation } from "../../../core/system/installation";
import { helperCommand } from "../../../core/system/helper-command";
import { root } from "../../helpers/harness";
import { withEnv } from "../../helpers/with-env";
import { useScratch } from "../../helpers/scratch";

describe("a stack's stored command for a helper", () => {
  const scratch = useScratch();
  const folder = (name: string): string => {
    mkdirSync(scratch.at(name), { recursive: true });
    return scratch.at(name);
  };
  /** Creates a package whose helper prints the package's place and its own argument. */
  const install = (name: string): string => {
    const helper = path.join(folder(`${name}/dist/engine/ssh`), "script-main.js");
    writeFileSync(helper, `console.log(${JSON.stringify(name)}, process.argv[2]);`);
    return folder(name);
  };
  const runIn = (cwd: string, variables: Record<string, string> = {}): string => {
    const [shell = "", ...stored] = helperCommand("engine/ssh/script-main");
    const env = { PATH: path.dirname(process.execPath), HOME: folder("home"), ...variables };
    const { stdout, stderr } = spawnSync(shell, [...stored, "it's $1"], { cwd, env, encoding: "utf8" });
    return `${stdout}${stderr}`.trim();
  };

  it("finds the nearest package in or above the project's folder", () => {
    install("my repo/node_modules/mesos-matrix");
    assert.equal(runIn(folder("my repo/infra/bin")), "my repo/node_modules/mesos-matrix it's $1");
    install("my repo/infra");
    assert.equal(runIn(folder("my repo/infra/bin")), "my repo/infra it's $1");
  });

  it("prefers the package and the Node that the variables name", () => {
    install("project/node_modules/mesos-matrix");
    const named = { MESOS_MATRIX_PACKAGE: install("own"), MESOS_MATRIX_NODE: process.execPath, PATH: "" };
    assert.equal(runIn(folder("project"), named), "own it's $1");
  });

  it("falls back to the installation that last ran a program", () => {
    symlinkSync(install("earlier"), path.join(folder("state/mesos-matrix"), "installation"));
    assert.equal(runIn(folder("project"), { XDG_STATE_HOME: folder("state") }), "earlier it's $1");
    using _state = withEnv({ XDG_STATE_HOME: folder("state") });
    linkInstallation();
    assert.equal(readlinkSync(scratch.at("state/mesos-matrix/installation")), root);
  });

  it("ignores a package in a folder that all users share, and says what to do", () => {
    install("shared/node_modules/mesos-matrix");
    chmodSync(folder("shared"), 0o1777);
    assert.match(runIn(folder("shared/project")), /^mesos-matrix is not installed in \S+: run npm install/);
  });
});
