import assert from "node:assert/strict";
import {
  acceptedLosses,
  changeSummary,
  dangerRefusal,
  dangerWarning,
} from "../../../core/change/danger-text";
import { changesBetween } from "../../../core/update/changes/changes";
import { unconfirmedDangers } from "../../../core/update/changes/dangers";
import type { Deployed } from "../../../core/model/cluster-change";
import type { ClusterSpec } from "../../../core/model/spec/spec";
import { editedPlan } from "../../../core/update/edited-plan";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import { cluster, clusterFile } from "../config/problems";
import { samplePlan } from "../fixtures";

const of = (rack: string, more = ""): ClusterSpec =>
  cluster(clusterFile(`mesos: "1.11.0"\nagents: [{ attributes: { rack: ${rack} } }]${more}`));

/**
 * Builds the input for the warning about a dangerous change. The old cluster has an agent in rack "a", and the new
 * cluster is described by `spec`.
 */
function changeTo(
  spec: ClusterSpec,
  tasksAtRisk: readonly string[] = [],
  from = of("a"),
): Parameters<typeof dangerWarning>[0] {
  const before = samplePlan(from);
  const after = {
    spec,
    ownership: unresolvedInputs(spec).ownership,
    plan: editedPlan(before, spec, unresolvedInputs(spec)),
  };
  const diff = changesBetween(before, after.plan);
  return {
    after,
    diff,
    dangers: unconfirmedDangers(spec, diff.changes),
    tasksAtRisk,
  };
}

describe("the warning about a dangerous change", () => {
  it("explains what the change would do and how to confirm it", () => {
    const text = dangerWarning(changeTo(of("b"))) ?? "";
    assert.deepEqual(text.split("\n").slice(0, 4), [
      "this change to test is dangerous:",
      "  ! Update the agents (agents[0].attributes rack:a -> rack:b)",
      "      Ends the tasks of agent-1.",
      "details: mesos-matrix explain tasks-lost",
    ]);
    assert.match(text, /confirm: \[tasks-lost\]/);
  });

  it("refuses to delete a volume for any consent but its own, and names it", () => {
    const db = (volumes: string, more = ""): ClusterSpec =>
      of("a", `\ncontainers: { db: { image: "postgres:16", volumes: [${volumes}] } }${more}`);
    const refusal = (confirm: string): string | undefined =>
      dangerRefusal(changeTo(db("", `\nconfirm: [${confirm}]`), [], db('"rows:/data"')), { file: "c.yaml" });
    const text = refusal("tasks-lost, container-data-loss") ?? "";
    assert.match(text, /^ {2}! Update the container db .*\n +This deletes its volume rows\.$/m);
    assert.match(text, /confirm: \[data-deleted\]$/);
    assert.equal(refusal("data-deleted"), undefined);
  });

  it("mentions tasks that would be lost, unless the config file accepts their loss", () => {
    const tasks = ["the framework \u001b[2Jhasty loses 1 task"];
    const refusal: typeof dangerWarning = (change) => dangerRefusal(change, { file: "c.yaml" });
    for (const textOf of [refusal, dangerWarning]) {
      const text = textOf(changeTo(of("b"), tasks)) ?? "";
      assert.match(text, /^ {2}the framework .*hasty loses 1 task\n[^]*confirm: \[tasks-lost\]/m);
      assert.ok(!text.includes("\u001b"), text);
      assert.equal(textOf(changeTo(of("b", "\nconfirm: [tasks-lost]"), tasks)), undefined);
    }
  });

  it("suggests a preview and a key only if the file describes the whole change", () => {
    const remedy = (origin: Parameters<typeof dangerRefusal>[1]): string | undefined =>
      dangerRefusal(changeTo(of("b")), origin)
        ?.split("\n")
        .at(-1);
    assert.equal(remedy({ file: undefined }), "to apply it, pass --yes");
    const confirm = "to apply it, pass --yes or write confirm: [tasks-lost]";
    assert.equal(remedy({ file: "c.yaml", hasOverrides: true }), confirm);
    assert.equal(
      remedy({ file: "my c.yaml" }),
      `review it with mesos-matrix preview 'my c.yaml'; ${confirm}`,
    );
  });

  it("prints nothing for a harmless change", () => {
    const change = changeTo(of("a", "\nreadyTimeout: 5m"));
    assert.deepEqual(
      [dangerRefusal(change, { file: "c.yaml" }), dangerWarning(change)],
      [undefined, undefined],
    );
  });
});

describe("the losses with which `up` goes ahead", () => {
  it("are listed also if the file confirms their dangers", () => {
    assert.match(
      acceptedLosses(changeTo(of("b", "\nconfirm: [tasks-lost]"))) ?? "",
      /^this update of \S+ has losses:\n {2}! Update the agents .*\n +Ends the tasks of agent-1\.$/,
    );
    assert.equal(acceptedLosses(changeTo(of("a", "\nreadyTimeout: 5m"))), undefined);
  });
});

describe("the summary of a change in a Pulumi program", () => {
  const before = { applied: samplePlan(of("a")) } as Deployed;

  it("has the rows, unless the warning has them", () => {
    const change = { ...changeTo(of("b", "\nmasters: { flags: { offer_timeout: 9mins } }")), before };
    const rows = /\n {2}! Update the agents .*rack:a -> rack:b[^]*Update the masters .*offer_timeout: 9mins/;
    assert.equal(changeSummary(change), undefined);
    assert.match(dangerWarning(change) ?? "", rows);
    assert.match(changeSummary({ ...change, dangers: [] }) ?? "", rows);
  });

  it("names a new cluster's version, and is silent if nothing changes", () => {
    const change = changeTo(of("a"));
    assert.match(
      changeSummary({ ...change, before: undefined }) ?? "",
      /Mesos 1\.11\.0 with 1 master and 1 agent$/,
    );
    assert.equal(changeSummary({ ...change, before }), undefined);
  });
});
