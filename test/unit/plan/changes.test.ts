import assert from "node:assert/strict";
import fc from "fast-check";
import { parseCluster } from "../../../core/config/cluster/cluster-file";
import type { ClusterSpec } from "../../../core/model/spec/spec";
import { allVersions } from "../../../core/mesos/versions";
import { changesBetween, emptyPlan } from "../../../core/update/changes/changes";
import { keptLines, lossLines } from "../../../core/update/losses/text";
import { editedPlan } from "../../../core/update/edited-plan";
import { same } from "../../../core/base/same";
import type { PlanChanges } from "../../../core/model/changes";
import { planCluster } from "../../../core/plan/cluster";
import { imageOf } from "../../../core/model/inputs";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import type { ClusterPlan } from "../../../core/model/plan";
import { type ChangeScene, type Config, large, largeScenes, small, smallScenes } from "./change-scenes";
import { services, servicesScenes } from "./change-scenes-services";
import { agentGroup, clusterSpec, samplePlan } from "../fixtures";

/** Parses a cluster config object by serialising it as JSON, which is also valid YAML. */
function specOf(cluster: Config): ClusterSpec {
  const text = JSON.stringify({ apiVersion: "mesos-matrix/v1", kind: "Cluster", name: "test", cluster });
  return parseCluster(text, "test.yaml", { defaultName: "test" });
}

/** Lists the reasons, losses and consequences of all changes as lines of text. */
function explanationLines({ changes }: PlanChanges): string[] {
  return changes.flatMap(({ reasons, consequences, losses, kept }) => [
    ...reasons.map(({ what, key }) => `${what} (${key})`),
    ...lossLines(losses),
    ...keptLines(kept),
    ...consequences.map(({ text }) => text),
  ]);
}

function check(base: Config, { change, says, dangers, containers }: ChangeScene): void {
  const before = samplePlan(specOf(base));
  const edited = specOf(change(base));
  const found = changesBetween(before, editedPlan(before, edited, unresolvedInputs(edited)));
  const lines = explanationLines(found);
  for (const pattern of says) {
    assert.ok(
      lines.some((line) => pattern.test(line)),
      `no line matches ${String(pattern)}:\n${lines.join("\n")}`,
    );
  }
  assert.deepEqual(
    [...new Set(found.changes.flatMap((one) => one.dangers))].sort(),
    [...dangers].sort(),
    lines.join("\n"),
  );
  const operations = found.operations.filter(({ kind }) => kind === "container");
  for (const operation of ["create", "replace", "update", "delete"] as const) {
    const keys = operations.filter((one) => one.operation === operation).map(({ key }) => key);
    assert.deepEqual(keys.sort(), [...(containers[operation] ?? [])].sort(), operation);
  }
  // Every operation on a container or app must be attributed to a change in the config.
  const explained = found.changes.flatMap(({ touched }) => touched);
  const visible = found.operations.filter(({ kind }) => kind === "container" || kind === "app");
  assert.deepEqual(new Set(explained.map(({ key }) => key)), new Set(visible.map(({ key }) => key)));
  for (const { subject, reasons } of found.changes) assert.ok(reasons.length > 0, `${subject}: no reason`);
}

describe("changing a small cluster", () => {
  for (const scene of smallScenes) it(scene.title, () => check(small, scene));
});

describe("changing a cluster with three masters", () => {
  for (const scene of largeScenes) it(scene.title, () => check(large, scene));
});

describe("changing a cluster with services", () => {
  for (const scene of servicesScenes) it(scene.title, () => check(services, scene));
});

describe("changesBetween", () => {
  it("reports no risks for a first deployment", () => {
    const after = samplePlan(specOf(small));
    const { changes, operations } = changesBetween(emptyPlan(after), after);
    assert.ok(operations.every(({ operation }) => operation === "create"));
    assert.deepEqual(
      changes.flatMap(({ dangers }) => dangers),
      [],
    );
    assert.deepEqual(
      changes.map(({ subject }) => subject),
      ["network", "zookeeper", "masters", "agents[0]", "agents[1]"],
    );
  });

  it("names the Mesos version of a first deployment", () => {
    const spec = specOf(small);
    const lines = explanationLines(changesBetween(emptyPlan(samplePlan(spec)), samplePlan(spec)));
    assert.ok(
      lines.includes(`masters added with version ${spec.masters.version} (masters)`),
      lines.join("\n"),
    );
  });

  it("ignores key order, which Pulumi's state does not preserve", () => {
    const plan = samplePlan(specOf(small));
    const back = JSON.parse(JSON.stringify(plan), (_, value: unknown) =>
      typeof value === "object" && value !== null && !Array.isArray(value)
        ? Object.fromEntries(Object.entries(value).reverse())
        : value,
    ) as ClusterPlan;
    const found = changesBetween(back, plan);
    assert.deepEqual(found, { changes: [], steps: [], operations: [], vacatedHosts: [] });
  });

  it("names a host as vacated only if it loses its last container", () => {
    const hosts = [
      { name: "h1", address: "192.0.2.1", roles: ["zookeeper", "master", "agent"] },
      { name: "h2", address: "192.0.2.2", roles: ["agent"] },
    ];
    const withAgents = (count: number): ClusterPlan =>
      samplePlan(
        specOf({
          mesos: { version: "1.11.0" },
          masters: {},
          agents: [{ count }],
          target: { kind: "ssh", hosts: hosts.slice(0, count) },
        }),
      );
    const vacated = [2, 1].map((count) => changesBetween(withAgents(4), withAgents(count)).vacatedHosts);
    assert.deepEqual(vacated, [[], ["h2"]]);
  });

  it("reports what is lost when a Google Cloud machine is replaced", () => {
    const on = (target: object): ClusterPlan =>
      samplePlan(specOf({ ...small, target: { kind: "gcp", region: "europe-west1", ...target } }));
    assert.deepEqual(changesBetween(on({}), on({ labels: { team: "a" } })).operations, []);
    const longer = changesBetween(on({}), on({ ttl: "24h" }));
    const dangers = new Set(longer.changes.flatMap((change) => change.dangers));
    for (const id of ["tasks-lost", "registry-loss", "zookeeper-data-loss"] as const)
      assert.ok(dangers.has(id), id);
    assert.deepEqual([...new Set(longer.operations.map(({ operation }) => operation))], ["replace"]);
    assert.ok(
      explanationLines(longer).some((line) => /^other machines in place of h1.* \(target\)$/.test(line)),
    );
  });

  it("detects that an image tag now points to a different image", () => {
    const spec = specOf(small);
    const inputs = unresolvedInputs(spec);
    const image = { ...imageOf(inputs.images, "masters"), reference: "my/mesos:1.7.1" };
    const plan = (id: string): ClusterPlan =>
      planCluster(spec, { ...inputs, images: { ...inputs.images, masters: { ...image, id } } });
    const found = changesBetween(plan("sha256:aaaaaaaaaaaaaaaa"), plan("sha256:bbbbbbbbbbbbbbbb"));
    assert.match(
      explanationLines(found).join("\n"),
      /image my\/mesos:1\.7\.1 \(sha256:a+\) -> .*sha256:b+.*masters\.image/,
    );
  });

  it("removes Docker tasks only if their agent is removed or its identity changes", () => {
    const plan = (rack: string, count = 2): ClusterPlan =>
      samplePlan(
        clusterSpec({
          agents: [
            agentGroup({ count, flags: { containerizers: "docker,mesos" } }),
            agentGroup({ count: 1, flags: { containerizers: "docker,mesos" }, attributes: { rack } }),
          ],
        }),
      );
    const tasks = (after: ClusterPlan): [string, string][] =>
      changesBetween(plan("a"), after).operations.flatMap(({ kind, key, operation }) =>
        kind === "tasks" ? [[key, operation] as [string, string]] : [],
      );
    assert.deepEqual(tasks(plan("b")), [["agent-2-1-tasks", "replace"]]);
    assert.deepEqual(tasks(plan("a", 3)), [["agent-3-tasks", "create"]]);
    assert.deepEqual(tasks(plan("a", 1)), [["agent-2-tasks", "delete"]]);
  });

  it("detects a change whenever the plans of two random clusters differ", async () => {
    const tags = allVersions().map(({ tag }) => tag);
    const text = fc.constantFrom("a", "b", "x;y:z", "`|<b>", "");
    const group = fc
      .record({
        count: fc.integer({ min: 1, max: 4 }),
        version: fc.constantFrom(...tags),
        resources: fc.constantFrom(undefined, "cpus:1", "cpus:2;mem:64"),
        attributes: fc.dictionary(fc.constantFrom("rack", "disk"), text, { maxKeys: 2 }),
        env: fc.dictionary(fc.constantFrom("MESOS_QUIET", "A"), text, { maxKeys: 2 }),
      })
      .map((change) => agentGroup(change));
    const odd = fc.constantFrom(1, 3, 5);
    const cluster = fc
      .record({
        zookeeper: fc.record({ count: odd, version: fc.constantFrom(undefined, "3.4.14", "3.9.5") }),
        masters: fc
          .record({ count: odd, version: fc.constantFrom(...tags) })
          .map((change) => ({ ...clusterSpec().masters, ...change })),
        agents: fc.array(group, { minLength: 1, maxLength: 3 }),
        timings: fc.constantFrom("default" as const, "fast" as const),
        readyTimeout: fc.constantFrom(60, 120),
      })
      .map((change) => clusterSpec(change));
    await fc.assert(
      fc.property(cluster, cluster, fc.boolean(), (one, other, alike) => {
        const before = samplePlan(one);
        const after = samplePlan(alike ? one : other);
        const { changes, operations } = changesBetween(before, after);
        assert.equal(changes.length === 0, same(before, after));
        assert.equal(operations.length === 0, same(before, after));
      }),
      { numRuns: 300 },
    );
  });
});

describe("a change to a published container", () => {
  const withMarathon = (version: string): Config => ({ ...large, marathon: { version, image: "simulator" } });
  const withAgent = (rack: string, more = {}): Config => ({
    ...small,
    agents: [{ env: { RACK: rack } }],
    ...more,
  });
  /** Gives the ports of some nodes a number. */
  const pinned = (plan: ClusterPlan, keys: readonly string[]): ClusterPlan => ({
    ...plan,
    containers: plan.containers.map((one) =>
      keys.includes(one.key)
        ? { ...one, publish: one.publish.map((port) => ({ ...port, at: 20_000 })) }
        : one,
    ),
  });
  const linesOf = (from: Config, to: Config, before: string[], after: string[]): string[] => {
    const found = changesBetween(
      pinned(samplePlan(specOf(from)), before),
      pinned(samplePlan(specOf(to)), after),
    );
    assert.ok(found.operations.some(({ operation }) => operation === "replace"));
    return explanationLines(found).filter((line) => /new ports|SIMULATED/.test(line));
  };

  it("announces the new port of a service, and no variable that the user did not set", () => {
    assert.deepEqual(linesOf(withMarathon("1.6.352"), withMarathon("1.7.216"), [], ["marathon-1"]), [
      "new ports at 127.0.0.1 for marathon-1; addresses stay",
    ]);
  });

  it("announces an agent's new port, unless it was pinned or is on an ssh host", () => {
    const onHost = { target: { kind: "ssh", hosts: ["192.0.2.1"] } };
    assert.deepEqual(linesOf(withAgent("a"), withAgent("b"), [], ["agent-1"]), [
      "new ports at 127.0.0.1 for agent-1; addresses stay",
    ]);
    assert.deepEqual(linesOf(withAgent("a"), withAgent("b"), ["agent-1"], ["agent-1"]), []);
    assert.deepEqual(linesOf(withAgent("a", onHost), withAgent("b", onHost), [], ["agent-1"]), []);
  });
});
