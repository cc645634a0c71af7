import assert from "node:assert/strict";
import { dangerWarning } from "../../../automation/preview/program-warning";
import type { ClusterSpec } from "../../../config/spec";
import { planCluster } from "../../../plan/cluster";
import { unresolvedInputs } from "../../../plan/sample-inputs";
import type { ClusterPlan } from "../../../plan/types";
import { cluster, clusterFile } from "../config/problems";

const of = (rack: string, more = ""): ClusterSpec =>
  cluster(clusterFile(`mesos: "1.11.0"\nagents: [{ attributes: { rack: ${rack} } }]${more}`));
const planOf = (spec: ClusterSpec): ClusterPlan => planCluster(spec, unresolvedInputs(spec));
const warning = (before: ClusterPlan | undefined, spec: ClusterSpec): string | undefined =>
  dangerWarning(spec, before, planOf(spec));

describe("the warning of `pulumi preview` and `pulumi up`", () => {
  const before = planOf(of("a"));

  it("names danger, change and consequence, and how to confirm it", () => {
    const text = warning(before, of("b")) ?? "";
    assert.match(text, /^this change of \S+ is dangerous:\n {2}! running tasks are lost \(tasks-lost\): /);
    assert.match(text, /^ {2}agents\[0\]: .*rack:a -> rack:b/m);
    assert.match(text, /^ {4}agent-1 registers under a new id/m);
    assert.match(text, /confirm: \[tasks-lost\]/);
  });

  it("is not given for what is confirmed, harmless, new, or known to another release alone", () => {
    assert.equal(warning(before, of("b", "\nconfirm: [tasks-lost]")), undefined);
    assert.equal(warning(before, of("a", "\nreadyTimeout: 5m")), undefined);
    assert.equal(warning(undefined, of("b")), undefined);
    assert.equal(warning({ ...before, schema: 2 } as unknown as ClusterPlan, of("b")), undefined);
  });
});
