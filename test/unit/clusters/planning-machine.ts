import {
  reachLeavingHosts,
  requireCleanNewHosts,
  withWayPastDeadHosts,
} from "../../../core/change/leaving-hosts";
import { keepsEngineSocket } from "../../../core/checks/direct-socket";
import { dockerInputs } from "../../../core/checks/docker-client";
import { prepareAccess } from "../../../core/checks/engine-access";
import { engineFacts, reviewForLocalEngine } from "../../../core/checks/engine-review";
import { unavailableRights } from "../../../core/checks/engine-rights";
import { failingNodes } from "../../../core/checks/failing-nodes";
import { inspectLosses, outgrownAgents } from "../../../core/checks/holdings";
import { keepingLibmesos, libmesosForContainers } from "../../../core/checks/libmesos";
import { inspectEngines } from "../../../core/checks/on-engines";
import { openFilesLimit } from "../../../core/checks/open-files";
import { chooseSubnet } from "../../../core/checks/subnet";
import type { ClusterSpec } from "../../../core/config/spec";
import { listContainers } from "../../../core/engine/docker-queries";
import { forgottenHostWarnings } from "../../../core/hosts/forgotten-hosts";
import { targetPlatform } from "../../../core/hosts/platform";
import { prepareRemote } from "../../../core/hosts/prepare";
import { resolveImages } from "../../../core/images/resolve";
import { isFullyRunning } from "../../../core/inventory/engine-labels";
import { noteNewAddresses } from "../../../core/inventory/host-addresses";
import { requireFreeName } from "../../../core/inventory/name-reservation";
import type { Change } from "../../../core/plan/changes/types";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import type { ClusterPlan } from "../../../core/plan/types";
import { pendingAgents } from "../../../core/readiness/rollout";
import { withClusterPasswords } from "../../../core/security/passwords";
import { checkCertificates } from "../../../core/system/certificates";
import { standIn } from "../../helpers/stand-in";

const healthy = {
  refused: [] as readonly object[],
  engine: { cgroup: "v1", logDriver: "journald" } as object,
  failing: [] as readonly string[],
  outgrown: [] as readonly string[],
  running: [] as readonly string[],
  isFullyRunning: true,
  hasDirectSocket: false,
  /** Whether the caller answers for Mesos and the containers itself. */
  inspects: false,
  /** Overrides for the ssh hosts, by their place in the list. */
  hosts: [] as readonly object[],
};

/** Stands in for the engine and the hosts that `planChange` asks. Call `afterEach(restoreFunctions)`. */
export function machine(change: Partial<typeof healthy> = {}) {
  const facts = { ...healthy, ...change };
  const nothing = (): undefined => undefined;
  for (const step of [dockerInputs, libmesosForContainers, targetPlatform]) standIn(step, nothing);
  standIn(reviewForLocalEngine, () => ({ refused: facts.refused, warnings: [] }));
  standIn(checkCertificates, () => ["a certificate expires"]);
  standIn(engineFacts, () => facts.engine);
  standIn(keepsEngineSocket, () => facts.hasDirectSocket);
  standIn(chooseSubnet, () => "10.192.0.0/20");
  standIn(openFilesLimit, () => 1024);
  standIn(listContainers, () => facts.running.map((name) => ({ name })));
  standIn(isFullyRunning, () => facts.isFullyRunning);
  standIn(outgrownAgents, () => facts.outgrown);
  standIn(failingNodes, (_, keys: Set<string>) => new Set(facts.failing.filter((key) => keys.has(key))));
  standIn(pendingAgents, () => Promise.resolve(new Map()));
  standIn(inspectEngines, () => new Map());
  standIn(forgottenHostWarnings, () => ["a host was forgotten"]);
  standIn(withWayPastDeadHosts, (error: Error) => Object.assign(error, { wasExplained: true }));
  if (!facts.inspects)
    standIn(inspectLosses, (running: unknown, _, changes: Change[]) =>
      running === undefined
        ? { changes, tasksAtRisk: [] }
        : { changes: changes.filter(({ subject }) => subject !== "db"), tasksAtRisk: ["at risk"] },
    );
  standIn(prepareRemote, (spec: ClusterSpec, _, before: ClusterPlan) => {
    const remote = unresolvedInputs(spec, undefined, before).remote!;
    return { ...remote, hosts: remote.hosts.map((host, i) => ({ ...host, ...facts.hosts[i] })) };
  });
  return {
    access: standIn(prepareAccess, nothing),
    names: standIn(requireFreeName, nothing),
    leaving: standIn(reachLeavingHosts, nothing),
    joining: standIn(requireCleanNewHosts, nothing),
    addresses: standIn(noteNewAddresses, nothing),
    rights: standIn(unavailableRights, () => []),
    images: standIn(resolveImages, (spec: ClusterSpec) => unresolvedInputs(spec).images),
    libmesos: standIn(keepingLibmesos, (_, plan: ClusterPlan) => plan),
    passwords: standIn(withClusterPasswords, (cluster: unknown) => cluster),
  };
}
