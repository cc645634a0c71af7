import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { chmodSync, existsSync, readFileSync, readdirSync, statSync } from "node:fs";
import * as path from "node:path";
import { debianUser, Machine } from "./machine";

describe("Pulumi passphrase setup", () => {
  let machine: Machine;
  beforeEach(() => (machine = new Machine()));
  afterEach(() => machine[Symbol.dispose]());

  const setup = (): ReturnType<Machine["setup"]> => machine.setup(debianUser, ["--only", "state"]);
  const passphrase = (): string => readFileSync(machine.passphrase, "utf8");
  const state = (): string => path.join(machine.home, ".local", "state", "mesos-matrix");

  it("creates a random passphrase with mode 0600 outside the state folder", async () => {
    assert.equal((await setup()).code, 0);
    using other = new Machine();
    assert.equal((await other.setup(debianUser, ["--only", "state"])).code, 0);
    assert.match(passphrase(), /^[\w-]{43}\n$/);
    assert.notEqual(passphrase(), readFileSync(other.passphrase, "utf8"));
    assert.equal(statSync(machine.passphrase).mode & 0o777, 0o600);
    assert.deepEqual(readdirSync(state(), { recursive: true }), ["pulumi"]);
  });

  it("keeps an existing passphrase", async () => {
    await setup();
    const first = passphrase();
    assert.match((await setup()).stderr, /^set-up: already there: state\n$/);
    assert.equal(passphrase(), first);
  });

  it("gives concurrent setups the same passphrase", async () => {
    // Each process prints the passphrase that it ends up with.
    const code = `
      require("./core/launch/secrets").makeState(() => {});
      process.stdout.write(require("node:fs").readFileSync(require("./core/launch/layout").passphraseFile));`;
    const ends = await Promise.all([1, 2, 3, 4].map(() => machine.script(debianUser, code)));
    assert.deepEqual(
      ends.map((end) => end.stderr),
      ["", "", "", ""],
    );
    assert.deepEqual(new Set(ends.map((end) => end.stdout)), new Set([passphrase()]));
    assert.deepEqual(
      readdirSync(path.dirname(machine.passphrase)),
      ["passphrase"],
      "no temporary file is left",
    );
  });

  it("does not overwrite the passphrase if a concurrent setup creates it first", async () => {
    const code = `
      const fs = require("node:fs");
      const { passphraseFile } = require("./core/launch/layout");
      const write = fs.writeFileSync;
      fs.writeFileSync = (...args) => { write(...args); write(passphraseFile, "the other's", { mode: 0o600 }); };
      require("./core/launch/secrets").makeState(() => {});`;
    assert.equal((await machine.script(debianUser, code)).stderr, "");
    assert.equal(passphrase(), "the other's");
  });

  it("never makes the file readable by others, even briefly", async () => {
    const code = `require("node:fs").chmodSync = () => {}; require("./core/launch/secrets").makeState(() => {});`;
    assert.equal((await machine.script(debianUser, code)).stderr, "");
    assert.equal(statSync(machine.passphrase).mode & 0o777, 0o600);
  });

  it("restores mode 0600 if others can read the file", async () => {
    await setup();
    const first = passphrase();
    chmodSync(machine.passphrase, 0o644);
    assert.equal((await setup()).code, 0);
    assert.equal(statSync(machine.passphrase).mode & 0o777, 0o600);
    assert.equal(passphrase(), first);
  });

  it("fails and suggests a fix if the passphrase file is empty", async () => {
    machine.write("home/.config/mesos-matrix/passphrase", "");
    const { code, stderr } = await setup();
    assert.equal(code, 3);
    assert.match(stderr, /passphrase is empty\. Run:\n {4}rm '.*passphrase'/);
  });

  it("warns if it creates a new passphrase while stacks already exist", async () => {
    machine.make("home/.local/state/mesos-matrix/pulumi/.pulumi/stacks");
    assert.match((await setup()).stderr, /warning: .* may hold stacks that only an earlier passphrase opens/);
  });

  it("honours the XDG variables unless they are relative paths", async () => {
    const config = machine.make("config");
    await machine.setup(debianUser, ["--only", "state"], {
      XDG_CONFIG_HOME: config,
      XDG_STATE_HOME: "relative",
    });
    assert.ok(existsSync(path.join(config, "mesos-matrix", "passphrase")));
    assert.ok(existsSync(path.join(state(), "pulumi")));
  });
});

describe("stateDir", () => {
  it("ignores a relative XDG_STATE_HOME, so that the result does not depend on the working directory", () => {
    const paths = JSON.stringify(require.resolve("../../../core/system/paths"));
    const folder = execFileSync(process.execPath, ["-p", `require(${paths}).stateDir()`], {
      env: { HOME: "/home/ann", XDG_STATE_HOME: "relative" },
      encoding: "utf8",
    });
    assert.equal(folder, "/home/ann/.local/state/mesos-matrix\n");
  });
});
