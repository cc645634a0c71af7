import assert from "node:assert/strict";
import { hasLoggedRequest } from "../../../automation/runs/test/traces";
import type { ClusterPlan } from "../../../core/model/plan";
import { planCluster } from "../../../core/plan/cluster";
import { useFakeMachine } from "../fake/machine";
import { clusterSpec, planInputs } from "../fixtures";

const local = planCluster(clusterSpec(), planInputs());
const agent = local.containers.find(({ role }) => role === "agent")!;
const outside = local.network!.gateway;
const [proxy, scheduler] = ["10.9.9.1", "10.9.9.2"];

const having = (plan: ClusterPlan, role: "leader-proxy" | "user", address: string): ClusterPlan => ({
  ...plan,
  containers: [...plan.containers, { ...agent, key: role, role, address }],
});
const proxied = having(local, "leader-proxy", proxy);
const withContainer = having(proxied, "user", scheduler);
const withService = {
  ...withContainer,
  readiness: {
    ...local.readiness,
    nodes: [...local.readiness.nodes, { key: "user", role: "user", user: { isTest: true } }],
  },
} as unknown as ClusterPlan;
const onHosts = (plan: ClusterPlan): ClusterPlan => ({ ...plan, network: undefined });

const logged = (from: string, userAgent?: string, path = "/master/state"): string =>
  `I0108 16:00:00.000000 9 http.cpp:1436] HTTP GET for ${path} from ${from}:40112${userAgent ? ` with User-Agent='${userAgent}'` : ""}`;

const api = "/master/api/v1/scheduler";
const subscribed = (from: string): string =>
  `I0108 16:00:00.000000 9 master.cpp:2957] Received SUBSCRIBE call for framework 'web' at scheduler-1@${from}:40112`;

describe("a line in a node's log", () => {
  const machine = useFakeMachine();
  for (const [what, line, plan, expected] of [
    ["a request from outside", logged(outside, "curl/8"), local, true],
    ["one without a User-Agent", logged(outside), local, true],
    ["our own request", logged(outside, "mesos-matrix"), local, false],
    ["the response to a request", `${logged(outside)}: '200 OK' after 1ms`, local, false],
    ["a task's request", logged(agent.address, "curl/8"), local, false],
    ["a health check inside the node", logged("127.0.0.1", "curl/8"), local, false],
    ["its own scheduler's call", logged(outside, "go", api), withContainer, true],
    ["its own driver's subscription", subscribed(outside), withContainer, true],
    ["a container's subscription", subscribed(scheduler), withContainer, false],
    ["a call that an app may have sent through the proxy", logged(proxy, "go", api), proxied, false],
    [
      "a subscription that may be Marathon's, on an ssh host",
      subscribed(agent.address),
      onHosts(local),
      false,
    ],
    ["a request through the leader's proxy", logged(proxy), proxied, true],
    ["the same if a container may have sent it", logged(proxy), withContainer, false],
    ["a container's request", logged(scheduler), withContainer, false],
    ["a request of test.service", logged(scheduler), withService, true],
    ["a request through a tunnel to an ssh host", logged(agent.address, "node"), onHosts(local), true],
    ["the same if a container may have sent it", logged(agent.address), onHosts(withContainer), false],
    ["Mesos-DNS polling on an ssh host", logged(agent.address, "Mesos-DNS"), onHosts(local), false],
  ] as const)
    it(`${expected ? "shows" : "does not show"} that the test reached Mesos: ${what}`, async () => {
      machine.dockerInfo = { SystemTime: "2026-01-31T12:00:00Z" };
      machine.add(local.containers.find(({ role }) => role === "master")!.name, { log: [line] });
      assert.equal(await hasLoggedRequest(plan, 60, new AbortController().signal), expected);
    });
});
