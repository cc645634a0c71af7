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

/** No file shows which agents will register, so this rule is checked after each test. */
export const otherAgentRule: RuleInfo = {
  id: "task-on-other-version",
  title: "a task ran on an agent of another version than the cluster's",
  verdict: "warn",
  fact: "a master accepts any agent that registers, such as one of your containers; a cell whose tasks ran there says little about the version that it names",
  source: "mesos-matrix docs/matrix.md",
};

/** Returns the limitations of a named source of Mesos, such as `apache`. */
export function rulesOfImage(name: string): readonly RuleInfo[] {
  return name === "apache" ? apacheRules : name === "clusterd" ? clusterdRules : [];
}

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
