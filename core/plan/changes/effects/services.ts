import { sectionOf } from "../../containers/user-containers";
import type { ClusterPlan, Role } from "../../types";
import { withDependencies } from "../../user-dependencies";
import type { Owner } from "../owners";
import type { Consequence, Effect } from "../types";
import { list } from "../wording";

const downtimeConsequences: Readonly<Partial<Record<Role, readonly Consequence[]>>> = {
  "docker-proxy": [{ about: "tasks", text: "Docker tasks that run lose their agents and fail" }],
  "leader-proxy": [
    { about: "endpoints", text: "connections to leader.mesos end, and fail until it is back" },
  ],
  marathon: [
    {
      about: "tasks",
      text: "applications keep running; the new Marathon takes its state from ZooKeeper and registers under the same framework id",
    },
    { about: "endpoints", text: "Marathon's API does not answer until a new one leads" },
  ],
  "mesos-dns": [{ about: "endpoints", text: "names are not resolved until it is back" }],
  resolver: [{ about: "endpoints", text: "tasks resolve no names until it is back" }],
  "load-balancer": [
    { about: "endpoints", text: "applications cannot be reached through it until it is back" },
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
          text: `${list(deleted)} ${deleted.length === 1 ? "is" : "are"} removed permanently`,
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

/** Describes what a change does to one of the user's containers and its data. */
export function effectOnUserContainer(owner: Owner): Effect {
  const [[old], [now]] = [owner.before, owner.after];
  const [move] = owner.moves;
  if (move !== undefined)
    return {
      consequences: [{ about: "data", text: `${move.key} starts without its volumes and other files` }],
      dangers: ["container-data-loss"],
    };
  if (old === undefined || now === undefined || owner.replaced.length === 0) return effectOnService(owner);
  const keeps = now.mounts.some(({ volume }) => old.mounts.some((mount) => mount.volume === volume));
  const text =
    keeps && owner.emptied.length === 0
      ? `${now.key} restarts with what is in its volumes, and loses its other files`
      : `${now.key} restarts, and loses the files that it wrote`;
  return { consequences: [{ about: "data", text }], dangers: [] };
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
    .map(({ key }) => ({ about: "data", text: `${key} runs again` }));
}
