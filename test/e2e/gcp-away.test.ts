import assert from "node:assert/strict";
import { mkdirSync } from "node:fs";
import { readRecord, recordCluster, recordPool } from "../../core/records/cluster-record";
import { recordedHosts, recordMadeHost } from "../../core/records/host-record";
import { ownProcess } from "../../core/system/process-name";
import { preparedCluster } from "../helpers/prepared-cluster";
import { clusterSpec, planInputs } from "../unit/fixtures";
import { gcpTarget } from "../unit/gcp-fixtures";
import { cli, clusterText, Scratch, succeeds, uniqueName } from "../helpers/harness";

/**
 * These tests use only the cluster's local metadata file. The cluster's machines do not respond, and Google
 * Cloud is never contacted.
 */
describe("an unreachable cluster on Google Cloud", () => {
  const scratch = new Scratch();
  const name = uniqueName("away");
  const state = scratch.at("state");
  const backend = scratch.at("pulumi");
  const env = {
    XDG_STATE_HOME: state,
    PULUMI_BACKEND_URL: `file://${backend}`,
    PULUMI_CONFIG_PASSPHRASE: "of this test",
    GOOGLE_APPLICATION_CREDENTIALS: "/nowhere",
    // Disable plugin downloads, because tests must not contact outside servers.
    PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION: "true",
  };
  const pool = uniqueName("pool");
  const guest = uniqueName("guest");
  const end = new Date(Date.now() + 8 * 3_600_000).toISOString();
  const home = process.env.XDG_STATE_HOME;

  before(() => {
    mkdirSync(backend);
    process.env.XDG_STATE_HOME = state;
    const spec = clusterSpec({ name, target: gcpTarget({ count: 1 }) });
    const inputs = planInputs();
    recordCluster(preparedCluster(spec, inputs));
    const recordMachine = (key: string, ip: string, until: string): void => {
      const login = { address: "127.0.0.1", port: 9, user: "mesos", identity: undefined };
      const at = { ...login, hostKey: "ssh-ed25519 AAAA", knownHosts: undefined };
      recordMadeHost(name, { kind: "ssh", key, ip, login: at }, until);
    };
    recordMachine("h1", "10.201.0.11", end);
    // Record a second machine, as if it were left over from a time when the cluster was larger.
    recordMachine("h2", "10.201.0.12", new Date().toISOString());
    recordPool(pool, { ...inputs.ownership, expires: end, owner: deadProcess() });
    const target = { kind: "ssh", hosts: [], hostsFrom: pool, prepare: false, firewall: true } as const;
    recordCluster({ ...preparedCluster(spec, inputs), spec: { ...spec, name: guest, target } });
  });
  after(() => {
    if (home === undefined) delete process.env.XDG_STATE_HOME;
    else process.env.XDG_STATE_HOME = home;
    scratch[Symbol.dispose]();
  });

  it('is not deleted when "up" fails', async () => {
    const cluster = {
      target: { kind: "gcp", project: "my-project", region: "europe-west1", sshFrom: ["203.0.113.7/32"] },
      mesos: { version: "1.11.0", image: "simulator" },
    };
    const file = clusterText(cluster, name);
    const { code, stderr } = await cli(["up", scratch.file("c.yaml", file)], { env });
    assert.notEqual(code, 0, stderr);
    assert.match(stderr, /sshFrom/);
    assert.notEqual(readRecord(name), undefined, stderr);
    assert.equal(recordedHosts(name).length, 2);
  });

  it('is protected from garbage collection by "extend", even if the run that created it has died', async () => {
    // Filter the output, because gc also reports other tests' clusters.
    const own = new RegExp(`^(${name}|${pool}|${guest}):.*`, "gm");
    const gc = async () => (await cli(["gc", "--dry-run"], { env })).stdout.match(own)?.join("\n") ?? "";
    assert.match(await gc(), /is dead/);
    await succeeds(cli(["extend", guest, "--ttl", "2h"], { env }));
    assert.doesNotMatch(await gc(), /is dead/);
  });

  it("cannot be extended beyond the lifetime of its machines", async () => {
    for (const cluster of [name, guest, pool]) {
      const before = readRecord(cluster)?.extended;
      const { code, stdout, stderr } = await cli(["extend", cluster, "--ttl", "24h"], { env });
      assert.equal(code, 3, stdout);
      assert.ok(stderr.includes(`Google deletes the machines of ${cluster} at ${end}`), stderr);
      assert.equal(readRecord(cluster)?.extended, before);
      const within = await cli(["extend", cluster, "--ttl", "2h"], { env });
      assert.equal(within.stdout, `${cluster} lives until ${end}\n`, within.stderr);
    }
  });
});

/** Returns a process identifier that belongs to the current boot but matches no running process. */
function deadProcess(): string {
  return ownProcess().replace(/^[\d.]+/, "999999.1");
}
