import assert from "node:assert/strict";
import {
  balancerGroups,
  dnsSettings,
  flagOf,
  marathonFlag,
  marathonSessionSeconds,
  masterFlag,
  zookeeperPathIn,
  zookeeperTick,
} from "../../../core/model/node-settings";
import type { ClusterPlan, ContainerPlan } from "../../../core/model/plan";
import { planOf } from "./edits";

const withRole = ({ containers }: ClusterPlan, wanted: string): ContainerPlan =>
  containers.find(({ role }) => role === wanted)!;

describe("the settings of a planned node", () => {
  const marathon = "1.8.244";
  const session = (plan: ClusterPlan): number => marathonSessionSeconds(plan, withRole(plan, "marathon"));
  const dns = (plan: ClusterPlan): unknown => [dnsSettings(plan)?.domain, dnsSettings(plan)?.refreshSeconds];
  const ownDns = { version: "0.6.0", domain: "example", config: { refreshSeconds: 7 } };
  const rows: readonly [
    title: string,
    settings: object,
    read: (plan: ClusterPlan) => unknown,
    expected: unknown,
  ][] = [
    [
      "a master's flag",
      { masters: { flags: { registry: "in_memory" } } },
      (plan) => masterFlag(plan, "registry"),
      "in_memory",
    ],
    [
      "a flag in a variable",
      { masters: { env: { MESOS_REGISTRY: "in_memory" } } },
      (plan) => masterFlag(plan, "registry"),
      "in_memory",
    ],
    [
      "no flag that only begins like it",
      { masters: { flags: { registry_store_timeout: "1mins" } } },
      (plan) => masterFlag(plan, "registry"),
      undefined,
    ],
    [
      "Marathon's flag",
      { marathon },
      (plan) => marathonFlag(withRole(plan, "marathon"), "mesos_user"),
      "root",
    ],
    ["the ZooKeeper path", { zookeeper: { path: "/a/b" } }, zookeeperPathIn, "/a/b"],
    ["ZooKeeper's usual tick", { timings: "default" }, zookeeperTick, 2000],
    ["its fast tick", { timings: "fast" }, zookeeperTick, 500],
    ["Marathon's usual session", { marathon, timings: "default" }, session, 12],
    ["its fast session", { marathon, timings: "fast" }, session, 2.5],
    ["the config of Mesos-DNS", { mesosDns: ownDns }, dns, ["example", 7]],
    [
      "that config with a generated password",
      { mesosDns: ownDns, authentication: true },
      dns,
      ["example", 7],
    ],
    ["no config without Mesos-DNS", {}, dnsSettings, undefined],
  ];
  for (const [title, settings, read, expected] of rows)
    it(`give ${title}`, () => assert.deepEqual(read(planOf(settings)), expected));

  it("prefer an argument to a variable, as Mesos does", () => {
    assert.equal(flagOf({ argv: ["--port=1"], env: { MESOS_PORT: "2" } }, "port"), "1");
  });

  it("have defaults in a plan without containers", () => {
    assert.deepEqual(
      [zookeeperPathIn({ containers: [] }), zookeeperTick({ containers: [] })],
      ["/mesos", 2000],
    );
  });

  const balancers = [
    ["our bridge", { uploads: [{ path: "/settings", content: '{"groups": ["a"]}' }], argv: [] }, ["a"]],
    ["marathon-lb", { uploads: [], argv: ["sse", "--group", "a", "--group", "b"] }, ["a", "b"]],
    ["another program", { uploads: [], argv: ["serve"] }, ["*"]],
  ] as const;
  for (const [title, balancer, groups] of balancers)
    it(`give the groups of ${title}`, () =>
      assert.deepEqual(balancerGroups(balancer as unknown as ContainerPlan), groups));
});
