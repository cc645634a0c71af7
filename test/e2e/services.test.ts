import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import type { Endpoints } from "../../automation/clusters/access/endpoints";
import { docker } from "../../core/engine/docker";
import { cli, Scratch, tearDown, uniqueName } from "../helpers/harness";
import { services, serviceSteps, split } from "../helpers/service-steps";

const clusterFile = (change: object = {}): string =>
  JSON.stringify({
    apiVersion: "mesos-matrix/v1",
    kind: "Cluster",
    cluster: {
      ...services,
      agents: [{ count: 3, resources: "cpus:1;mem:256;ports:[31000-31099]" }],
      ...change,
    },
  });

/** Runs `dig +short` and returns its output lines. */
async function dig(server: string, port: string, ...question: readonly string[]): Promise<string[]> {
  const args = [`@${server}`, "-p", port, "+short", "+time=3", "+tries=3", ...question];
  const { stdout } = await promisify(execFile)("dig", args, { timeout: 30_000 });
  return stdout.split("\n").filter(Boolean).sort();
}

describe("a cluster with Marathon, Mesos-DNS and a load balancer", () => {
  const name = uniqueName("sv");
  const scratch = new Scratch();
  let endpoints: Endpoints;

  before(async () => {
    const { code, stdout, stderr } = await cli([
      "up",
      scratch.file("c.yaml", clusterFile()),
      "--name",
      name,
      "--json",
    ]);
    assert.equal(code, 0, stderr);
    endpoints = JSON.parse(stdout) as Endpoints;
  });
  after(() => tearDown(name, scratch));

  it("answers DNS queries on the local loopback address", async () => {
    const leader = split(endpoints.leader.address)[0];
    assert.deepEqual(await dig(...split(endpoints.dns?.published ?? ""), "leader.mesos"), [leader]);
  });

  it("exports the DNS and load balancer addresses to the test environment", async () => {
    const { stdout } = await cli(["env", name]);
    assert.ok(stdout.includes(`MESOS_MATRIX_DNS='${endpoints.dns?.address ?? ""}'`));
    assert.ok(stdout.includes(`MESOS_MATRIX_LB='${endpoints.loadBalancer?.address ?? ""}'`));
  });

  // The outage must exceed the sum of Marathon's 5 s response timeout, the 2 s poll interval and a 10 s
  // ZooKeeper session.
  const outage = { milliseconds: 25_000, tag: " @soak" };
  serviceSteps(
    () => ({
      endpoints,
      marathons: (endpoints.marathon?.all ?? []).map(({ address }) => `http://${address}`),
      balancer: endpoints.loadBalancer?.address ?? "",
      page: endpoints.loadBalancer?.page.address ?? "",
      dig: (...question) => dig(...split(endpoints.dns?.address ?? ""), ...question),
      docker: (verb, keys) => docker([...verb, ...keys.map((key) => `${name}-${key}`)]),
    }),
    outage,
  );
});

describe("the published Mesos-DNS 0.6.0 with Mesos 1.8", () => {
  it("is rejected with an explanation before anything starts", async () => {
    using scratch = new Scratch();
    const file = scratch.file(
      "c.yaml",
      clusterFile({
        mesos: { version: "1.8.0", image: "simulator" },
        mesosDns: { version: "0.6.0", image: "mesosphere" },
      }),
    );
    const { code, stderr } = await cli(["up", file, "--name", uniqueName("sv")]);
    assert.equal(code, 2);
    assert.match(
      stderr,
      /Mesos-DNS 0\.6\.0 fetches \/master\/state\.json, which masters of Mesos 1\.8\.0 do not serve/,
    );
    assert.match(stderr, /"0\.6\.0" without an image/);
  });
});
