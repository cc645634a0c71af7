import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import * as path from "node:path";
import { refuseDeadAgent, withoutDeadAgent } from "../../automation/pulumi/ssh-agent";
import { remoteShell } from "../../automation/hosts/provider-login";
import { Scratch } from "../e2e/harness";
import { run } from "../lab/run";
import { eventually } from "./mesos";

describe("SSH key selection for Pulumi", () => {
  const before = { HOME: process.env.HOME, SSH_AUTH_SOCK: process.env.SSH_AUTH_SOCK };
  let scratch: Scratch;
  let agent: ChildProcess;
  let [socket, keys] = ["", ""];

  beforeEach(async () => {
    scratch = new Scratch();
    [socket, keys] = [path.join(scratch.path, "agent"), path.join(scratch.path, ".ssh")];
    mkdirSync(keys, { mode: 0o700 });
    agent = spawn("ssh-agent", ["-D", "-a", socket], { stdio: "ignore" });
    Object.assign(process.env, { HOME: scratch.path, SSH_AUTH_SOCK: socket });
    await eventually("a listening ssh-agent", 30, () =>
      Promise.resolve(existsSync(socket) ? true : undefined),
    );
  });
  afterEach(() => {
    agent.kill();
    scratch[Symbol.dispose]();
    for (const [name, value] of Object.entries(before)) {
      if (value === undefined) Reflect.deleteProperty(process.env, name);
      else process.env[name] = value;
    }
  });

  const key = (name: string, passphrase = ""): string => {
    const file = path.join(keys, name);
    run("ssh-keygen", "-q", "-t", "ed25519", "-N", passphrase, "-C", name, "-f", file);
    return file;
  };
  /**
   * Adds a passphrase-protected key to ssh-agent. A decrypted copy is used, because ssh-add would otherwise
   * prompt for the passphrase.
   */
  const hold = (file: string): void => {
    const open = `${file}-open`;
    run("cp", file, open);
    run("ssh-keygen", "-q", "-p", "-P", "secret", "-N", "", "-f", open);
    run("ssh-add", "-q", open);
    rmSync(open);
  };
  const chosen = async (identity?: string): Promise<string | undefined> => {
    const login = { address: "192.0.2.10", port: 22, user: "jane", knownHosts: undefined };
    const host = { key: "h1", login: { ...login, identity, hostKey: "ssh-ed25519 AAAA" } };
    return (await remoteShell(host)).privateKey as string | undefined;
  };

  it("uses the default key file only if ssh-agent has no keys or is not running", async () => {
    const usual = key("id_ed25519");
    assert.equal(await chosen(), readFileSync(usual, "utf8"));
    run("ssh-add", "-q", usual);
    assert.equal(await chosen(), undefined);
    process.env.SSH_AUTH_SOCK = path.join(scratch.path, "nobody");
    assert.equal(await chosen(), readFileSync(usual, "utf8"));
  });

  it("picks the first default key that has no passphrase", async () => {
    key("id_ed25519", "secret");
    const open = key("id_rsa");
    assert.equal(await chosen(), readFileSync(open, "utf8"));
    rmSync(open);
    await assert.rejects(
      chosen(),
      /^HostError: host h1 \(jane@192\.0\.2\.10\): Pulumi has no key .*\n.* \(ssh-add\)$/,
    );
  });

  it("picks the host key type that Pulumi expects, regardless of the order in known_hosts", async () => {
    key("id_ed25519");
    const known = (...types: string[]): string => {
      const lines = types.map(
        (type) => `192.0.2.10 ${type} ${type === "ssh-rsa" ? "AAAAB3Nz" : "AAAAE2Vj"}\n`,
      );
      return scratch.file("known", lines.join(""));
    };
    const hostKey = async (...types: string[]): Promise<string> => {
      const login = {
        address: "192.0.2.10",
        port: 22,
        user: "jane",
        identity: undefined,
        hostKey: undefined,
      };
      const { hostKey: chosen } = await remoteShell({
        key: "h1",
        login: { ...login, knownHosts: known(...types) },
      });
      return (chosen as string).split(" ")[0] ?? "";
    };
    assert.equal(await hostKey("ssh-rsa", "ecdsa-sha2-nistp256", "ssh-ed25519"), "ssh-ed25519");
    assert.equal(await hostKey("ssh-rsa", "ecdsa-sha2-nistp256"), "ecdsa-sha2-nistp256");
    assert.equal(await hostKey("ssh-rsa"), "ssh-rsa");
  });

  it("uses a passphrase-protected key if it is loaded in ssh-agent", async () => {
    const locked = key("locked", "secret");
    run("ssh-add", "-q", key("other"));
    await assert.rejects(chosen(locked), /cannot use the private key \S+locked, .*\n.* \(ssh-add\)/);
    hold(locked);
    assert.equal(await chosen(locked), undefined);
    rmSync(`${locked}.pub`);
    assert.equal(await chosen(locked), undefined);
  });

  it("does not pass an unresponsive ssh-agent to Pulumi", async () => {
    assert.deepEqual(await withoutDeadAgent(), {});
    await refuseDeadAgent();
    process.env.SSH_AUTH_SOCK = path.join(scratch.path, "nobody");
    assert.deepEqual(await withoutDeadAgent(), { SSH_AUTH_SOCK: "" });
    await assert.rejects(refuseDeadAgent(), /does not answer \(\S+nobody\), .*\nunset SSH_AUTH_SOCK/);
    delete process.env.SSH_AUTH_SOCK;
    assert.deepEqual(await withoutDeadAgent(), {});
  });
});
