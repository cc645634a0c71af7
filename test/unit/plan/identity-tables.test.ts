// Which agents keep their ids and work_dirs, and what identifies a cluster.
import assert from "node:assert/strict";
import { couldKeepId, grows, idResetOf, refusesId, withIdReset } from "../../../core/plan/agent-identity";
import {
  hostTag,
  identityOf,
  idVariable,
  isUnique,
  ownershipIn,
  ownIdsWith,
  withIdentity,
} from "../../../core/model/identity";
import { LABEL } from "../../../core/model/labels";
import type { ClusterPlan, ContainerPlan } from "../../../core/model/plan";
import {
  existingWorkDirs,
  shrinkingAgents,
  withEmptyWorkDirs,
  withIdResets,
  workDirsOf,
} from "../../../core/update/work-dirs";
import { planOf, withAll, withHost } from "./edits";

describe("an agent's id", () => {
  const agentWith = (flags: object, role = "agent"): ContainerPlan => {
    const argv = Object.entries({ resources: "cpus:1", ...flags }).map(
      ([flag, value]) => `--${flag}=${value}`,
    );
    return {
      key: "agent-1",
      role,
      argv,
      env: {},
      entrypoint: [],
      uploads: [],
      mounts: [{ path: "/work" }],
    } as unknown as ContainerPlan;
  };
  const running = (version: string | undefined) =>
    ({
      readiness: {
        nodes: [{ key: "other", version: "1.4.3" }, ...(version ? [{ key: "agent-1", version }] : [])],
      },
    }) as unknown as ClusterPlan;
  const additive = { reconfiguration_policy: "additive" };

  for (const [what, old, now, keptBy] of [
    ["nothing", { attributes: "a:1" }, { attributes: "a:1" }, "any policy"],
    ["the order of its attributes", { attributes: "a:1;b:2" }, { attributes: "b:2;a:1" }, "any policy"],
    ["its hostname", { hostname: "a" }, { hostname: "b" }, "no policy"],
    ["its port", { port: 1 }, { port: 2 }, "no policy"],
    ["its work_dir", { work_dir: "/a" }, { work_dir: "/b" }, "no policy"],
    ["a first domain", {}, { domain: "a" }, "additive"],
    ["its domain", { domain: "a" }, { domain: "b" }, "no policy"],
    ["a first attribute, in one domain", { domain: "a" }, { domain: "a", attributes: "a:1" }, "additive"],
    ["one of two attributes", { attributes: "a:1;b:2" }, { attributes: "a:1;b:3" }, "no policy"],
    ["an attribute's name", { attributes: "rack:1" }, { attributes: "deck:1" }, "no policy"],
    ["the end of an attribute's value", { attributes: "a:10" }, { attributes: "a:11" }, "no policy"],
    ["a range that grows", { attributes: "a:[1-2]" }, { attributes: "a:[1-5]" }, "additive"],
    ["a range that shrinks", { attributes: "a:[1-5]" }, { attributes: "a:[1-2]" }, "no policy"],
    ["a range that becomes text", { attributes: "a:[1-2]" }, { attributes: "a:1-5" }, "no policy"],
    ["text that becomes a range", { attributes: "a:1-2" }, { attributes: "a:[1-5]" }, "no policy"],
  ] as const)
    it(`is kept by ${keptBy} after a change of ${what}`, () => {
      const plan = running("1.11.0");
      const refused = [{}, additive].map((policy) =>
        refusesId(agentWith(old), agentWith({ ...now, ...policy }), plan),
      );
      assert.deepEqual(refused, [keptBy !== "any policy", keptBy === "no policy"]);
      assert.equal(couldKeepId(agentWith(old), agentWith(now), plan), keptBy !== "no policy");
      if (keptBy !== "no policy") assert.equal(grows(agentWith(old), agentWith(now)), keptBy === "additive");
    });

  for (const [version, isRefused] of [
    ["1.4.3", true],
    ["1.5.0", false],
    [undefined, false],
  ] as const)
    it(`is ${isRefused ? "refused" : "accepted"} with the additive policy by ${version ?? "a custom build"}`, () => {
      assert.equal(
        refusesId(agentWith({}), agentWith({ domain: "a", ...additive }), running(version)),
        isRefused,
      );
    });

  it("is reset by one file in its work_dir, and only an agent has one", () => {
    const other = { path: "/etc/a", content: "other" };
    const reset = withIdReset(withIdReset({ ...agentWith({}), uploads: [other] }, "first"), "second");
    assert.deepEqual(reset.uploads, [other, { path: "/work/meta/slaves/latest", content: "second" }]);
    assert.deepEqual(withIdReset(reset, undefined).uploads, [other]);
    assert.deepEqual([idResetOf(reset), idResetOf({ ...reset, role: "user" })], ["second", undefined]);
    assert.equal(
      refusesId(agentWith({ port: 1 }, "master"), agentWith({ port: 2 }, "master"), running("1.11.0")),
      false,
    );
  });
});

describe("the work_dirs of a cluster", () => {
  const renamed = (plan: ClusterPlan, name = "new"): ClusterPlan => ({
    ...plan,
    volumes: plan.volumes.map((one) => (one.role === "agent" ? { ...one, name } : one)),
  });
  const agents = (cpus: number, more: object = {}, cluster: object = {}) =>
    renamed(planOf({ agents: [{ resources: `cpus:${cpus};mem:512`, ...more }], ...cluster }), "kept");
  const agentIn = ({ containers }: ClusterPlan) => containers.find(({ role }) => role === "agent")!;

  it("are its agents' volumes, without their disks", () => {
    const plan = renamed(agents(1));
    const disk = { ...plan.volumes.at(-1)!, key: "agent-1-disk-a", disk: "/mnt/a" };
    assert.deepEqual(workDirsOf({ ...plan, volumes: [...plan.volumes, disk] }), { "agent-1-work": "new" });
    assert.deepEqual(existingWorkDirs({ plan, applied: undefined, unknown: [] }), { "agent-1-work": "new" });
  });

  for (const [unknown, name] of [
    [[], "kept"],
    [["volume agent-1-work"], "new"],
  ] as const)
    it(`have the ${name} name after an unfinished update that touched ${unknown.length} volumes`, () => {
      const found = existingWorkDirs({ plan: renamed(agents(1)), applied: agents(1), unknown });
      assert.deepEqual(found, { "agent-1-work": name });
    });

  it("get a new ending only for the agents that have outgrown them", () => {
    const found = withEmptyWorkDirs({ "agent-1-work@h": "c-agent-1-work-abc", "agent-2-work": "kept" }, [
      "agent-9",
      "agent-1",
    ]);
    assert.match(Object.values(found).join(), /^c-agent-1-work-(?!abc|ab\w{7})[0-9a-f]+,kept$/);
  });

  const remote = { target: { kind: "ssh", hosts: ["192.0.2.1"] } };
  const onHost = (cpus: number) => agents(cpus, {}, remote);
  for (const [what, before, after, expected] of [
    ["shrinks", () => agents(2), () => agents(1), ["agent-1"]],
    ["shrinks next to a new one", () => agents(2), () => agents(1, { count: 2 }), ["agent-1"]],
    ["grows", () => agents(1), () => agents(2), []],
    ["shrinks with a new work_dir", () => agents(2), () => renamed(agents(1)), []],
    ["shrinks on another host", () => onHost(2), () => withHost(onHost(1), 0, { id: "192.0.2.2" }), []],
    ["shrinks, and its volume is missing", () => ({ ...agents(2), volumes: [] }), () => agents(1), []],
  ] as const)
    it(`${expected.length > 0 ? "may" : "need not"} be emptied if an agent ${what}`, () => {
      assert.deepEqual(
        shrinkingAgents(before(), after()).map(({ key }) => key),
        expected,
      );
    });

  const additive = { flags: { reconfiguration_policy: "additive" } };
  const withReset = (plan: ClusterPlan): ClusterPlan =>
    withAll(plan, "agent", withIdReset(agentIn(plan), "old"));
  const grown = (plan: ClusterPlan): ClusterPlan => ({ ...plan, grownAgents: ["agent-1"] });
  const newImage = (plan: ClusterPlan): ClusterPlan => withAll(plan, "agent", { image: "other" });
  // The planned cluster, the newest plan, and the last one that was applied.
  const rows: [string, () => [ClusterPlan, ClusterPlan, ClusterPlan?], string][] = [
    ["nothing changes", () => [agents(1), agents(1)], "none"],
    ["Mesos would refuse its id", () => [agents(2), withReset(agents(1))], "new"],
    ["its container stays", () => [agents(1), withReset(agents(1))], "old"],
    [
      "only its restart policy changes",
      () => [
        withAll(agents(1), "agent", { restart: "always" }),
        withReset(withAll(agents(1), "agent", { restart: "no" })),
      ],
      "old",
    ],
    ["its container is replaced anyway", () => [newImage(agents(1)), withReset(agents(1))], "none"],
    [
      "that happens before its reset was applied",
      () => [newImage(agents(1)), withReset(agents(1)), agents(1)],
      "old",
    ],
    [
      "that happens before it was ever applied",
      () => [newImage(agents(1)), withReset(agents(1)), renamed(agents(1))],
      "old",
    ],
    ["an unfinished update has one for it", () => [agents(2), withReset(agents(2)), agents(1)], "old"],
    ["an unfinished update has none for it", () => [agents(2), agents(2), agents(1)], "new"],
    [
      "an unfinished update emptied its work_dir, and is undone",
      () => [agents(2), renamed(agents(2)), agents(1)],
      "new",
    ],
    ["it grows under the additive policy", () => [agents(2, additive), agents(1, additive)], "none, grown"],
    [
      "it has grown, and keeps that policy",
      () => [agents(2, additive), grown(withReset(agents(2, additive)))],
      "old, grown",
    ],
    ["it has grown, and drops that policy", () => [agents(2), grown(agents(2, additive))], "new"],
  ];
  for (const [what, plans, expected] of rows)
    it(`give an agent the reset "${expected}" if ${what}`, () => {
      const plan = withIdResets(...plans());
      const reset = idResetOf(agentIn(plan));
      const kind = reset === undefined ? "none" : reset === "old" ? reset : "new";
      assert.equal(
        kind + ("grownAgents" in plan ? `, ${plan.grownAgents.join().replace("agent-1", "grown")}` : ""),
        expected,
      );
    });
});

describe("a cluster's identity", () => {
  const id = "0123456789abcdef";
  const owned = { run: "stack-dev", cell: "c", expires: undefined };

  for (const [identity, expected] of [
    [id, true],
    ["0a1b2c3d", true],
    ["stack-dev", false],
    ["stack-0a1b2c3d", false],
    ["0a1b2c3d-dev", false],
    ["abc", false],
  ] as const)
    it(`${identity} is ${expected ? "" : "not "}unique`, () => assert.equal(isUnique(identity), expected));

  for (const [what, ownIds, ownership, expected] of [
    [
      "needs no Docker ids if it is unique",
      { identities: [id] },
      { ...owned, id },
      { identities: [id], dockerIds: undefined },
    ],
    [
      "needs them beside a stack's run label",
      { identities: ["stack-dev"] },
      { ...owned, id },
      { identities: ["stack-dev", id], dockerIds: [] },
    ],
    [
      "keeps those that it has",
      { identities: [], dockerIds: ["a"] },
      owned,
      { identities: ["stack-dev"], dockerIds: ["a"] },
    ],
  ] as const)
    it(what, () => assert.deepEqual(ownIdsWith(ownIds, ownership), expected));

  it("is read from a plan's labels", () => {
    const values = { run: "r", cell: "one", owner: "o", expires: "e", id, creator: "me" };
    const labels = Object.fromEntries(
      Object.entries(values).map(([key, value]) => [LABEL[key as keyof typeof values], value]),
    );
    assert.deepEqual(ownershipIn({ cluster: "c", labels }), values);
    assert.deepEqual(ownershipIn({ cluster: "c", labels: {} }), { ...owned, run: "", owner: undefined });
  });

  it("is its id, or else its run, and can be taken away", () => {
    assert.deepEqual([identityOf({ ...owned, id }), identityOf(owned)], [id, "stack-dev"]);
    assert.deepEqual(withIdentity({ ...owned, id, creator: "me" }, {}), owned);
  });

  it("has the names that released stacks and hosts store", () => {
    assert.deepEqual(
      [hostTag("c", id), hostTag("c", undefined), idVariable],
      [`c-${id}`, "c", "MESOS_MATRIX_CLUSTER_ID"],
    );
  });
});
