import { marathonFailover } from "../../mesos/services/marathon-exit-codes";
import { agentsGoFirst } from "../../mesos/upgrades";
import { SecretFilter } from "../../redaction/filter";
import { learnPlan, learnVariables } from "../../redaction/in-cluster";
import type { ClusterPlan, PortPlan, ReadinessNode, Role } from "../../model/plan";
import { marathonEnd } from "./marathon-end";
import { zookeeperPathIn } from "../../model/node-settings";
import { impactsOf, lossesOfRemoval, reconciled, withImpact } from "../losses/impacts";
import type { Impact } from "../../model/losses";
import { effectOnAgents } from "./effects/agents";
import { appChanges } from "./apps";
import { effectOnMasters } from "./effects/masters";
import { moveReasons } from "./effects/moves";
import { changedKeysOf } from "../rows/values";
import { withShiftedGroups } from "./shifted-groups";
import { operationsBetween, renewedHosts } from "./operations";
import { effectOnService, rerunJobs } from "./effects/services";
import { ownersOf, type Owner } from "./owners";
import { clusterEdits, type Edits, editsBetween, noSettings } from "./edits";
import { indirectKeys, isUnder, layoutKeys, sharedKeys, withCauses } from "./causes";
import { indirectReason, directReasons } from "./reasons";
import { hasFixedPorts } from "../../placement/fixed-ports";
import { same } from "../../base/same";
import { stepsOf } from "./steps";
import type {
  Change,
  Consequence,
  Described,
  Effect,
  PlanChanges,
  Reason,
  ResourceOperation,
} from "../../model/changes";
import type { Lifetime } from "../../model/inputs";
import { LABEL } from "../../model/labels";
import { hostChanges, vacatedHosts } from "./hosts";
import { appIds } from "../../model/spec/app-definition";
import { count, list } from "../../base/text";
import { effectOnZookeeper } from "./effects/zookeeper";

/**
 * Describes the effects of moving a cluster from one plan to another. Equal plans give no changes.
 * @param lost the keys of the nodes whose data is gone already
 */
export function changesBetween(
  before: ClusterPlan,
  after: ClusterPlan,
  lost: readonly string[] = [],
): PlanChanges {
  const operations = operationsBetween(before, after);
  const owners = ownersOf(before, after, operations, lost);
  const renewed = renewedHosts(before, after);
  const filter = new SecretFilter();
  for (const plan of [before, after]) learnPlan(plan, filter);
  for (const { env } of [...before.containers, ...after.containers]) learnVariables(env, filter);
  const endsMarathon = marathonEnd(before, after) !== undefined;
  const impacts = impactsOf({ before, after, operations, lost }, owners);
  const edits = editsBetween(before.settings, after.settings, filter);
  const ofCluster = [...clusterEdits(edits), ...optionEdits(before, after)];
  const reasons = owners.map(reasonsByOwner(owners, renewed, edits, ofCluster));
  const ofNodes = owners.flatMap((owner, i) => {
    const sideEffects = [...onMarathon(owner, owners), ...rerunJobs(owner, before, after)];
    return changeOf(owner, operations, reasons[i] ?? [], sideEffects);
  });
  const inTurn = owners.flatMap(({ takesTurns, replaced }) => (takesTurns ? replaced : []));
  const described = [
    ...withShiftedGroups(ofNodes, owners, edits),
    ...(owners.some(({ keptRunning }) => keptRunning.length > 0)
      ? []
      : readinessChange(operations, ofCluster)),
    ...appChanges(before, after, operations, edits),
    ...lifetimeChange(before, after),
  ];
  const unexplained = [
    ...networkChange(before, after, operations).map((change) => withImpact(change)),
    ...hostChanges(before, after),
    ...[...described, ...indirectChanges(described, impacts)].map((change) =>
      withImpact(change, impacts.get(change.subject)),
    ),
  ];
  const changes = withCauses(unexplained, [...reasons.flat(), ...ofCluster]);
  return {
    changes: needsNewCluster(before, after)
      ? changes.map((one) => asNewCluster(one, before))
      : reconciled(before.containers.length === 0 ? asCreation(changes, after) : changes),
    steps: [
      ...(endsMarathon ? [endOfMarathon] : []),
      ...stepsOf(
        after,
        operations,
        inPlaceOrder(owners),
        owners.flatMap(({ role, succession, moves }) =>
          role === "zookeeper" && succession.kind === "rolling" ? moves.map(({ key }) => key) : [],
        ),
        inTurn,
      ),
    ],
    operations,
    vacatedHosts: vacatedHosts(before, after),
    ...(inTurn.length > 0 && { mastersInTurn: inTurn.map((name) => name.replace(/@.*/, "")) }),
    ...(endsMarathon && { endsMarathon }),
  };
}

const endOfMarathon = "stop Marathon, erase its state, and end its framework with its tasks";

function inPlaceOrder(owners: readonly Owner[]): string[] {
  const keysOf = (wanted: Role): string[] =>
    owners.flatMap(({ role, keptRunning }) => (role === wanted ? keptRunning : []));
  const { before, after } = owners.find(({ role }) => role === "master")?.versions ?? {};
  return (
    agentsGoFirst(before, after) ? (["agent", "master"] as const) : (["master", "agent"] as const)
  ).flatMap(keysOf);
}

/** Returns an empty plan, which serves as the baseline when a cluster is first created. */
export function emptyPlan(plan: ClusterPlan): ClusterPlan {
  return {
    ...plan,
    settings: noSettings,
    network: undefined,
    volumes: [],
    containers: [],
    readiness: { ...plan.readiness, nodes: [] },
    apps: [],
  };
}

const effects: Readonly<Record<Role, (owner: Owner) => Effect>> = {
  zookeeper: effectOnZookeeper,
  master: effectOnMasters,
  agent: effectOnAgents,
  "docker-proxy": effectOnService,
  "leader-proxy": effectOnService,
  marathon: effectOnService,
  "mesos-dns": effectOnService,
  resolver: effectOnService,
  "load-balancer": effectOnService,
  user: effectOnService,
};

/** Returns a function that lists why a section changes, if it does. */
function reasonsByOwner(
  owners: readonly Owner[],
  renewed: ReadonlySet<string>,
  edits: Edits,
  ofCluster: readonly Reason[],
): (owner: Owner) => Reason[] {
  const machines: Reason = {
    what: `other machines in place of ${list([...renewed])}`,
    key: "target",
    edit: { action: "Replace the machines", settings: [{ key: "target", how: "changed" }] },
  };
  const ofServers = owners.flatMap((owner) =>
    owner.role === "zookeeper" ? directReasons(owner, edits) : [],
  );
  const common = [...ofCluster, ...ofServers.map((one) => ({ ...one, what: `ZooKeeper ${one.what}` }))];
  return (owner) => {
    const stays = owner.before.length > 0 && owner.after.length > 0;
    const reasons = [
      ...(owner.after.some(({ host }) => renewed.has(host)) ? [machines] : []),
      ...moveReasons(owner, owners),
      ...directReasons(owner, edits),
      ...common.filter((one) => stays && sharedKeys[owner.role]?.some((key) => isUnder(one, key))),
    ];
    // An edit of `count` does not explain why the other agents change.
    const isExplained =
      reasons.some(({ edit }) => edit?.nodes === undefined) ||
      (reasons.length > 0 && owner.replaced.length + owner.keptRunning.length === 0);
    return isExplained ? reasons : [...reasons, indirectReason(owner, edits)];
  };
}

/** Lists the changes of the options that are not among a cluster's settings. */
function optionEdits(before: ClusterPlan, after: ClusterPlan): Reason[] {
  const options = [
    ["mesos-matrix:run", "Relabel the cluster", before.labels[LABEL.run], after.labels[LABEL.run]],
    ["--fixed-ports", "Publish other ports", hasFixedPorts(before), hasFixedPorts(after)],
  ] as const;
  return options
    .filter(([, , from, to]) => from !== to)
    .map(([key, action, from, to]) => ({
      what: action,
      key,
      edit: { action, settings: changedKeysOf(key, from, to) },
    }));
}

function changeOf(
  owner: Owner,
  operations: readonly ResourceOperation[],
  reasons: readonly Reason[],
  sideEffects: readonly Consequence[],
): Described[] {
  const keys = new Set([...owner.after, ...owner.before].map(({ key }) => key));
  const touched = operations.filter(({ kind, key }) => kind === "container" && keys.has(key));
  if (touched.length === 0 && owner.keptRunning.length === 0) return [];
  const { consequences, dangers } = effects[owner.role](owner);
  return [
    {
      subject: owner.name,
      reasons,
      touched,
      consequences: [...consequences, ...newPorts(owner), ...sideEffects],
      dangers,
    },
  ];
}

/** Names the recreated containers that get other ports on this machine. */
function newPorts({ before, after }: Owner): Consequence[] {
  const moves = (key: string, old: PortPlan): boolean =>
    old.on === undefined &&
    after.some(
      (now) => now.key === key && now.publish.some((one) => one.port === old.port && one.at !== old.at),
    );
  const keys = before
    .filter(({ key, publish }) => publish.some((old) => moves(key, old)))
    .map(({ key }) => key);
  const text = `new ports at 127.0.0.1 for ${list(keys)}; addresses stay`;
  return keys.length === 0 ? [] : [{ about: "endpoints", text }];
}

/** Returns a warning that Marathon will restart, if a change to the masters can trigger a leader election. */
function onMarathon(
  { role, keptRunning, replaced, deleted }: Owner,
  owners: readonly Owner[],
): Consequence[] {
  const marathon = owners.find((owner) => owner.role === "marathon");
  const stays = marathon !== undefined && marathon.before.length > 0 && marathon.after.length > 0;
  const isElection = role === "master" && keptRunning.length + replaced.length + deleted.length > 0;
  return stays && isElection ? [{ about: "frameworks", text: marathonFailover }] : [];
}

/** Gives a change to each part that loses something although none of its containers changes, so that no loss is dropped. */
function indirectChanges(described: readonly Described[], impacts: ReadonlyMap<string, Impact>): Described[] {
  const subjects = new Set(described.map(({ subject }) => subject));
  return [...impacts]
    .filter(([subject, { losses }]) => losses.length > 0 && !subjects.has(subject))
    .map(([subject]) => ({
      subject,
      reasons: [
        {
          what: "it is affected by the rest of the update",
          key: subject,
          edit: { follows: [subject, ...layoutKeys] },
        },
      ],
      touched: [],
      consequences: [],
      dangers: [],
    }));
}

/** Everything in a cluster that does not exist yet is one edit. */
function asCreation(changes: readonly Change[], { readiness: { nodes }, apps }: ClusterPlan): Change[] {
  const having = (wanted: Role): ReadinessNode[] => nodes.filter(({ role }) => role === wanted);
  const version = having("master")[0]?.version ?? "";
  const parts = [count(having("master").length, "master"), count(having("agent").length, "agent")];
  if (apps.length > 0) parts.push(count(apps.flatMap(({ definition }) => appIds(definition)).length, "app"));
  const edit = { action: `Create a cluster of Mesos ${version} with ${list(parts)}` };
  return changes.map((change) => ({
    ...change,
    reasons: change.reasons.map((reason) => ({ ...reason, edit })),
  }));
}

/** Only a comparison of two files gets here, because `planChange` refuses another ZooKeeper path. */
function needsNewCluster(before: ClusterPlan, after: ClusterPlan): boolean {
  const hasMasters = ({ containers }: ClusterPlan): boolean =>
    containers.some(({ role }) => role === "master");
  return hasMasters(before) && hasMasters(after) && zookeeperPathIn(before) !== zookeeperPathIn(after);
}

function asNewCluster(change: Change, before: ClusterPlan): Change {
  const losses =
    change.subject === "masters" ? lossesOfRemoval(before, "the cluster must be created again") : [];
  return withImpact(change, { losses, kept: [] });
}

function networkChange(
  before: ClusterPlan,
  after: ClusterPlan,
  operations: readonly ResourceOperation[],
): Described[] {
  const network = operations.find(({ kind, key }) => kind === "network" && key === "network");
  if (network === undefined) return [];
  const was = before.network?.subnet ?? "none";
  const is = after.network?.subnet ?? "none";
  const edit =
    network.operation === "replace"
      ? { action: "Change the subnet", settings: changedKeysOf("target.subnet", was, is) }
      : { follows: ["target"] };
  const reasons: Reason[] = [
    ...(was === is ? [] : [{ what: `subnet ${was} -> ${is}`, key: "target.subnet", edit }]),
    ...(same(before.labels, after.labels)
      ? []
      : [
          {
            what: "labels of everything in the cluster",
            key: "mesos-matrix:run, ttl",
            edit: { follows: ["mesos-matrix:run"] },
          },
        ]),
  ];
  const consequences: Consequence[] =
    network.operation === "create"
      ? []
      : [{ about: "endpoints", text: "the network and every container on it are recreated" }];
  return [{ subject: "network", reasons, touched: [], consequences, dangers: [] }];
}

/** Describes another lifetime, which only the stored plan has. */
function lifetimeChange(before: ClusterPlan, after: ClusterPlan): Described[] {
  const lifetimeOf = ({ labels, lifetime }: ClusterPlan): Lifetime => {
    const expires = labels[LABEL.expires];
    return lifetime ?? (expires === undefined ? {} : { expires });
  };
  const was = lifetimeOf(before);
  const is = lifetimeOf(after);
  // With other labels, everything is replaced anyway.
  if (before.containers.length === 0 || same(was, is) || !same(before.labels, after.labels)) return [];
  const [from, to] = [was, is].map(({ ttl }) => (ttl === undefined ? undefined : durationText(ttl)));
  const expiry =
    is.ttl === undefined
      ? "Change the cluster's expiry"
      : `Let the cluster expire ${to ?? ""} after this update`;
  const action = (is.ttl ?? is.expires) === undefined ? "Keep the cluster until it is removed" : expiry;
  // An earlier release has not stored the ttl from which the expiry came.
  const isKnown = from !== to && (from !== undefined || was.expires === undefined);
  const edit = { action, settings: isKnown ? changedKeysOf("ttl", from, to) : [] };
  const reasons = [
    {
      what: `lifetime ${from ?? was.expires ?? "unlimited"} -> ${to ?? is.expires ?? "unlimited"}`,
      key: "ttl",
      edit,
    },
  ];
  return [{ subject: "lifetime", reasons, touched: [], consequences: [], dangers: [] }];
}

function durationText(seconds: number): string {
  const parts = { h: Math.floor(seconds / 3600), m: Math.floor(seconds / 60) % 60, s: seconds % 60 };
  return Object.entries(parts)
    .map(([unit, amount]) => (amount === 0 ? "" : `${amount}${unit}`))
    .join("");
}

/**
 * Describes a change to the readiness check alone, such as its timeout or the expected version. Such a change affects
 * no running container.
 */
function readinessChange(
  operations: readonly ResourceOperation[],
  ofCluster: readonly Reason[],
): Described[] {
  if (!operations.some(({ kind, operation }) => kind === "readiness" && operation === "update")) return [];
  const edited = ofCluster.filter(({ key }) => key === "readyTimeout" || key === "readyTask");
  const indirect = {
    what: "what is checked before the cluster counts as ready",
    key: "readiness",
    edit: { follows: [...indirectKeys, "masters", "agents"] },
  };
  const reasons = edited.length > 0 ? edited : [indirect];
  return [{ subject: "readiness", reasons, touched: [], consequences: [], dangers: [] }];
}
