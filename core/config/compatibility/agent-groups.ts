import type { AgentGroupSpec, ClusterSpec } from "../../model/spec/spec";
import type { Hit } from "../../model/spec/rule";

/** A function that checks one agent group. It returns a problem and its remedy, or undefined if the group is fine. */
export type Judge = (group: AgentGroupSpec) => readonly [why: string, remedy: string] | undefined;

export function judgedGroups(spec: ClusterSpec, judge: Judge): Hit[] {
  return spec.agents.flatMap((group, i): Hit[] => {
    const found = judge(group);
    return found === undefined ? [] : [{ path: ["agents", i], why: found[0], remedy: found[1] }];
  });
}
