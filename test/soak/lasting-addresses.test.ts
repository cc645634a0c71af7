import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { createServer } from "node:net";
import { docker } from "../../core/engine/docker";
import { listen } from "../helpers/free-port";
import { cli, succeeds, uniqueName } from "../helpers/harness";
import { library, Project } from "../helpers/library-project";
import { needsLab } from "../helpers/needs";
import { clusterImages } from "../lab/images";
import { Lab } from "../lab/lab";

/** A program whose own resource sets a role's weight through `leaderUrl`, and resets it when it is deleted. */
class Shop extends Project {
  /** Returns the stack's outputs. */
  async up(settings: object, ...options: string[]): Promise<Record<string, unknown>> {
    const all = {
      name: this.cluster,
      timings: "fast",
      agents: [{ resources: "cpus:1;mem:128" }],
      ...settings,
    };
    const set = (weight: number): string =>
      `printf %s "$CA" >ca.pem; curl -sS --noproxy '*' \${CA:+--cacert ca.pem} -m 60 --retry 3 -o /dev/null -w '%{http_code}\\n' ` +
      `-X PUT -d '[{"role":"shop","weight":${weight}}]' "$MASTER/weights" >>answers`;
    this.file(
      "index.js",
      `const cluster = new (require(${JSON.stringify(library)}).Cluster)("ci", ${JSON.stringify(all)});
      const { leaderUrl, masterUrls, agentUrls, marathonUrls, containerAddresses } = cluster;
      new (require("@pulumi/command").local.Command)("weight", {
        ...${JSON.stringify({ create: set(2), delete: set(1) })},
        environment: { MASTER: leaderUrl, CA: cluster.caCertificate.apply((pem) => pem ?? "") },
      });
      Object.assign(exports, { leaderUrl, masterUrls, agentUrls, marathonUrls, containerAddresses });`,
    );
    await this.must("up", "--yes", "--skip-preview", ...options);
    return JSON.parse(await this.must("stack", "output", "--json")) as Record<string, unknown>;
  }

  async killLeader(): Promise<void> {
    const place = { cwd: this.path, env: { PULUMI_BACKEND_URL: `file://${this.path}` }, seconds: 200 };
    await succeeds(cli(["kill", this.cluster, "leader"], place));
    await succeeds(cli(["wait", this.cluster], place));
  }

  /** Returns the status of each request that the resource has sent. A master that does not lead answers with 307. */
  async destroy(): Promise<string[]> {
    await this.must("destroy", "--yes", "--skip-preview");
    return readFileSync(this.at("answers"), "utf8").trim().split("\n");
  }
}

describe("the addresses that a program's own resource reads", function () {
  this.timeout(600_000);
  const on = (version: string, more: object = {}): object => ({
    mesos: { version, image: "apache" },
    ...more,
  });
  let shop: Shop;

  beforeEach(async () => {
    shop = new Shop(uniqueName("addresses"));
    await shop.must("stack", "init", "dev");
  });
  afterEach(() => shop[Symbol.dispose]());

  it("outlast the restart and the replacement of the only master, and move if another program takes its port", async () => {
    const marathon = { marathon: { version: "1.7.216", image: "simulator" } };
    const outputs = await shop.up(on("1.11.0", marathon));
    await docker(["restart", "-t", "0", ...["agent-1", "marathon-1"].map((key) => `${shop.cluster}-${key}`)]);
    await shop.killLeader();
    assert.deepEqual(await shop.up(on("1.11.0", marathon), "--refresh", "--expect-no-changes"), outputs);
    const edited = on("1.11.0", { ...marathon, masters: { env: { MODE: "b" } } });
    assert.deepEqual(await shop.up(edited), outputs);

    await docker(["stop", `${shop.cluster}-master-1`]);
    await using other = createServer((client) => client.destroy());
    await listen(other, "127.0.0.1", Number(new URL(outputs.leaderUrl as string).port));
    const moved = await shop.up(edited);
    assert.notEqual(moved.leaderUrl, outputs.leaderUrl);
    assert.deepEqual(moved.agentUrls, outputs.agentUrls);
    assert.deepEqual(await shop.destroy(), ["200", "200", "200"]);
  });

  async function outlastsUpgradeAndFailover(more: object): Promise<void> {
    const settings = { ...more, tls: true, masters: { count: 3 } };
    const outputs = await shop.up(on("1.7.3", settings));
    assert.deepEqual(await shop.up(on("1.11.0", settings)), outputs);
    await shop.killLeader();
    assert.deepEqual(await shop.destroy(), ["200", "200"]);
  }

  it("outlast an upgrade and a failover of three masters with TLS", () => outlastsUpgradeAndFailover({}));

  needsLab.it("outlast them on ssh hosts too", async () => {
    const images = await clusterImages();
    await using lab = await Lab.start([{ images }, { images }]);
    const hosts = [1, 2].map((n) => ({ address: lab.host(n).address, hostKey: lab.host(n).hostKey }));
    // The resource runs on this machine.
    const target = { kind: "ssh", identity: lab.identity, firewall: "unmanaged", hosts };
    await outlastsUpgradeAndFailover({ target });
  });
});
