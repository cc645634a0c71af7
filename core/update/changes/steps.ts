import type { ClusterPlan } from "../../model/plan";
import type { Operation, ResourceOperation } from "../../model/changes";
import { count, list } from "../../base/text";
import { type ResourceKind, subjectOf } from "../../model/logical-names";

/**
 * Lists the operations in the order in which Pulumi applies them, with deletions last.
 * @param keptRunning the containers in which Mesos is upgraded or reconfigured in place, in their order
 * @param movedServers the ZooKeeper servers that leave the ensemble, and join it again from another host
 * @param inTurn the masters that are replaced one at a time
 */
export function stepsOf(
  after: ClusterPlan,
  operations: readonly ResourceOperation[],
  keptRunning: readonly string[],
  movedServers: readonly string[] = [],
  inTurn: readonly string[] = [],
): string[] {
  const members = after.readiness.nodes.some(({ member }) => member !== undefined) ? movedServers : [];
  const keys = (kind: ResourceKind, operation: Operation): string[] =>
    operations.flatMap((found) => (found.kind === kind && found.operation === operation ? [found.key] : []));
  const network = operations.find(({ kind, key }) => kind === "network" && key === "network")?.operation;
  const privateNames = new Set(after.containers.flatMap((one) => one.privateNames ?? []));
  const volumes = [...keys("volume", "create"), ...keys("volume", "replace")].map((name) =>
    privateNames.has(name.replace(/@.*$/, "")) ? "[secret]" : name,
  );
  const replaced = keys("container", "replace").filter((key) => !inTurn.includes(key));
  const created = keys("container", "create");
  const updated = keys("container", "update");
  const deleted = keys("container", "delete");
  const ready = operations.find(({ kind }) => kind === "readiness");
  return [
    ...all(deleted, "stop what is no longer planned"),
    ...all(members, "take out of the ZooKeeper ensemble"),
    ...(network === undefined ? [] : [networkSteps[network]]),
    ...(volumes.length > 0 ? [`make ${count(volumes.length, "fresh volume")}: ${list(volumes)}`] : []),
    ...all(replaced, `remove, then recreate${replaced.length > 1 ? ", all at the same time" : ""}`),
    ...all(inTurn, "remove, then recreate, one after another (the leader last)"),
    ...all(created, `create${created.length > 1 ? ", at the same time" : ""}`),
    ...all(updated, "change in place"),
    ...all(members, "take into the ZooKeeper ensemble"),
    ...all(
      keptRunning,
      "change Mesos in its container, one after another (the leader after the other masters)",
    ),
    ...(ready === undefined || ready.operation === "delete"
      ? []
      : [
          `check readiness of ${count(after.readiness.nodes.length, "container")}, within ${after.readiness.timeoutSeconds} s`,
        ]),
    ...all(keys("app", "delete").map(appName), "remove from Marathon"),
    ...all(
      [...keys("app", "create"), ...keys("app", "update"), ...keys("app", "replace")].map(appName),
      "send to Marathon, and wait until healthy",
    ),
    ...all(deleted, "remove permanently"),
  ];
}

const networkSteps: Readonly<Record<Operation, string>> = {
  create: "create the network",
  replace: "remove every container and the network, and recreate the network",
  update: "change the network in place",
  delete: "leave the network, which is removed at the end",
};

/** Extracts an app's key from its resource name: `app-shop-applied` -> `app-shop`. */
function appName(resource: string): string {
  return subjectOf("app", resource) ?? resource;
}

function all(keys: readonly string[], what: string): string[] {
  return keys.length === 0 ? [] : [`${what}: ${list(keys)}`];
}
