import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { chmodSync, copyFileSync, existsSync, writeFileSync } from "node:fs";
import { type SshHostPlan } from "../../core/model/plan";
import { usableLogin } from "../../core/hosts/logins";
import { prepareRemote } from "../../core/hosts/prepare";
import { onHosts } from "../../core/inventory/all-engines";
import { docker } from "../../core/engine/docker";
import { placements } from "../../core/model/spec/agent-placement";
import type { ClusterSpec, SshHostSpec } from "../../core/model/spec/spec";
import type { RemoteInputs } from "../../core/model/inputs";
import { HostError } from "../../core/ssh/link";
import { useScratch } from "../helpers/scratch";
import { Lab } from "../lab/lab";
import { run } from "../lab/run";
import { withEnv } from "../helpers/with-env";
import { needsLab } from "../helpers/needs";
import { agentGroup, clusterSpec } from "../unit/fixtures";
import { eventually } from "../helpers/mesos";

/** Overrides for a host's SSH login settings, which tests use to make the login fail. */
type Change = Partial<SshHostSpec["login"]>;

needsLab.describe("the SSH host check", () => {
  let lab: Lab;
  const scratch = useScratch("suite");

  before(async () => {
    lab = await Lab.start([{ user: "jane" }, { docker: false }, { dockerDisk: 200 }]);
  });
  after(() => lab[Symbol.asyncDispose]());

  const host = (n: number, change: Change = {}): SshHostSpec => {
    const { address, hostKey } = lab.host(n);
    const login = { address, port: 22, user: "root", identity: lab.identity, hostKey, knownHosts: undefined };
    return { name: `h${n}`, login: { ...login, ...change }, privateAddress: undefined, roles: placements };
  };
  const site = (...hosts: SshHostSpec[]): Promise<RemoteInputs> => siteOn(hosts, false);
  const siteOn = (hosts: readonly SshHostSpec[], prepare: boolean): Promise<RemoteInputs> => {
    const spec: ClusterSpec = {
      ...clusterSpec({ name: "failing", agents: [agentGroup({ count: 1 })] }),
      target: { kind: "ssh", hosts, hostsFrom: undefined, prepare, firewall: false },
    };
    return prepareRemote(spec, { onProgress: () => undefined, signal: undefined });
  };
  /**
   * Checks host `n` and returns the error message. The message must be one line, plus at most one line for
   * the remedy.
   */
  const errorFor = async (n: number, change?: Change, prepare = false): Promise<string> => {
    const error: unknown = await siteOn([host(n, change)], prepare).then(
      () => assert.fail("expected the host to be rejected"),
      (reason: unknown) => reason,
    );
    assert.ok(error instanceof HostError, String(error));
    assert.match(error.message, new RegExp(`^host h${n} \\(`));
    assert.match(error.message, /^.+(?:\n {2}\S.*)?$/);
    return error.message;
  };

  it("returns the results of other hosts when a query fails on one host", async () => {
    const hosts = [1, 3].map(
      (n) => ({ kind: "ssh", key: `h${n}`, ip: "", login: usableLogin(host(n)) }) as const,
    );
    const { found, unreachable } = await onHosts(
      hosts,
      ({ engine, host: queried }) =>
        docker(["network", "inspect", "--format", "{{.Name}}", queried?.key === "h1" ? "gone" : "host"], {
          engine,
        }),
      false,
    );
    assert.deepEqual(found, ["host\n"], JSON.stringify(unreachable));
    assert.match(unreachable.map(({ why }) => why).join(), /^host h1 .*gone/);
  });

  it("returns the address and ports of a healthy host", async () => {
    const remote = await site(host(1));
    assert.equal(remote.hosts[0]?.ip, lab.host(1).address);
    assert.deepEqual(remote.ports["master-1"]?.listen, [5050]);
    assert.equal(remote.callerIp, lab.network.caller);
  });

  it("logs in with a key from ssh-agent if no key file is configured", async () => {
    const socket = scratch.at("agent");
    const agent = spawn("ssh-agent", ["-D", "-a", socket], { stdio: "ignore" });
    using _ = withEnv({ SSH_AUTH_SOCK: socket });
    try {
      await eventually("a listening ssh-agent", 30, () =>
        Promise.resolve(existsSync(socket) ? true : undefined),
      );
      assert.match(await errorFor(1, { identity: undefined }), /accepts none of the keys in the ssh agent/);
      run("ssh-add", "-q", lab.identity);
      const remote = await site(host(1, { identity: undefined }));
      assert.equal(remote.hosts[0]?.ip, lab.host(1).address);
    } finally {
      agent.kill();
    }
  });

  it("names the user and the key file when a login is rejected", async () => {
    const { identity } = lab;
    assert.match(
      await errorFor(1, { user: "nobody-here" }),
      new RegExp(`user nobody-here cannot log in with the key ${identity}\\n {2}add`),
    );
  });

  it("reports a rejected or unusable private key", async () => {
    const file = (name: string): string => scratch.at(name);
    run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", file("other"));
    assert.match(
      await errorFor(1, { identity: file("other") }),
      /user root cannot log in with the key .*other\n {2}add/,
    );
    run("ssh-keygen", "-q", "-t", "ed25519", "-N", "secret", "-f", file("locked"));
    assert.match(
      await errorFor(1, { identity: file("locked") }),
      /in with the key \S+locked, which needs a passphrase\n {2}add the key to the ssh agent \(ssh-add\)/,
    );
    assert.match(
      await errorFor(1, { identity: file("none") }),
      /there is no private key .*none\n {2}set identity/,
    );
    writeFileSync(file("rubbish"), "this is no key\n", { mode: 0o600 });
    assert.match(
      await errorFor(1, { identity: file("rubbish") }),
      /the private key .*rubbish cannot be used \(.+\)/,
    );
    copyFileSync(lab.identity, file("open"));
    chmodSync(file("open"), 0o644);
    assert.match(
      await errorFor(1, { identity: file("open") }),
      /private key .*open, because other users can read it\n.*chmod 600/,
    );
  });

  it("explains how to accept an unknown host key", async () => {
    const unknown = await errorFor(1, { hostKey: undefined, knownHosts: scratch.file("empty", "") });
    const key = lab.host(1).hostKey;
    const fingerprint = run("ssh-keygen", "-lf", scratch.file("key.pub", `${key}\n`)).split(" ")[1] ?? "";
    assert.ok(unknown.includes("its host key is not known"), unknown);
    assert.ok(unknown.includes(fingerprint) && unknown.includes(`hostKey: "${key}"`), unknown);
  });

  it("tells a host with an unknown key from one that may be gone", async () => {
    const changes: Change[] = [{ hostKey: undefined, knownHosts: scratch.file("empty", "") }, { port: 2222 }];
    const lackKeys = [];
    for (const change of changes) {
      const plan = { kind: "ssh", key: "h1", login: host(1, change).login } as SshHostPlan;
      lackKeys.push((await onHosts([plan], () => Promise.resolve(), false)).unreachable[0]?.lacksKey);
    }
    assert.deepEqual(lackKeys, [true, undefined]);
  });

  it("reports a host key that differs from the pinned key", async () => {
    const changed = await errorFor(1, { hostKey: lab.host(2).hostKey });
    assert.match(changed, /its host key does not match the pinned one, .*; it shows SHA256:/);
  });

  it("reports a closed SSH port", async () => {
    assert.match(
      await errorFor(1, { port: 2222 }),
      /^host h1 \(root@\S+:2222\): nothing listens on its port 2222/,
    );
  });

  it("reports an unreachable address or an unresolvable name", async () => {
    lab.host(1).cable("down");
    try {
      assert.match(await errorFor(1), /10\.77\.\d+\.1 cannot be reached from here/);
    } finally {
      lab.host(1).cable("up");
    }
    assert.match(
      await errorFor(1, { address: "no-such-host.invalid" }),
      /cannot resolve no-such-host\.invalid/,
    );
  });

  it("reports that Docker is missing, stopped or inaccessible to the user", async () => {
    assert.match(await errorFor(2), /Docker is not installed\n {2}install Docker/);
    assert.match(
      await errorFor(1, { user: "jane" }),
      /user jane may not use Docker's socket\n.*usermod -aG docker jane/,
    );
    await lab.host(1).killEngine();
    try {
      assert.match(
        await errorFor(1),
        /Docker is installed, but its engine does not answer \(.+\)\n {2}start it/,
      );
    } finally {
      await lab.host(1).startEngine();
    }
  });

  it("reports an operating system that it cannot set up automatically", async () => {
    const release = await lab.host(2).must("cat", "/etc/os-release");
    lab.host(2).write("/etc/os-release", 'PRETTY_NAME="Alpine Linux v3.19"\nID=alpine\n');
    try {
      assert.match(
        await errorFor(2, {}, true),
        /Docker is not installed, and prepare: true knows only Debian, not Alpine Linux v3\.19\n {2}install Docker/,
      );
    } finally {
      lab.host(2).write("/etc/os-release", release);
    }
  });

  it("reports too little disk space for Docker", async () => {
    assert.match(await errorFor(3), /the disk is full: \/var\/lib\/docker has \d+ MB left/);
  });

  it("reports a large clock offset", async () => {
    lab.host(1).write("/usr/local/bin/date", '#!/bin/sh\nexec /bin/date -d "+2 hours" "$@"\n', 0o755);
    try {
      assert.match(await errorFor(1), /the clock is 7[12]\d\d s ahead\n {2}set it/);
    } finally {
      await lab.host(1).must("rm", "/usr/local/bin/date");
    }
  });

  it("reports a required port that is already in use", async () => {
    // The parent exits only once the port is open, and its child keeps it open.
    const listen = `use IO::Socket::INET; my $s = IO::Socket::INET->new(Listen => 1, LocalPort => 5050) or die;
      if (my $child = fork) { print $child } else { sleep 600 }`;
    await lab.host(1).must("sh", "-c", `perl -e '${listen}' >/run/holder 2>/dev/null`);
    try {
      assert.match(await errorFor(1), /port 5050, which master-1 needs, is already in use/);
    } finally {
      await lab.host(1).must("sh", "-c", "kill $(cat /run/holder)");
    }
  });

  it("reports all unusable hosts in one error", async () => {
    await assert.rejects(
      site(host(1, { port: 2222 }), host(2), { ...host(3), name: "h3" }),
      (error: Error) => {
        assert.match(error.message, /^host h1 .*nothing listens/m);
        return true;
      },
    );
    await assert.rejects(site(host(2), host(3)), (error: Error) => {
      assert.match(error.message, /^host h2 .*Docker is not installed/m);
      assert.match(error.message, /^host h3 .*the disk is full/m);
      return true;
    });
  });
});
