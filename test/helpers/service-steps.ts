import assert from "node:assert/strict";
import { get } from "node:http";
import { setTimeout as pause } from "node:timers/promises";
import type { Endpoints } from "../../automation/clusters/access/endpoints";
import { answerTo } from "../../core/engine/http-get";
import { Load } from "./load-balancer-scene";
import { eventually } from "./mesos";
import { contactSteps } from "./contact-steps";
import { webTask } from "./web-task";

/** An app that responds with the address of the task that handled the request. */
export const web = {
  id: "/web",
  ...webTask("$HOST:$PORT0"),
  ...{ cpus: 0.1, mem: 32, instances: 3 },
  constraints: [["hostname", "UNIQUE"]],
  labels: { HAPROXY_GROUP: "external", HAPROXY_0_VHOST: "web.example" },
  healthChecks: [{ protocol: "HTTP", path: "/", gracePeriodSeconds: 60, intervalSeconds: 1 }],
};

/** The cluster settings that enable the services under test. */
export const services = {
  mesos: { version: "1.7.3", image: "apache" },
  timings: "fast",
  // Use a longer ping timeout, so that the master does not drop agents on a busy machine. If it dropped one
  // while Marathon is down, nothing would replace that agent's tasks.
  masters: { flags: { agent_ping_timeout: "10secs" } },
  marathon: { version: "1.7.216", image: "simulator", count: 2 },
  mesosDns: "0.6.0",
  loadBalancer: { image: "haproxy" },
  apps: [web],
};

/** The addresses and helpers that tests use to reach a cluster's Marathon, Mesos-DNS and load balancer. */
export interface ServicesScene {
  readonly endpoints: Endpoints;
  /** The URL of each Marathon instance, as `http://host:port`. */
  readonly marathons: readonly string[];
  /** The load balancer's HTTP address and its status page, as `host:port`. */
  readonly balancer: string;
  readonly page: string;
  /** Queries the cluster's Mesos-DNS over UDP with `dig +short`, and returns the sorted lines. */
  readonly dig: (...question: readonly string[]) => Promise<string[]>;
  /** Kills or stops a node's container on its host's engine. */
  readonly docker: (verb: readonly string[], keys: readonly string[]) => Promise<unknown>;
}

export function split(address: string): [host: string, port: string] {
  const [host = "", port = ""] = address.split(":");
  return [host, port];
}

/**
 * Declares the service tests that apply to every target. Keep their order, because the last two stop Marathon.
 * @param outage how long to stop all Marathons at the end, and the tag of that step's title; undefined to skip it
 */
export function serviceSteps(
  scene: () => ServicesScene,
  outage?: { readonly milliseconds: number; readonly tag: string },
): void {
  contactSteps(() => scene().endpoints);
  const ask = (): Promise<{ status: number; body: string }> => {
    const [host, port] = split(scene().balancer);
    const signal = AbortSignal.timeout(10_000);
    return answerTo(get({ host, port, agent: false, headers: { Host: "web.example" }, signal }));
  };
  /** Sends a dozen requests, and returns the addresses of the tasks that responded. */
  const answering = async (): Promise<Set<string>> => {
    const bodies = new Set<string>();
    for (let i = 0; i < 12; i++) {
      const { status, body } = await ask();
      assert.equal(status, 200, body);
      bodies.add(body);
    }
    return bodies;
  };
  const waitForBackends = (count: number): Promise<Set<string>> =>
    eventually(`traffic to ${count} tasks`, 90, async () => {
      const bodies = await answering();
      return bodies.size === count ? bodies : undefined;
    });
  /** Sends an app definition to each Marathon instance in turn, until one accepts it. */
  const put = (id: string, body: object): Promise<true> =>
    eventually(`a Marathon instance that accepts ${id}`, 90, async () => {
      for (const url of scene().marathons) {
        const answer = await fetch(`${url}/v2/apps${id}?force=true`, {
          method: "PUT",
          headers: { "Content-Type": "application/json" },
          body: JSON.stringify(body),
          signal: AbortSignal.timeout(5_000),
        }).catch(() => undefined);
        if (answer?.ok === true) return true;
      }
      return undefined;
    });
  const page = async (path: string): Promise<Response> =>
    fetch(`http://${scene().page}${path}`, { signal: AbortSignal.timeout(5_000) });

  it("resolves an app's tasks and their ports through real Mesos-DNS", async () => {
    const { endpoints, dig } = scene();
    const agents = endpoints.agents.map(({ address }) => split(address)[0]).sort();
    const found = await eventually("three addresses of web", 60, async () => {
      const addresses = await dig("web.marathon.mesos", "A");
      return addresses.length === 3 ? addresses : undefined;
    });
    assert.deepEqual(found, agents);
    const records = await dig("_web._tcp.marathon.mesos", "SRV");
    assert.equal(records.length, 3);
    for (const record of records) assert.match(record, /^\d+ \d+ 31\d{3} web-.*\.mesos\.$/);
    assert.deepEqual(await dig("leader.mesos"), [split(endpoints.leader.address)[0]]);
  });

  it("balances requests across all of an app's tasks through real HAProxy", async () => {
    assert.equal((await waitForBackends(3)).size, 3);
  });

  it("drops no requests while the app is scaled down and up", async () => {
    await waitForBackends(3);
    const load = new Load(ask);
    try {
      // Repeat until enough requests have been sent, which takes more rounds on a busy machine.
      do {
        await put("/web", { instances: 1 });
        await waitForBackends(1);
        await put("/web", { instances: 3 });
        await waitForBackends(3);
      } while (load.count <= 50);
    } finally {
      await load.end();
    }
    const some = load.failures.slice(0, 5);
    assert.deepEqual(some, [], `${load.failures.length} of ${load.count} requests failed`);
  });

  it("keeps updating an app's routes while another app has an invalid label", async () => {
    const labels = { ...web.labels, HAPROXY_0_VHOST: "no host }" };
    await put("/bad", { ...web, id: "/bad", instances: 1, labels });
    await put("/web", { instances: 2 });
    await waitForBackends(2);
    const refused = await eventually("a rejected app", 60, async () => {
      const status = (await (await page("/status")).json()) as { refused: { app: string; why: string }[] };
      return status.refused[0];
    });
    assert.equal(refused.app, "/bad");
    assert.match(refused.why, /^label HAPROXY_0_VHOST: /);
  });

  it("switches to the standby Marathon when the leader is killed", async () => {
    const { endpoints, docker } = scene();
    await docker(["kill"], [endpoints.marathon?.leader?.key ?? ""]);
    await put("/web", { instances: 3 });
    await waitForBackends(3);
  });

  if (outage === undefined) return;
  it(`keeps serving the last known routes while all Marathon instances are down${outage.tag}`, async () => {
    await waitForBackends(3);
    const { endpoints, docker } = scene();
    const keys = (endpoints.marathon?.all ?? []).map(({ key }) => key);
    await docker(["stop", "--time", "1"], keys);
    await eventually("a status page that reports stale routes", 60, async () =>
      (await page("/health")).status === 503 ? true : undefined,
    );
    const end = performance.now() + outage.milliseconds;
    while (performance.now() < end) {
      await answering();
      await pause(500);
    }
    // Poll until all three tasks respond, because HAProxy may briefly drop a task on a busy machine.
    assert.equal((await waitForBackends(3)).size, 3);
    assert.match(await (await page("/")).text(), /stale: last synced with Marathon/);
  });
}
