import { noteVariable } from "../engine/orphans";
import { sshHostType } from "../ssh/stored-login";
import { identityIn, idVariable, isUnique, type OwnIds } from "../model/identity";
import type { Identity } from "../model/inputs";
import { LABEL } from "../model/labels";
import { ownerOf } from "../model/logical-names";
import type { StateResource } from "../pulumi/state";

/** How a stack knows its cluster. */
export interface StoredIdentity {
  /** Undefined if the stack has nothing of the cluster. */
  readonly identity: Identity | undefined;
  readonly ownIds: OwnIds;
}

/**
 * Reads a cluster's identity from a stack's resources, which have it even if no update has finished.
 * @param planned the labels of the stored plan, which outlives resources that a refresh has dropped
 * @param isIncomplete whether the state is known to lack some of the cluster's containers
 */
export function storedIdentity(
  resources: readonly StateResource[],
  cluster: string,
  planned?: Readonly<Record<string, string>>,
  isIncomplete = false,
): StoredIdentity {
  const objects = resources.filter((one) => labelsOf(one)[LABEL.cluster] === cluster);
  const own = resources.filter(({ urn }) => [cluster, `${cluster}-hosts`].includes(ownerOf(urn) ?? ""));
  const stored = (property: string, key: string): string[] =>
    own.flatMap(({ outputs }) => (outputs?.[property] as Record<string, string> | undefined)?.[key] ?? []);
  const early = [...stored("environment", idVariable), ...stored("labels", "mesos-matrix-id")];
  const all: Readonly<Record<string, string>>[] = [
    ...(planned === undefined ? [] : [planned]),
    ...objects.map(labelsOf),
    ...early.map((id) => ({ [LABEL.id]: id })),
  ];
  const identities = [...new Set(all.map(identityIn))];
  // A volume proves nothing, because Docker hands an existing one to any stack that asks for its name.
  const dockerIds = objects
    .filter(({ type }) => !type.endsWith(":Volume"))
    .map(({ outputs }) => String(outputs?.id));
  // An earlier release may have got no further than the hosts' firewall rules, whose name must not change.
  const labels = all[0] ?? (own.some(({ type }) => type === sshHostType) ? {} : undefined);
  // The `up` of an earlier release copied the run label of any lasting cluster that had its name.
  const mayBeCopied =
    labels?.[LABEL.cell] === cluster && (labels[LABEL.id] ?? labels[LABEL.owner]) === undefined;
  return {
    identity: labels && { id: labels[LABEL.id], creator: labels[LABEL.creator] },
    ownIds:
      identities.every(isUnique) && (isIncomplete || !mayBeCopied)
        ? { identities }
        : { identities, dockerIds: [...dockerIds, ...stored("environment", noteVariable)] },
  };
}

/** The name of the cluster in a stack that has only one. */
export function clusterIn(resources: readonly StateResource[]): string | undefined {
  return resources.map((one) => labelsOf(one)[LABEL.cluster]).find(Boolean);
}

function labelsOf({ type, inputs, outputs }: StateResource): Record<string, string> {
  const labels = inputs?.labels ?? outputs?.labels;
  if (!type.startsWith("docker:") || !Array.isArray(labels)) return {};
  return Object.fromEntries(
    (labels as { label: string; value: string }[]).map(({ label, value }) => [label, value]),
  );
}
