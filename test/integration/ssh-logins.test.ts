import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { targetPlatform } from "../../core/hosts/platform";
import { prepareRemote } from "../../core/hosts/prepare";
import type { ClusterSpec } from "../../core/model/spec/spec";
import { buildTarget } from "../../core/config/targets/target";
import type { TargetInput } from "../../core/config/targets/target-schema";
import { helperCommand } from "../../core/system/helper-command";
import type { RemoteInputs } from "../../core/model/inputs";
import type { ScriptOrder } from "../../core/ssh/stored-login";
import { Lab } from "../lab/lab";
import { finish, run } from "../lab/run";
import { configureSshd, UserSsh } from "../lab/user-ssh";
import { needsLab } from "../helpers/needs";
import { agentGroup, clusterSpec } from "../unit/fixtures";

type Hosts = NonNullable<Exclude<TargetInput, string>["hosts"]>;

needsLab.describe("inspecting a host through the user's ssh configuration", () => {
  let lab: Lab;
  let user: UserSsh;
  let said: string[];

  before(async () => {
    lab = await Lab.start([{ user: "jane" }, { docker: false }]);
  });
  after(() => lab[Symbol.asyncDispose]());
  beforeEach(async () => {
    said = [];
    user = new UserSsh();
    writeFileSync(user.file("known_hosts"), readFileSync(lab.knownHosts()));
    box("");
    await Promise.all(lab.hosts.map((host) => configureSshd(host)));
  });
  afterEach(() => user[Symbol.dispose]());

  /** Makes `box` an alias of the first host, and `gate` of the second. The first value of a setting wins. */
  const box = (settings: string): void =>
    user.configure(
      `Host box\n${settings}\nHostName ${lab.host(1).address}\nHost gate\nHostName ${lab.host(2).address}\nHost *\nIdentityFile ${lab.identity}`,
    );
  const specOf = (...hosts: Hosts): ClusterSpec => ({
    ...clusterSpec({ name: "logins", agents: [agentGroup({ count: 1 })] }),
    target: buildTarget({ kind: "ssh", hosts, firewall: "unmanaged" }),
  });
  const inspect = (...hosts: Hosts): Promise<RemoteInputs> =>
    prepareRemote(specOf(...hosts), { onProgress: (line) => said.push(line), signal: undefined });
  const refusal = (pattern: string): RegExp =>
    new RegExp(`^HostError: host h1 \\(root@box\\): ${pattern}[^\\n]*$`);

  it("names the setting with which sshd forbids a forward", async () => {
    await configureSshd(lab.host(1), "AllowTcpForwarding no");
    await assert.rejects(
      inspect("box"),
      refusal("its sshd refuses to forward ports\n  set AllowTcpForwarding yes"),
    );
    await configureSshd(lab.host(1), "AllowStreamLocalForwarding no");
    await assert.rejects(inspect("box"), refusal(".*docker.sock\n  set AllowStreamLocalForwarding yes"));
  });

  it("follows the configuration, and refuses a host, in the login that precedes the images", async () => {
    box("Port 2200");
    await configureSshd(lab.host(1), "Port 2200");
    assert.match((await targetPlatform(specOf("box"), undefined)) ?? "", /^linux\//);
    await configureSshd(lab.host(1), "Port 2200", "AllowTcpForwarding no");
    await assert.rejects(targetPlatform(specOf("box"), undefined), /AllowTcpForwarding/);
  });

  it("says that a forced command keeps it from running anything", async () => {
    await configureSshd(lab.host(1), "ForceCommand echo backups only");
    await assert.rejects(inspect("box"), refusal(".*does not run sh \\(backups only\\)\n.*ForceCommand"));
  });

  it("blames the jump host for what the jump host refuses", async () => {
    box("ProxyJump gate");
    await configureSshd(lab.host(2), "AllowTcpForwarding no");
    await assert.rejects(inspect("box"), refusal(".*through the jump host gate.*\n.*AllowTcpForwarding"));
    await configureSshd(lab.host(2), "AllowUsers nobody");
    await assert.rejects(inspect("box"), refusal(".*through the jump host gate.*Permission denied.*\n"));
  });

  it("shows the unknown key of a host behind a jump host, and accepts it as hostKey", async () => {
    const { address, hostKey } = lab.host(1);
    box("ProxyJump gate\nHostName h1.behind.invalid");
    lab.host(2).write("/etc/hosts", `${address} h1.behind.invalid\n`);
    await assert.rejects(inspect("box"), (error: Error) => error.message.includes(`hostKey: "${hostKey}"`));
    assert.equal((await inspect({ address: "box", hostKey })).hosts[0]?.ip, address);
  });

  it("lets the configuration accept new host keys, but not one that differs from hostKey", async () => {
    box("StrictHostKeyChecking no\nUserKnownHostsFile /dev/null");
    await inspect("box");
    await assert.rejects(
      inspect({ address: "box", hostKey: lab.host(2).hostKey }),
      /does not match the pinned one/,
    );
  });

  it("logs in as the configured user, or as root if that user cannot run a cluster", async () => {
    const chosen = async (host: string): Promise<string | undefined> =>
      (await inspect(host)).hosts[0]?.login.user;
    box("User jane");
    assert.equal(await chosen("box"), "root");
    await assert.rejects(chosen("jane@box"), /jane may not use Docker's socket/);
    await lab.host(1).must("gpasswd", "--add", "jane", "docker");
    try {
      assert.equal(await chosen("box"), "jane");
    } finally {
      await lab.host(1).must("gpasswd", "--delete", "jane", "docker");
    }
  });

  it("says what to do if the agent has more keys than sshd allows", async () => {
    await user.fillAgent();
    await assert.rejects(inspect("box"), refusal(".*MaxAuthTries.*\n  set identity:"));
    await inspect({ address: "box", identity: lab.identity });
  });

  it("shares the user's own connection if it cannot log in by itself, and leaves it open", async () => {
    box(`ControlMaster auto\nControlPath ${user.file("own")}\nControlPersist 300`);
    execFileSync("ssh", ["box", "true"], { stdio: "ignore" });
    await configureSshd(lab.host(1), "PubkeyAuthentication no");
    assert.equal((await inspect("box")).hosts[0]?.ip, lab.host(1).address);
    run("ssh", "-Ocheck", "box");
  });

  it("runs a setup script with a key as text, and passes on its output and exit code", async () => {
    user.configure(`Host box\nHostName ${lab.host(1).address}`);
    const login = { address: "box", port: 22, user: "root", identity: undefined, knownHosts: undefined };
    const order: ScriptOrder = {
      key: "h1",
      login: { ...login, hostKey: lab.host(1).hostKey },
      privateKey: readFileSync(lab.identity, "utf8"),
      script: 'echo "it\'s $1"; echo failed >&2; exit 7',
      booting: false,
    };
    const { code, stderr } = await finish([...helperCommand("engine/ssh/script-main"), "sh -s apply"], {
      input: JSON.stringify(order),
    });
    assert.deepEqual([code, stderr], [7, "it's apply\nfailed\n"]);
  });

  it("refuses one machine under two names", async () => {
    await assert.rejects(
      inspect("box", lab.host(1).address),
      /host h2 .* is also that of host h1 \(root@box\)/,
    );
  });

  it("finds IPv4 addresses for both sides if ssh uses IPv6", async () => {
    const net = `fd77:${lab.network.n}:`;
    const wire = `mmlab${lab.network.n}`;
    run("ip", "address", "add", `${net}:fe/64`, "dev", wire, "nodad");
    await lab.host(1).must("ip", "address", "add", `${net}:1/64`, "dev", "eth0", "nodad");
    box(`HostName ${net}:1\nHostKeyAlias ${lab.host(1).address}`);
    const { hosts, callerIp } = await inspect("box");
    assert.deepEqual([hosts[0]?.ip, callerIp, said], [lab.host(1).address, lab.network.caller, []]);
  });

  it("gives the test no address if the host cannot connect to this machine", async () => {
    box("ProxyJump gate");
    const rule = ["OUTPUT", "-p", "tcp", "--syn", "-j", "REJECT"];
    await lab.host(1).must("iptables", "-I", ...rule);
    try {
      assert.equal((await inspect("box")).callerIp, "");
      assert.match(said.join(), /MESOS_MATRIX_HOST_IP is empty/);
    } finally {
      await lab.host(1).must("iptables", "-D", ...rule);
    }
  });
});
