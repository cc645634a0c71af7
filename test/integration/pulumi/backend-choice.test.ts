// These tests use real Pulumi and the stack of a released commit. A fake docker client stands in for its engine.
import assert from "node:assert/strict";
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { type Ended, Scratch, start } from "../../helpers/harness";
import { storedFile } from "../../fixtures/stored/stacks";

const name = "stored-with-container";
const stored = (file: string): object =>
  JSON.parse(readFileSync(storedFile("12696d20", file), "utf8")) as object;

class Machine extends Scratch {
  readonly folder = this.path;
  readonly team = `file://${this.folder}/team`;

  variables: Record<string, string> = {};

  constructor() {
    super();
    // Only Pulumi is real. The engine is empty.
    this.program("docker", '#!/bin/sh\ncase "$*" in *inspect*) echo [] ;; esac');
  }

  write(file: string, content: object): void {
    this.file(file, JSON.stringify(content));
  }

  addStack(backend: string): void {
    const { deployment: latest } = stored("up-state.json") as { deployment: object };
    this.write(`${backend}/.pulumi/stacks/mesos-matrix/${name}.json`, { version: 3, checkpoint: { latest } });
  }

  hasStack(backend: string): boolean {
    return existsSync(path.join(this.folder, `${backend}/.pulumi/stacks/mesos-matrix/${name}.json`));
  }

  addRecord(more: object): void {
    this.write(`mesos-matrix/stacks/${name}/cluster.json`, {
      ...stored("cluster.json"),
      engine: "unix:///nowhere",
      ...more,
    });
    this.write(`mesos-matrix/stacks/${name}/Pulumi.${name}.yaml`, {});
  }

  start(program: string, ...args: string[]): Promise<Ended> {
    const env = {
      HOME: this.folder,
      XDG_STATE_HOME: this.folder,
      XDG_CACHE_HOME: process.env.XDG_CACHE_HOME ?? path.join(os.homedir(), ".cache"),
      PATH: `${this.folder}:${process.env.PATH ?? ""}`,
      DOCKER_HOST: "unix:///nowhere",
      ...this.variables,
    };
    return start([`bin/${program}`, ...args], { cwd: this.folder, env }).ended;
  }

  async assertSays(args: string[], code: number, text: RegExp): Promise<void> {
    const ended = await this.start("mesos-matrix", ...args.toSpliced(1, 0, name));
    assert.match(ended.stdout + ended.stderr, text);
    assert.equal(ended.code, code);
  }
}

describe("the backend of a named stack", function () {
  this.timeout(120_000);
  const found = /master-1 +missing/;
  const project = { name: "mesos-matrix", runtime: "nodejs", backend: { url: "file://./team" } };

  it("is that of pulumi login", async () => {
    using machine = new Machine();
    machine.addStack("team");
    await machine.assertSays(["status"], 3, /there is no cluster/);
    machine.write(".pulumi/credentials.json", { current: machine.team });
    await machine.assertSays(["status"], 4, found);
  });

  it("is the project's backend.url rather than the login, and must be readable", async () => {
    using machine = new Machine();
    machine.write(".pulumi/credentials.json", { current: `file://${machine.folder}` });
    machine.write("Pulumi.yaml", project);
    await machine.assertSays(["down"], 3, /cannot read the stacks .*team: no such file/);
    machine.addStack("team");
    await machine.assertSays(["status"], 4, found);
  });

  it("is unknown if Pulumi has a token, or credentials that we cannot read, but cannot reach it", async () => {
    using machine = new Machine();
    machine.write(".pulumi/credentials.json", { accessTokens: {} });
    await machine.assertSays(["down"], 0, /there is no cluster/);
    const env = { PULUMI_ACCESS_TOKEN: "made-up", PULUMI_API: "http://127.0.0.1:1" };
    machine.variables = env;
    await machine.assertSays(["down"], 3, /cannot read the stacks of your Pulumi backend/);
    machine.variables = { PULUMI_API: env.PULUMI_API };
    machine.write(".pulumi/credentials.json", { encrypted: "AAAA" });
    await machine.assertSays(["down"], 3, /cannot read the stacks of your Pulumi backend/);
  });

  it("is ours if only that has the stack, even while the login does not work", async () => {
    using machine = new Machine();
    machine.write(".pulumi/credentials.json", { current: machine.team });
    await machine.assertSays(["status"], 3, /cannot read the stack/);
    machine.addStack("mesos-matrix/pulumi");
    await machine.assertSays(["status"], 4, found);
  });

  it("must be chosen if both the login's and ours have the stack", async () => {
    using machine = new Machine();
    machine.write(".pulumi/credentials.json", { current: machine.team });
    for (const backend of ["team", "mesos-matrix/pulumi"]) machine.addStack(backend);
    await machine.assertSays(["down"], 3, /two backends have a stack/);
  });

  it("keeps the stack of a colleague's local cluster, which this engine cannot remove", async () => {
    using machine = new Machine();
    machine.addStack("team");
    await machine.assertSays(["down", "--backend", machine.team], 3, /is a local cluster of another machine/);
    assert.ok(machine.hasStack("team"));
    await machine.assertSays(
      ["down", "--forget-host", "local", "--backend", machine.team],
      0,
      /only the record and/,
    );
    assert.ok(!machine.hasStack("team"));
  });

  it("is the recorded one, which down neither forgets while it is not mounted, nor uses if asked for another", async () => {
    using machine = new Machine();
    machine.addStack("share");
    machine.addRecord({ backend: machine.team });
    mkdirSync(path.join(machine.folder, "team"));
    await machine.assertSays(["down"], 3, /its folder is missing or empty/);
    renameSync(path.join(machine.folder, "share"), path.join(machine.folder, "team"));
    await machine.assertSays(
      ["down", "--backend", `file://${machine.folder}`],
      3,
      /pass --backend \S+\/team/,
    );
    assert.ok(machine.hasStack("team"));
    await machine.assertSays(["down"], 0, /is removed/);
    assert.ok(!machine.hasStack("team"));
  });

  it("must be given for cloud machines whose released record names none", async () => {
    using machine = new Machine();
    machine.addRecord({
      target: "gcp",
      plan: undefined,
      ownership: { run: "0a1b2c3d", expires: "2020-01-01" },
    });
    await machine.assertSays(["down"], 3, /may still run, but its stack is not in the local backend/);
    await machine.assertSays(["gc"], 1, /its stack was not found/);
    rmSync(path.join(machine.folder, `mesos-matrix/stacks/${name}/Pulumi.${name}.yaml`));
    await machine.assertSays(["gc"], 1, /its stack was not found/);
    await machine.assertSays(["down", "--without-state"], 0, /only its stack can delete the machines/);
  });

  it("is the project's for bin/pulumi too, unless ours already has a stack of that project", async () => {
    using machine = new Machine();
    mkdirSync(path.join(machine.folder, "team"));
    machine.write("Pulumi.yaml", project);
    const backend = async (): Promise<string> =>
      (await machine.start("pulumi", "whoami", "--verbose")).stdout;
    machine.addStack("mesos-matrix/pulumi");
    assert.match(await backend(), /file:\/\/\.\/team/);
    machine.write(`Pulumi.${name}.yaml`, {});
    assert.match(await backend(), /mesos-matrix\/pulumi/);
  });
});
