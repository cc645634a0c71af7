// Gives a cluster's nodes the names of the services that they replace, and tells the user what follows from that.
import { nonEmpty, stringsOf } from "../../base/json";
import { zookeeperPathOf } from "../../model/spec/zookeeper-path";
import type { ClusterSpec, ComposeReview, NodeNames } from "../../model/spec/spec";
import { addressAdvice } from "./address-advice";
import { droppedEntries, withKeys } from "./overrides";
import type { ComposeProject } from "./request";
import { isZookeeper, mesosPath } from "./roles";
import { entryKey, missingRoles, rolesOf, type ServiceSelection } from "./selection";
import { wordsIn } from "./service-facts";
import type { ConvertedService } from "./services";
import { fixedVersionWarnings } from "./version-variables";
import { sum } from "../../base/collections";
import { flowEntries } from "../../base/yaml-text";
import { usableName } from "../../validation/container-names";

/** On a host, the clusters share an address and differ in their ports, so `master:5050` could be another cell's. */
export function withNodeNames(spec: ClusterSpec, { all, isListOnly }: ServiceSelection): ClusterSpec {
  if (spec.target.kind !== "local") return spec;
  const { containers = [] } = spec;
  const taken = containers.flatMap(({ name, aliases = [] }) => [name, ...aliases]);
  const settings = stringsOf(containers.map((one) => [one.env, one.privateEnv, one.entrypoint, one.command]));
  const isUsed = (name: string): boolean =>
    settings.some((text) => text === name || (wordsIn(text).includes(name) && text.includes(`${name}:`)));
  // A file that already works without these names keeps exactly the cluster that it had.
  const isGiven = (name: string): boolean => !taken.includes(name) && (!isListOnly || isUsed(name));
  const nodeNames = all.flatMap(({ role, names, replicas }): NodeNames[] =>
    role === undefined ? [] : [{ role, replicas, names: names.filter(isGiven), isImplied: isListOnly }],
  );
  return nodeNames.some(({ names }) => names.length > 0) ? { ...spec, nodeNames } : spec;
}

export function composeReview(
  spec: ClusterSpec,
  {
    selection,
    project,
    services,
  }: {
    selection: ServiceSelection;
    project: ComposeProject;
    services: ReadonlyMap<string, ConvertedService>;
  },
): ComposeReview {
  const { all, inline } = selection;
  const texts = [...project.texts.values(), JSON.stringify(inline)];
  // A variable's value or default may also occur in the files. Copying it would disclose or freeze it.
  const isWritten = (part: string): boolean =>
    texts.some((text) => text.includes(part)) &&
    !Object.values(project.values).includes(part) &&
    !texts.some((text) => text.includes(`:-${part}}`));
  const parts = all.flatMap((own) => {
    const name = usableName(own.service);
    const service = services.get(name);
    const container = spec.containers?.find((one) => one.name === name);
    if (service === undefined || container === undefined) return [];
    const mounted = (container.mounts ?? [])
      .filter(({ isSecret }) => isSecret !== true)
      .flatMap(({ source, target }) =>
        project.configsIn(source).map(([path, text]) => [target + path, text] as const),
      );
    const { warnings, keys } = addressAdvice(
      container,
      Object.fromEntries(mounted),
      { own, all, spec },
      isWritten,
    );
    const key = entryKey(own.service, selection);
    const notes = droppedEntries(service.container, inline[key]).map(({ key: what, entries }) => {
      const shown = entries.map((entry) => (isWritten(entry) || services.has(entry) ? entry : "[secret]"));
      return `${key}: ${what} replaces that of the Compose file, and so drops ${shown.join(", ")}`;
    });
    const fixes = Object.keys(keys).length === 0 ? [] : [[key, withKeys(inline[key], keys)] as const];
    return { warnings, notes, fixes };
  });
  const missing = missingRoles(selection);
  const ownMesos =
    missing === undefined
      ? []
      : [`the Dockerfiles show a second Mesos; to replace it, write ${flowEntries(missing)} beside file`];
  return nonEmpty({
    replaced: selection.replaced.length === 0 ? undefined : `our nodes replace ${flowEntries(rolesOf(all))}`,
    recognised: selection.recognised,
    notes: [
      ...roleNotes(spec, selection),
      ...pathNotes(spec, selection, isWritten),
      ...hostNetworkNotes(selection),
      ...parts.flatMap(({ notes }) => notes),
    ],
    warnings: [
      ...ownMesos,
      ...fixedVersionWarnings(project, selection),
      ...parts.flatMap(({ warnings }) => warnings),
    ],
    fixes: Object.fromEntries(parts.flatMap(({ fixes }) => fixes)),
  });
}

/** The path is not taken from the file unasked, because an existing cluster cannot change it. */
function pathNotes(
  spec: ClusterSpec,
  { all }: ServiceSelection,
  isWritten: (part: string) => boolean,
): string[] {
  const theirs = mesosPath(all);
  const ours = zookeeperPathOf(spec);
  if (theirs === undefined || theirs === ours) return [];
  const shown = isWritten(theirs) ? theirs : "PATH";
  return [
    `the file's Mesos has another ZooKeeper path than ${ours}; if an image or the test needs it, write zookeeper: { path: ${shown} } under cluster`,
  ];
}

function hostNetworkNotes({ all, chosen }: ServiceSelection): string[] {
  const moved = all
    .filter((one) => one.usesHostNetwork && chosen.includes(one.service))
    .map(({ service }) => service);
  if (moved.length === 0) return [];
  return [
    `off the host's network: ${moved.join(", ")}; add the ports that the test needs, and override any default address of localhost`,
  ];
}

function roleNotes(spec: ClusterSpec, selection: ServiceSelection): string[] {
  const { all, chosen, replaced, inline, isListOnly } = selection;
  if (replaced.length === 0) return [];
  const having = (role: string): ServiceSelection["all"] => all.filter((one) => one.role === role);
  const agents = sum(having("agents").map(({ replicas }) => replicas));
  const ours = sum(spec.agents.map(({ count }) => count));
  const [master, ...more] = having("masters");
  const isLocal = spec.target.kind === "local";
  const notes = [
    !isLocal &&
      "their names lead to our nodes only on this machine; on hosts, use ${MESOS_MATRIX_MASTER} or ${MESOS_MATRIX_ZK}",
    isLocal &&
      isListOnly &&
      "write masters, agents and zookeeper beside services, if an image, a mounted file or a running cluster needs those names",
    agents === 0 &&
      !isListOnly &&
      "no service is replaced as an agent; if one is an agent, list it under agents",
    ours < agents && `the file has ${agents} agents, and the cluster ${ours}`,
    isLocal &&
      master !== undefined &&
      spec.masters.count > more.length + 1 &&
      `with several masters, libmesos needs a zk:// address instead of ${master.service}:5050`,
    ...all
      .filter((one) => chosen.includes(one.service) && isZookeeper(one))
      .map(({ service }) => `${service} stays a container; if Mesos uses it, list it under zookeeper`),
    ...replaced
      .filter((service) => !isListOnly && Object.hasOwn(inline, entryKey(service, selection)))
      .map((service) => `your changes to ${service} have no effect, because it is not started`),
  ];
  return notes.filter((note) => note !== false);
}
