import { advise } from "../../core/base/advice";
import { withLocatedFiles } from "../../core/config/files/files-beside";
import { reviewCluster } from "../../core/config/compatibility/review";
import type { ClusterSpec, RuleNote } from "../../core/model/spec/spec";
import { changesBetween, emptyPlan } from "../../core/update/changes/changes";
import { withImpact } from "../../core/update/losses/impacts";
import { withUnknownPlaces, withUnseenLosses } from "../../core/update/losses/unseen";
import { changedKeysOf } from "../../core/update/rows/values";
import { renameEdit, renamingInStack } from "../../core/update/changes/cluster-removal";
import { same } from "../../core/base/same";
import type { Change } from "../../core/model/changes";
import { hostsOf } from "../../core/placement/placed-nodes";
import type { PlanInputs, RemoteHost } from "../../core/model/inputs";
import type { ClusterPlan } from "../../core/model/plan";
import { planCluster } from "../../core/plan/cluster";
import { editedPlan } from "../../core/update/edited-plan";
import { unresolvedInputs } from "../../core/plan/sample-inputs";
import { withEarlierUploads } from "../../core/update/existing/stored-contents";
import { withRuleDangers } from "../../core/update/changes/dangers";
import { overlaps } from "../../core/model/subnet-choice";
import type { ClusterComparison } from "./against-deployed";
import type { FileChange } from "./file-changes";
import { usesOfCluster } from "./named-files";
import type { Review } from "../../core/model/spec/rule";

/**
 * Compares two configs without querying Docker, a registry or Pulumi. The result includes a note that says what
 * could not be checked.
 * @param before the earlier config, or undefined if there was none
 * @param files the files whose contents differ between the two
 * @param isStack whether `pulumi up` applies the config, rather than `mesos-matrix up`
 */
export function againstSpec(
  before: ClusterSpec | undefined,
  after: ClusterSpec,
  files: readonly FileChange[] = [],
  { isStack = false }: { readonly isStack?: boolean } = {},
): Omit<ClusterComparison, "against" | "doubts"> {
  const was = subnetOf(before);
  const is = subnetOf(after);
  const moves = was !== undefined && is !== undefined && !overlaps(was, is);
  const earlier =
    before && before.target.kind !== "local" ? planCluster(before, unresolvedInputs(before)) : undefined;
  const inputs = withTtl(unresolvedInputs(after, before, earlier), after);
  // A running cluster keeps its addresses, unless it has to be recreated in another subnet.
  const network = moves || before?.target.kind !== after.target.kind ? {} : { subnet: inputs.subnet };
  const deployed =
    before &&
    planCluster(
      { ...before, name: after.name },
      {
        ...unresolvedInputs(before),
        ownership: withTtl(inputs, before).ownership,
        images: earlierImages(before, after, files),
        ...network,
      },
    );
  const plan = planCluster(after, inputs);
  const old = deployed === undefined ? emptyPlan(plan) : withEarlierFiles(deployed, files);
  const subnetRemarks =
    before === undefined || is === undefined || is === was
      ? []
      : [
          `\`up\` refuses a running cluster whose addresses are outside target.subnet ${is}: run \`${advise("down", { name: before.name, kind: isStack ? "program" : "lasting" })}\` first`,
        ];
  const next = editedPlan(old, after, inputs);
  const hosts = [
    (before && unresolvedInputs(before).remote?.hosts) ?? [],
    inputs.remote?.hosts ?? [],
  ] as const;
  const isRenamed = before !== undefined && before.name !== after.name;
  // A cluster with a new name is a new cluster, whatever else changes.
  const { changes, steps } = isRenamed ? changesBetween(emptyPlan(plan), plan) : changesBetween(old, next);
  const review = reviewChange(before, after);
  const renamed =
    isRenamed && !isStack
      ? [
          `the cluster was named ${before.name}: what is deployed under that name stays, and ${after.name} is another cluster`,
        ]
      : [];
  const cautions = [...renamed, ...subnetRemarks];
  return {
    changes: isRenamed
      ? [renaming(before, after.name, isStack)]
      : [
          ...sshRuleChange(before, after),
          ...spreadChange(before, after),
          ...withUnknownPlaces(
            withUnseenLosses(withFileChanges(withRuleDangers(changes, review), files), old, next),
            old,
            hosts,
          ),
        ],
    steps,
    review,
    pulumi: undefined,
    cautions,
    remarks: [
      ...cautions,
      ...(old.apps.length === 0 ? [] : [editsInMarathon(isStack)]),
      ...(earlier === undefined || same(rolesOf(before), rolesOf(after)) ? [] : [unknownPlaces]),
      ...(replacesHost(...hosts) ? [unknownMachines] : []),
      "this compares two configs only: moved tags, secrets in variables and the deployed cluster are not checked",
    ],
  };
}

/** The time of the update is not known, so the lifetime has no expiry. */
function withTtl(inputs: PlanInputs, { ttl }: ClusterSpec): PlanInputs {
  return { ...inputs, ownership: { ...inputs.ownership, lifetime: ttl === undefined ? undefined : { ttl } } };
}

function editsInMarathon(isStack: boolean): string {
  const apps = isStack ? "the apps that you edit" : "the file's apps";
  return `the update also undoes any changes that were made in Marathon to ${apps}, such as their scaling`;
}

const unknownPlaces =
  "this assumes that the nodes are where the earlier file would create them; if its hosts have changed before, only a preview of the deployed cluster knows which nodes move";

const unknownMachines = "if a host has only got a new address, it keeps its nodes and their data";

function replacesHost(before: readonly RemoteHost[], after: readonly RemoteHost[]): boolean {
  const lacksOneOf = (some: readonly RemoteHost[], others: readonly RemoteHost[]): boolean =>
    others.some(({ ip }) => some.every((host) => host.ip !== ip));
  return lacksOneOf(before, after) && lacksOneOf(after, before);
}

function rolesOf(spec: ClusterSpec | undefined): object {
  const hosts = spec === undefined ? [] : hostsOf(spec.target);
  return Object.fromEntries(
    hosts.map(({ login, privateAddress, roles }) => [privateAddress ?? login.address, roles]),
  );
}

/** This preview sees no host, so it mentions a need for cgroup v1 only if the change introduces it. */
function reviewChange(before: ClusterSpec | undefined, after: ClusterSpec): Review {
  const review = reviewCluster(after);
  const isAboutHost = ({ rule }: RuleNote): boolean => rule === "docker-needs-cgroup-v1";
  if (before === undefined || !reviewCluster(before).warnings.some(isAboutHost)) return review;
  return { ...review, warnings: review.warnings.filter((note) => !isAboutHost(note)) };
}

/** Google's firewall is in no cluster's plan. A preview of the stack learns of this change from Pulumi. */
function sshRuleChange(before: ClusterSpec | undefined, { target }: ClusterSpec): Change[] {
  if (before?.target.kind !== "gcp" || target.kind !== "gcp" || same(before.target.sshFrom, target.sshFrom))
    return [];
  const reasons = [
    {
      what: "other addresses may log in",
      key: "target.sshFrom",
      edit: { settings: changedKeysOf("target.sshFrom", before.target.sshFrom, target.sshFrom) },
    },
  ];
  return [withImpact({ subject: "Google's firewall", reasons, touched: [], consequences: [], dangers: [] })];
}

/** Only the deployed cluster shows whether one host has a majority. */
function spreadChange(before: ClusterSpec | undefined, after: ClusterSpec): Change[] {
  const spreads = ({ target }: ClusterSpec): boolean => target.kind !== "local" && target.spread === true;
  if (before === undefined || spreads(before) || !spreads(after)) return [];
  const reasons = [
    {
      what: "masters and ZooKeeper servers may move",
      key: "target.spread",
      edit: {
        action: "Spread the masters and ZooKeeper over the hosts",
        settings: changedKeysOf("target.spread", false, true),
      },
    },
  ];
  const why = "only a preview of the deployed cluster knows whether any node moves";
  return [
    withImpact(
      { subject: "placement", reasons, touched: [], consequences: [], dangers: [] },
      { losses: [{ what: "anything", certainty: "possible", why }], kept: [] },
    ),
  ];
}

function renaming(before: ClusterSpec, name: string, isStack: boolean): Change {
  if (isStack) return renamingInStack(planCluster(before, unresolvedInputs(before)), name);
  const reasons = [{ what: `${before.name} -> ${name}`, key: "name", edit: renameEdit(before.name, name) }];
  const consequences = [
    { about: "endpoints", text: "a second cluster is created, with its own addresses" } as const,
  ];
  return withImpact({ subject: "name", reasons, touched: [], consequences, dangers: [] });
}

/**
 * Names the earlier images so that they equal the later ones exactly if their contents do. An image that is built from
 * files does not depend on where those files are.
 */
function earlierImages(
  before: ClusterSpec,
  after: ClusterSpec,
  files: readonly FileChange[],
): PlanInputs["images"] {
  const images = { ...unresolvedInputs(before).images };
  const later = new Map(usesOfCluster(after).map(({ id, source }) => [id, source]));
  for (const { id, owner, kind, source } of usesOfCluster(before)) {
    const now = later.get(id);
    if (kind !== "image" || /\.twin\.|\.recipe$| /.test(id)) continue;
    if (now === undefined || !("path" in now) || !("path" in source)) continue;
    const hasChanged = files.some((file) => file.kind === "image" && file.owner === owner);
    const name = hasChanged ? `${source.path} (earlier contents)` : now.path;
    const image = unresolvedInputs(withLocatedFiles(before, () => name)).images[owner];
    if (image !== undefined) images[owner] = image;
  }
  return images;
}

/** Renames the uploads whose contents changed, because a plan has only their names. */
function withEarlierFiles(plan: ClusterPlan, files: readonly FileChange[]): ClusterPlan {
  const hasChanged = (name: string): boolean => files.some(({ id }) => id === name);
  return { ...plan, containers: plan.containers.map((one) => withEarlierUploads(one, hasChanged)) };
}

/** Names the changed files among the reasons. A change inside a mount touches no container, so it may be a new entry. */
function withFileChanges(changes: readonly Change[], files: readonly FileChange[]): Change[] {
  const owners = new Set(files.map(({ owner }) => owner));
  for (const { subject } of changes) owners.delete(subject);
  const untouched = [...owners].map((subject) =>
    withImpact({ subject, reasons: [], touched: [], consequences: [], dangers: [] }),
  );
  return [...changes, ...untouched].map((change) => {
    const own = files.filter(({ owner }) => owner === change.subject);
    const distinct = new Map(own.map(({ what, key }) => [`${key} ${what}`, { what, key }]));
    const reasons = [...change.reasons, ...distinct.values()];
    const mounts = own.filter(({ kind }) => kind === "mount");
    if (change.touched.length > 0 || mounts.length === 0) return { ...change, reasons };
    const text = mounts.every(({ isInPlace }) => isInPlace)
      ? "the containers stay, and their mounts show the new files"
      : "the containers stay, and keep the old contents until they restart, because git replaces what they mount; mount its parent folder to avoid that";
    return {
      ...change,
      reasons,
      consequences: [...change.consequences, { about: "data", text, brief: `${text}.` }],
    };
  });
}

function subnetOf(spec: ClusterSpec | undefined): string | undefined {
  return spec?.target.kind === "local" ? spec.target.subnet : undefined;
}
