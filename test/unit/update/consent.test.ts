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

  it("keeps the codes of the stack's other clusters, and replaces its own", () => {
    const both = missingConsent(losing("data-deleted"), now, "shop.00000000,blog.11111111, yes");
    assert.equal(both, `blog.11111111,${code}`);
    assert.equal(missingConsent(losing("data-deleted"), now, both), undefined);
  });
});
