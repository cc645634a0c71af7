import assert from "node:assert/strict";
import { type DangerId, dangers, findDanger } from "../../../core/mesos/dangers";
import type { ClusterChange } from "../../../core/model/cluster-change";
import { missingConsent } from "../../../core/update/losses/consent";

function losing(id: DangerId, volume = "rows"): ClusterChange {
  const losses = [{ what: "volume", node: "db", volume, danger: id }];
  return { dangers: [findDanger(id)], diff: { changes: [{ losses }] } } as unknown as ClusterChange;
}

describe("the consent to one update of a stack", () => {
  const holder = { cluster: "shop", labels: { id: "1" } };
  const now = { holder, updates: 3 };
  const code = missingConsent(losing("data-deleted"), now)!;

  it("is needed for the loss of stored data, but not for that of tasks or service", () => {
    assert.deepEqual(
      dangers().flatMap(({ id }) => (missingConsent(losing(id), now) === undefined ? [] : id)),
      ["registry-loss", "zookeeper-data-loss", "data-deleted", "marathon-state-loss"],
    );
  });

  it("fits no other loss, no later update, and no later cluster of that name", () => {
    assert.equal(missingConsent(losing("data-deleted"), now, code), undefined);
    assert.ok(missingConsent(losing("data-deleted", "logs"), now, code));
    assert.ok(missingConsent(losing("data-deleted"), { holder, updates: 4 }, code));
    assert.ok(
      missingConsent(losing("data-deleted"), { ...now, holder: { ...holder, labels: { id: "2" } } }, code),
    );
  });

  it("still fits when the master can no longer name the persistent volumes of that agent", () => {
    const onAgent = (node: string, ...volumes: (string | undefined)[]) => {
      const losses = volumes.map((volume) => ({
        what: "persistent-volumes",
        node,
        volume,
        danger: "data-deleted",
      }));
      return { ...losing("data-deleted"), diff: { changes: [{ losses }] } } as unknown as ClusterChange;
    };
    const given = missingConsent(onAgent("agent-2", "rows", "logs"), now);
    assert.equal(missingConsent(onAgent("agent-2", undefined), now, given), undefined);
    assert.ok(missingConsent(onAgent("agent-1", "rows", "logs"), now, given));
  });

  it("still fits if other tasks are at risk by then, or the losses come in another order", () => {
    const [rows, logs, tasks] = [
      losing("data-deleted"),
      losing("data-deleted", "logs"),
      losing("tasks-lost", ""),
    ];
    const all = (...some: ClusterChange[]) => ({
      ...rows,
      diff: { ...rows.diff, changes: some.flatMap(({ diff }) => diff.changes) },
    });
    assert.equal(
      missingConsent(all(logs, tasks, rows), now, missingConsent(all(rows, logs), now)),
      undefined,
    );
  });

  it("keeps the codes of the stack's other clusters, and replaces its own", () => {
    const both = missingConsent(losing("data-deleted"), now, "shop.00000000,blog.11111111, yes");
    assert.equal(both, `blog.11111111,${code}`);
    assert.match(code, /^shop\.[\da-f]{8}$/);
    assert.equal(missingConsent(losing("data-deleted"), now, both), undefined);
  });
});
