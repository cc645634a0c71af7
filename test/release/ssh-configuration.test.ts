import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { changes, TestStack } from "../helpers/stack";
import { clusterImages } from "../lab/images";
import { Lab } from "../lab/lab";
import { run } from "../lab/run";
import { configureSshd, tracesOn, UserSsh } from "../lab/user-ssh";
import { needsLab } from "../helpers/needs";
import { cli, clusterText, uniqueName } from "../helpers/harness";

needsLab.describe("a cluster on hosts that only the user's ssh configuration reaches", function () {
  this.timeout(900_000);
  let lab: Lab;
  let user: UserSsh;

  const cluster = (hosts: readonly unknown[]): Record<string, unknown> => ({
    mesos: { version: "1.11.0", image: "apache" },
    agents: [{ count: hosts.length }],
    target: { kind: "ssh", hosts },
  });
  const traces = async (): Promise<string[]> => (await Promise.all(lab.hosts.map(tracesOn))).flat();

  before(async () => {
    const images = await clusterImages();
    lab = await Lab.start([{ images }, { images }]);
    user = new UserSsh();
    const inner = lab.host(1);
    const jump = lab.host(2);
    await user.fillAgent();

    // The first host listens only for the second, on another port, and both sides show nothing but certificates.
    const authority = user.key("authority");
    const key = user.key("certified");
    const authorityKey = readFileSync(`${authority}.pub`, "utf8");
    run("ssh-keygen", "-q", "-s", authority, "-I", "user", "-n", "root", `${key}.pub`);
    run(
      "ssh-keygen",
      "-q",
      "-s",
      authority,
      "-I",
      "host",
      "-h",
      `${inner.root}/etc/ssh/ssh_host_ed25519_key.pub`,
    );
    inner.write("/etc/ssh/authority.pub", authorityKey);
    await inner.must("usermod", "--shell", "/usr/bin/tcsh", "root");
    await configureSshd(
      inner,
      ...["Port 2200", `AllowUsers root@${jump.address}`, "AuthorizedKeysFile none"],
      ...[
        "TrustedUserCAKeys /etc/ssh/authority.pub",
        "HostCertificate /etc/ssh/ssh_host_ed25519_key-cert.pub",
      ],
    );
    jump.write("/root/.bashrc", "echo Welcome; echo to the rack >&2\n");
    await configureSshd(jump, "Port 2222", "MaxSessions 1");
    writeFileSync(
      user.file("known_hosts"),
      `@cert-authority [${inner.address}]:2200 ${authorityKey}[${jump.address}]:2222 ${jump.hostKey}\n`,
    );
    user.configure(`
      Host inner
        HostName ${inner.address}
        Port 2200
        ProxyJump ${jump.address}:2222
        IdentityFile ${key}
      Host ${jump.address}
        IdentityFile ${lab.identity}
      Host *
        IdentitiesOnly yes
        RemoteCommand tmux attach
        RequestTTY force
        LocalForward ${user.file("no-such-folder/socket")} localhost:8080
        ExitOnForwardFailure yes
        PermitLocalCommand yes
        LocalCommand echo connected
        ControlMaster auto
        ControlPath ${user.file("%n")}
        ControlPersist 30`);
  });
  after(async () => {
    user[Symbol.dispose]();
    await lab[Symbol.asyncDispose]();
  });

  it("runs a test that the hosts can connect to, and is removed afterwards", async () => {
    const file = user.file("cluster.yaml");
    const hosts = ["inner", `root@${lab.host(2).address}:2222`];
    writeFileSync(file, clusterText(cluster(hosts)));
    const test = 'echo "at $MESOS_MATRIX_HOST_IP"; exec node examples/node-framework/main.js';
    const { code, stdout, stderr } = await cli(
      ["up", file, "--name", uniqueName("ssh"), "--", "sh", "-c", test],
      {
        seconds: 800,
      },
    );
    assert.equal(code, 0, stdout + stderr);
    assert.match(stdout, /finished/i);
    assert.ok(stdout.includes(`at ${lab.network.caller}\n`), stdout);
    assert.deepEqual(await traces(), []);
  });

  it('is created by "pulumi up", and removed by a later "pulumi destroy"', async () => {
    lab.host(1).write("/root/.cshrc", "echo Good morning; printf 'no line end'\n");
    await using stack = new TestStack();
    stack.configure(cluster([{ address: "inner", hostKey: lab.host(1).hostKey }]));
    await stack.init();
    await stack.must("up", "--yes", "--skip-preview");
    assert.ok((await traces()).some((line) => line.startsWith("-A PREROUTING")));
    assert.deepEqual(Object.keys(changes(await stack.must("up", "--yes", "--skip-preview", "--json"))), [
      "same",
    ]);
    assert.doesNotMatch(await stack.must("stack", "export", "--show-secrets"), /PRIVATE KEY|command:remote/);
    user.disconnect();
    await stack.must("destroy", "--yes", "--skip-preview");
    assert.deepEqual(await traces(), []);
  });
});
