import assert from "node:assert/strict";
import { idResetOf } from "../../../core/plan/agent-identity";
import { fitsIn, type Resource } from "../../../core/model/agent-resources";
import { operationsBetween } from "../../../core/update/changes/operations";
import type { ClusterPlan } from "../../../core/model/plan";
import {
  existingWorkDirs,
  withEmptyWorkDirs,
  withIdResets,
  workDirsOf,
} from "../../../core/update/work-dirs";
import { edit, planAfter, planOf } from "./edits";

const additive = { reconfiguration_policy: "additive" };
const agent = (settings: object = {}) => ({
  agents: [{ resources: "cpus:1;mem:512;ports:[31000-31099]", attributes: { rack: "a" }, ...settings }],
});
const agentIn = ({ containers }: ClusterPlan) => containers.find(({ key }) => key === "agent-1")!;
const resetIn = (plan: ClusterPlan) => idResetOf(agentIn(plan));

describe("an agent whose settings change", () => {
  const more = "cpus:2;mem:512;ports:[31000-31099]";
  const cases: [string, object, boolean, boolean][] = [
    // the edit, and whether the id stays under the policies `equal` and `additive`
    ["one more attribute", { attributes: { rack: "a", type: "infra" } }, false, true],
    ["another value of an attribute", { attributes: { rack: "b" } }, false, false],
    ["no attribute", { attributes: {} }, false, false],
    ["one more CPU", { resources: more }, false, true],
    ["less memory", { resources: "cpus:2;mem:256;ports:[31000-31099]" }, false, false],
    ["more ports", { resources: "cpus:1;mem:512;ports:[31000-31049,31050-31199]" }, false, true],
    ["fewer ports", { resources: "cpus:1;mem:512;ports:[31000-31049]" }, false, false],
    ["a custom resource", { resources: "cpus:1;mem:512;ports:[31000-31099];ram2:1" }, false, true],
    [
      "a size for the disk that it measured",
      { resources: "cpus:1;mem:512;ports:[31000-31099];disk:9" },
      false,
      false,
    ],
    ["a role for its CPU", { resources: "cpus(db):1;mem:512;ports:[31000-31099]" }, false, false],
    [
      "the same resources in other words",
      { resources: "ports:[31000-31099]; mem:512.0; cpus(*):1" },
      true,
      true,
    ],
    ["a default role", { flags: { default_role: "db" } }, false, false],
    ["Docker tasks, which move its work_dir", { flags: { containerizers: "docker,mesos" } }, false, false],
    ["a flag that it does not store", { flags: { gc_delay: "2days" } }, true, true],
  ];
  for (const [title, settings, ...keepsId] of cases)
    it(`keeps its work_dir with ${title}, and its id only if Mesos accepts it`, () => {
      const found = [{}, additive].map((policy) => {
        const flags = { ...policy, ...(settings as { flags?: object }).flags };
        const { operations, losses, kept } = edit(agent({ flags: policy }), agent({ ...settings, flags }));
        assert.ok(operations.every(({ key }) => key !== "agent-1-work"));
        assert.ok(kept.some(({ what }) => what === "persistent-volumes"));
        const isReplaced = operations.some(({ kind }) => kind === "container");
        assert.equal(
          losses.some(({ what }) => what === "agent-id"),
          isReplaced,
        );
        return !isReplaced;
      });
      assert.deepEqual(found, keepsId);
    });

  const first = planOf(agent());
  const grown = agent({ resources: more });
  const second = planAfter(first, grown);

  it("forgets its id through a file in its work_dir", () => {
    assert.deepEqual(
      agentIn(second).uploads.map(({ path }) => path),
      ["/var/lib/mesos/meta/slaves/latest"],
    );
  });

  it("is not replaced again by the next update, or by an upgrade", () => {
    assert.deepEqual(planAfter(second, grown), second);
    const upgraded = planAfter(second, { ...grown, mesos: { version: "1.10.0", image: "apache" } });
    assert.ok(operationsBetween(second, upgraded).every(({ kind }) => kind === "readiness"));
  });

  it("keeps its new id when its container is recreated for another reason", () => {
    const third = planAfter(second, agent({ resources: more, env: { GLOG_v: "1" } }));
    assert.equal(resetIn(third), undefined);
  });

  it("forgets that id too when the edit is undone", () => {
    const third = planAfter(second, agent());
    assert.ok(![undefined, resetIn(second)].includes(resetIn(third)));
  });

  it("still forgets its id if the update was interrupted and then got another edit", () => {
    const third = planAfter(second, agent({ resources: more, env: { GLOG_v: "1" } }));
    const withoutAgent = { ...first, containers: first.containers.filter(({ role }) => role !== "agent") };
    for (const applied of [first, withoutAgent])
      assert.notEqual(resetIn(withIdResets(third, second, applied)), undefined);
  });

  it("finds its volume again if an update that was to remove it failed, and is undone", () => {
    const [two, one] = [2, 1].map((count) =>
      planAfter(planOf(agent({ count: 2 })), agent({ count, resources: more })),
    );
    assert.deepEqual(existingWorkDirs({ plan: one, applied: two, unknown: [] }), workDirsOf(two!));
  });

  it("gets a new id in spite of the policy's variable if its release ignores that", () => {
    const old = (settings: object) => ({
      mesos: { version: "1.4.3", image: "apache" },
      ...agent({ env: { MESOS_RECONFIGURATION_POLICY: "additive" }, ...settings }),
    });
    assert.notEqual(resetIn(edit(old({}), old({ resources: more })).after), undefined);
  });

  it("needs a new id without the additive policy once it has grown, and only then", () => {
    const start = planOf(agent({ flags: additive }));
    const larger = planAfter(start, agent({ flags: additive, resources: more }));
    const later = planAfter(larger, agent({ flags: { ...additive, gc_delay: "2days" }, resources: more }));
    const reset = planAfter(later, grown);
    assert.equal(resetIn(planAfter(start, agent())), undefined);
    assert.notEqual(resetIn(reset), undefined);
    assert.deepEqual(planAfter(reset, grown), reset);
  });

  it("has its earlier Docker tasks removed", () => {
    const docker = { flags: { containerizers: "docker,mesos" } };
    const { operations } = edit(agent(docker), agent({ ...docker, resources: more }));
    assert.equal(operations.find(({ kind }) => kind === "tasks")?.operation, "replace");
  });

  it("gets another volume only if its reservations no longer fit", () => {
    const [kept, fresh] = [[], ["agent-1"]].map(
      (outgrown) => withEmptyWorkDirs(workDirsOf(first), outgrown)["agent-1-work"],
    );
    assert.equal(kept, first.volumes.find(({ role }) => role === "agent")?.name);
    assert.notEqual(fresh, kept);
    assert.match(fresh ?? "", /^test-agent-1-work-[0-9a-f]{8}$/);
  });
});

describe("an agent's reservations", () => {
  const scalar = (name: string, value: number, more: object = {}) =>
    ({ name, type: "SCALAR", scalar: { value }, role: "db", ...more }) as Resource;
  const dynamic = { reservations: [{ type: "DYNAMIC", role: "db" }] };
  const fixed = { reservations: [{ type: "STATIC", role: "db" }] };
  const volume = { disk: { persistence: { id: "rows" } } };
  const source = { type: "MOUNT", mount: { root: "/mnt/a" } };
  const mountDisk = JSON.stringify([
    { name: "disk", type: "SCALAR", scalar: { value: 64 }, disk: { source } },
  ]);
  const cases: [string, Resource[], string, boolean][] = [
    [
      "fit exactly",
      [scalar("disk", 64, dynamic), scalar("disk", 36, { ...dynamic, ...volume })],
      "disk:100",
      true,
    ],
    ["do not fit together", [scalar("disk", 64, dynamic), scalar("disk", 37, dynamic)], "disk:100", false],
    [
      "are rounded as in Mesos",
      [scalar("cpus", 0.1, dynamic), scalar("cpus", 0.2, dynamic)],
      "cpus:0.3",
      true,
    ],
    ["need unreserved resources if they are dynamic", [scalar("cpus", 1, dynamic)], "cpus(db):4", false],
    ["are read in the format before 1.4", [scalar("cpus", 2, { reservation: {} })], "cpus:1", false],
    ["may shrink if they are static", [scalar("cpus", 4, fixed)], "cpus:1", true],
    [
      "need their static role if they hold a volume",
      [scalar("disk", 9, { ...fixed, ...volume })],
      "disk:99",
      false,
    ],
    [
      "are assumed to fit in an amount that the agent measures",
      [scalar("disk", 64, dynamic)],
      "cpus:1",
      true,
    ],
    ["need their own disk", [scalar("disk", 64, { ...dynamic, disk: { source } })], "disk:100", false],
    [
      "need a MOUNT disk of the same size",
      [scalar("disk", 32, { ...dynamic, disk: { source } })],
      mountDisk,
      false,
    ],
    ["fit in their own disk", [scalar("disk", 64, { ...dynamic, disk: { source } })], mountDisk, true],
  ];
  for (const [title, reserved, resources, fits] of cases)
    it(title, () => assert.equal(fitsIn(reserved, { resources, defaultRole: undefined }), fits));
});
