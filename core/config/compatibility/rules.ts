import { type Finding } from "../../validation/fault";
import { appPlacementRules } from "./app-placement";
import { appRules } from "./apps";
import { apacheRules } from "./apache";
import { clusterdRules } from "./clusterd";
import { environmentRules } from "./environment";
import { hostRules } from "./host";
import { isolatorRules } from "./isolators";
import { libmesosRules } from "./libmesos";
import { imageRules, retiredImageRules } from "./images";
import { networkRules } from "./network";
import { otherAgentRule } from "./observed";
import { pairRules } from "./pairs";
import { podmanRules } from "./podman";
import { quorumRules } from "./quorum";
import { readyTaskRules } from "./ready-task";
import type { ClusterRule, RuleInfo } from "../../model/spec/rule";
import { retiredSecurityRules, securityRules } from "./security";
import { serviceRules } from "./services";
import { skewRules } from "./version-skew";
import { zookeeperRules } from "./zookeeper";
import { oneOfRule } from "../../validation/mistake";

/** The rules for a whole cluster, in the order in which their findings are reported. */
export const clusterRules: readonly ClusterRule[] = [
  ...skewRules,
  ...quorumRules,
  ...zookeeperRules,
  ...environmentRules,
  ...imageRules,
  ...apacheRules,
  ...libmesosRules,
  ...clusterdRules,
  ...hostRules,
  ...podmanRules,
  ...isolatorRules,
  ...networkRules,
  ...readyTaskRules,
  ...securityRules,
  ...serviceRules,
  ...appRules,
  ...appPlacementRules,
];

/** Returns all rules sorted by id, including retired rules and rules for pairs of components. */
export function allRules(): readonly RuleInfo[] {
  const checked = new Set(clusterRules.map(({ id }) => id));
  const others = pairRules.filter(({ id }) => !checked.has(id));
  return [...clusterRules, ...others, otherAgentRule, ...retiredImageRules, ...retiredSecurityRules].sort(
    (a, b) => (a.id < b.id ? -1 : 1),
  );
}

/** The rule with this id, or undefined. */
export function findRule(id: string): RuleInfo | undefined {
  return allRules().find((rule) => rule.id === id);
}

/** Checks that an entry under `allow` is the id of a known rule. */
export function ruleIdRule(id: string): Finding | undefined {
  return oneOfRule(
    allRules().map((rule) => rule.id),
    "a rule",
  )(id);
}
