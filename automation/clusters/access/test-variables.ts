import { writeFileSync } from "node:fs";
import * as path from "node:path";
import { LABEL } from "../../../core/model/labels";
import type { TestLibmesos } from "../../../core/model/test-libmesos";
import type { ClusterPlan } from "../../../core/model/plan";
import { passwordVariable } from "./credentials";
import { containerVariables, type Endpoints, type ServiceEndpoint } from "./endpoints";
import { mastersVersion } from "../../../core/model/node-settings";

/** The values of a test's variables that do not come from its cluster. */
export interface TestIdentity {
  /** A folder for the test's files. */
  readonly out: string;
  /** Default: the name of the cell that the cluster was created for, or else the cluster's own. */
  readonly cell?: string | undefined;
  readonly drill?: string | undefined;
}

/**
 * Builds the variables that describe a cluster to a test, and writes the file that one of them names. They contain the
 * cluster's internal addresses if the test can reach those, and otherwise the addresses of tunnels or published ports.
 * @param about.inside the test's address if it runs in a container next to the cluster
 */
export function clusterVariables(
  plan: ClusterPlan,
  endpoints: Endpoints,
  about: TestIdentity & { readonly inside: string | undefined; readonly libmesos: TestLibmesos | undefined },
): Record<string, string> {
  const direct = endpoints.socks === undefined && (endpoints.unrouted !== true || about.inside !== undefined);
  const reach = (node: ServiceEndpoint): string => (direct ? node.address : (node.published ?? node.address));
  // Any Marathon instance will do, because non-leaders forward requests to the leader.
  const marathon = endpoints.marathon?.leader ?? endpoints.marathon?.all[0];
  const file = path.join(about.out, "cluster.json");
  writeFileSync(file, `${JSON.stringify(endpoints, null, 2)}\n`);
  const hostIp = about.inside ?? endpoints.hostIp;
  const { library, setsAddress = false } = about.libmesos ?? {};
  return {
    MESOS_MATRIX_MASTER: reach(endpoints.leader),
    MESOS_MATRIX_MASTERS: endpoints.masters.map(reach).join(","),
    ...(endpoints.leaderAddress && { MESOS_MATRIX_LEADER: reach(endpoints.leaderAddress) }),
    MESOS_MATRIX_ZK: endpoints.zookeeper,
    MESOS_MATRIX_ZK_SERVERS: endpoints.zookeeper.split("/")[2] ?? "",
    ...(endpoints.dns === undefined ? {} : { MESOS_MATRIX_DNS: reach(endpoints.dns) }),
    ...(endpoints.loadBalancer === undefined ? {} : { MESOS_MATRIX_LB: reach(endpoints.loadBalancer) }),
    MESOS_MATRIX_MESOS_VERSION: mastersVersion(plan),
    ...(marathon === undefined ? {} : { MESOS_MATRIX_MARATHON: `http://${reach(marathon)}` }),
    ...containerVariables(endpoints.containers, reach),
    MESOS_MATRIX_HOST_IP: hostIp,
    MESOS_MATRIX_CELL: about.cell ?? plan.labels[LABEL.cell] ?? plan.cluster,
    MESOS_MATRIX_CLUSTER: endpoints.cluster,
    MESOS_MATRIX_DRILL: about.drill ?? "",
    MESOS_MATRIX_OUT: about.out,
    MESOS_MATRIX_CLUSTER_FILE: file,
    ...(endpoints.socks === undefined ? {} : { MESOS_MATRIX_PROXY: `socks5h://${endpoints.socks}` }),
    ...(library === undefined ? {} : { MESOS_NATIVE_JAVA_LIBRARY: library }),
    ...(setsAddress ? { LIBPROCESS_IP: hostIp } : {}),
  };
}

/**
 * Expands tokens such as `${MESOS_MATRIX_MASTER}` in `test.command` or `test.env`. Unknown names are left
 * alone, because a shell in the command may define them.
 */
export function withVariables(text: string, variables: Readonly<Record<string, string>>): string {
  return text.replaceAll(/\$\{(MESOS_MATRIX_\w+)\}/g, (written, name: string) =>
    Object.hasOwn(variables, name) ? (variables[name] ?? written) : written,
  );
}

/** Expands a command's tokens. The password is left to a shell, so that it is in no argument of a process of ours. */
export function commandWithVariables(
  command: readonly string[],
  all: Readonly<Record<string, string>>,
): string[] {
  const { [passwordVariable]: _, ...variables } = all;
  return command.map((word) => withVariables(word, variables));
}
