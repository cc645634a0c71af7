import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import * as path from "node:path";
import { apacheImage } from "../../core/images/sources/apache/apache";
import type { RunReport } from "../../automation/report/run-report";
import { docker } from "../../core/engine/docker";
import { TestStack } from "../helpers/stack";
import { clusterImages } from "../lab/images";
import { Lab } from "../lab/lab";
import { needsClusters, needsLab } from "../helpers/needs";
import { ownCertificate } from "../unit/own-certificates";
import {
  cli,
  clusterText,
  patient,
  quietOptions,
  reportOf,
  root,
  Scratch,
  succeeded,
  uniqueName,
  vendorImage,
} from "../helpers/harness";
import { verifiedMatrixFile } from "../helpers/matrix-file";

const framework = ["node", path.join(root, "examples/node-framework/main.js"), "1"];
const secured = { tls: true, authentication: true };
const resources = "cpus:1;mem:512";

async function succeeds(args: readonly string[], cwd = root): Promise<string> {
  return (await succeeded(cli(args, { cwd, seconds: 500 }))).stdout;
}

async function passes(
  scratch: Scratch,
  config: Parameters<typeof verifiedMatrixFile>[0],
): Promise<RunReport> {
  const file = scratch.file("matrix.yaml", verifiedMatrixFile(config));
  return reportOf(await succeeds(["run", file, "--json"], scratch.path));
}

describe("a secured cluster", function () {
  this.timeout(1_200_000);

  it("keeps its containers, authority and passwords through an upgrade and a new agent", async () => {
    using scratch = new Scratch();
    const name = uniqueName("secured");
    // This flag makes the executor use HTTPS and a token, as that of a task group does.
    const up = (version: string, count: number): Promise<string> => {
      const agents = [{ count, resources, flags: { http_command_executor: true } }];
      const cluster = { ...secured, name, mesos: { version, image: "apache" }, agents, readyTask: true };
      const file = clusterText(cluster);
      return succeeds(["up", scratch.file("cluster.yaml", file)]);
    };
    const identity = async (): Promise<string[]> => [
      await docker(["inspect", "--format", "{{.Id}}", `${name}-master-1`, `${name}-agent-1`]),
      await docker(["exec", `${name}-master-1`, "cat", "/etc/mesos-matrix/tls/ca.pem"]),
    ];
    let env: Record<string, string>;
    try {
      assert.match(await up("1.4.3", 1), /master-1 +https:/);
      const before = await identity();
      env = JSON.parse(await succeeds(["env", name, "--json"])) as Record<string, string>;
      await up("1.4.3", 2);
      assert.deepEqual(await identity(), before);
      assert.match(await up("1.11.0", 2), /real Mesos 1\.11\.0/);
      assert.deepEqual(await identity(), before);
      const { code, stdout } = await cli([
        "connect",
        name,
        "--",
        "sh",
        "-c",
        `${framework.join(" ")} && env`,
      ]);
      assert.equal(code, 0, stdout);
      assert.match(stdout, new RegExp(`^MESOS_MATRIX_SECRET=${env.MESOS_MATRIX_SECRET ?? "none"}$`, "m"));
      assert.ok(existsSync(env.MESOS_MATRIX_CA_FILE ?? ""));
    } finally {
      await cli(["down", name]);
    }
    assert.ok(!existsSync(env.MESOS_MATRIX_CA_FILE ?? ""));
  });

  it("comes from a running stack through pulumi up, and then stays as it is @soak", async () => {
    await using stack = new TestStack();
    const cluster = {
      mesos: { version: "1.11.0", image: "apache" },
      agents: [{ resources }],
      readyTask: true,
    };
    stack.configure(cluster);
    await stack.init();
    await stack.must("up", "--yes", "--skip-preview");
    stack.configure({ ...cluster, ...secured });
    const printed = await stack.must("up", "--yes", "--skip-preview", "--json");
    assert.match(await stack.must("stack", "output", "masters"), /https:/);
    await stack.must("up", "--yes", "--refresh", "--expect-no-changes");

    const file = "/etc/mesos-matrix/flags/credentials";
    const passwords = (await docker(["exec", `${stack.name}-master-1`, "cat", file])).match(/\w{32}/g) ?? [];
    const shown = printed + (await stack.must("stack", "export"));
    assert.equal(passwords.length, 4);
    for (const secret of [...passwords, "PRIVATE KEY"]) assert.ok(!shown.includes(secret), secret);
  });

  it("works with the user's image and certificates, and with client certificates", async () => {
    using scratch = new Scratch();
    await ownCertificate(scratch.path, "authority");
    await ownCertificate(scratch.path, "node", "authority");
    const own = {
      mounts: [{ source: scratch.path, target: "/tls" }],
      env: {
        LIBPROCESS_SSL_ENABLED: "true",
        LIBPROCESS_SSL_KEY_FILE: "/tls/node.key",
        LIBPROCESS_SSL_CERT_FILE: "/tls/node.pem",
        LIBPROCESS_SSL_CA_FILE: "/tls/authority.pem",
      },
    };
    const curl =
      'curl -fsS --cacert "$MESOS_MATRIX_CA_FILE" --connect-to "::$MESOS_MATRIX_MASTER" "$MESOS_MATRIX_SCHEME://node/state"';
    await passes(scratch, {
      command: ["sh", "-c", curl],
      cluster: {
        mesos: { image: await vendorImage(["1.11.0"]) },
        masters: { ...own, flags: patient },
        agents: [{ ...own, resources }],
        readyTask: true,
      },
    });
    const env = { LIBPROCESS_SSL_REQUIRE_CERT: "true" };
    const state =
      'curl -fsS --cacert "$MESOS_MATRIX_CA_FILE" -u "$MESOS_MATRIX_PRINCIPAL:$MESOS_MATRIX_SECRET" "https://$MESOS_MATRIX_MASTER/state"';
    await passes(scratch, {
      command: [
        "sh",
        "-c",
        `! ${state} && ${state} --cert "$LIBPROCESS_SSL_CERT_FILE" --key "$LIBPROCESS_SSL_KEY_FILE"`,
      ],
      cluster: {
        ...secured,
        masters: { env, flags: patient },
        agents: [{ env, resources }],
        readyTask: true,
      },
      test: { image: (await apacheImage("1.11.0", quietOptions)).reference },
    });
  });

  needsClusters(2).it("runs a task group with a health check, and a Docker task @soak", async () => {
    using scratch = new Scratch();
    const { reference } = await apacheImage("1.11.0", quietOptions);
    const agents = [{ resources, containerizers: "docker,mesos" }];
    await passes(scratch, {
      versions: ["1.4.3", "1.11.0"],
      command: ["node", path.join(__dirname, "../fixtures/programs/secured-client.js"), reference],
      cluster: { ...secured, masters: { flags: patient }, agents },
      test: { timeout: "2m" },
    });
  });

  it("gives Mesos-DNS what it needs to query the masters @soak", async () => {
    using scratch = new Scratch();
    const resolve = `const r = new dns.promises.Resolver(); r.setServers([process.env.MESOS_MATRIX_DNS]);
      r.resolve4("slave.mesos").then(console.log, () => process.exit(1))`;
    await passes(scratch, {
      versions: ["1.4.3"],
      command: ["sh", "-c", 'until node -e "$0"; do sleep 1; done', resolve],
      cluster: { ...secured, masters: { flags: patient }, mesosDns: { version: "0.6.0", image: "go" } },
    });
  });

  it("is upgraded from 1.8.1 with the user's plain-text credentials @soak", async () => {
    using scratch = new Scratch();
    const credentials = { secret: { file: scratch.file("credentials", "someone some-test-word\n") } };
    const script = 'until [ -e "$MESOS_MATRIX_OUT/upgraded" ]; do sleep 1; done; exec "$@"';
    await passes(scratch, {
      versions: ["1.8.1"],
      command: ["sh", "-c", script, "sh", ...framework],
      cluster: {
        masters: { flags: { ...patient, credentials, authenticate_agents: true } },
        agents: [{ resources, flags: { credential: credentials } }],
      },
      test: { timeout: "5m", upgrade: { to: "1.11.0", after: "1s" } },
    });
  });

  needsLab.it("runs the sample framework on an ssh host @soak", async () => {
    using scratch = new Scratch();
    await using lab = await Lab.start([{ images: await clusterImages() }]);
    const { address, hostKey } = lab.host(1);
    const target = { kind: "ssh", identity: lab.identity, hosts: [{ address, hostKey }] };
    await passes(scratch, {
      command: framework,
      cluster: { ...secured, target, masters: { flags: patient } },
    });
  });
});
