import type { ClusterSpec } from "../../../core/model/spec/spec";
import type { Deployed } from "../../../core/model/cluster-change";
import { ownershipIn } from "../../../core/model/identity";
import { type ChangeRequest, requestFor, type RequestOptions } from "../../../core/update/request";
import type { ClusterPlan } from "../../../core/model/plan";
import { specOf } from "./edits";

export const ownership = { run: "planned", cell: "test", expires: undefined };

/** A cluster whose last update has finished. */
export function deployedWith(plan: ClusterPlan, change: Partial<Deployed> = {}): Deployed {
  const settled = { attempted: undefined, unknown: [], doubts: [], interrupted: false };
  return { plan, applied: plan, ownership: ownershipIn(plan), ...settled, ...change };
}

export function requestOf(
  settings: object,
  options: Partial<RequestOptions> = {},
  more: Partial<ClusterSpec> = {},
): ChangeRequest {
  return requestFor({ ...specOf(settings), ...more }, { deployed: undefined, ownership, ...options });
}

/** Three ZooKeeper servers, masters and agents on the hosts whose addresses end with these numbers. */
export function onHosts(...numbers: number[]): object {
  const hosts = numbers.map((n) => `192.0.2.${n}`);
  return {
    target: { kind: "ssh", hosts },
    zookeeper: { count: 3, image: "apache", version: "3.5" },
    masters: { count: 3 },
    agents: [{ count: 3 }],
  };
}
