import type { ClusterPlan, Role } from "../../../model/plan";
import { withDependencies } from "../../../model/user-dependencies";
import type { Owner } from "../owners";
import type { Consequence, Effect } from "../../../model/changes";
import { list, plural } from "../../../base/text";
import { sectionOf } from "../../../model/logical-names";

const downtimeConsequences: Readonly<Partial<Record<Role, readonly Consequence[]>>> = {
  "leader-proxy": [
    {
      about: "endpoints",
      text: "connections to leader.mesos end, and fail until it is back",
      brief: "Connections to the leader's address end.",
    },
  ],
  marathon: [
    {
      about: "endpoints",
      text: "Marathon's API does not answer until a new one leads",
      brief: "Marathon restarts.",
    },
  ],
  "mesos-dns": [
    { about: "endpoints", text: "names are not resolved until it is back", brief: "Mesos-DNS restarts." },
  ],
  resolver: [{ about: "endpoints", text: "tasks resolve no names until it is back" }],
  "load-balancer": [
    {
      about: "endpoints",
      text: "applications cannot be reached through it until it is back",
      brief: "The load balancer restarts.",
    },
  ],
};

/** Describes how changes to a service affect applications and their DNS names. */
export function effectOnService({ role, before, replaced, deleted, after, moves }: Owner): Effect {
  if (before.length === 0) return { consequences: [], dangers: [] };
  if (after.length === 0) {
    return {
      consequences: [
        {
          about: "endpoints",
          text: `${list(deleted)} ${plural(deleted.length, "is", "are")} removed permanently`,
        },
      ],
      dangers: [],
    };
  }
  return {
    consequences: replaced.length + moves.length > 0 ? (downtimeConsequences[role] ?? []) : [],
    dangers: [],
  };
}

/** Names the migrations and other one-off containers that run again, because they or their dependencies are new. */
export function rerunJobs(
  { name, created, replaced }: Owner,
  before: ClusterPlan,
  { readiness: { nodes } }: ClusterPlan,
): Consequence[] {
  if (created.length + replaced.length === 0) return [];
  return nodes
    .filter(({ key, user }) => user?.finishes === true && before.containers.some((old) => old.key === key))
    .filter(({ key }) => [...withDependencies(key, nodes)].map(sectionOf).includes(name))
    .map(({ key }) => ({ about: "data", text: `${key} runs again`, brief: `The job ${key} runs again.` }));
}
