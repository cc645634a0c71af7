// The one way into a running cluster. `run`, `up -- CMD`, `connect`, `env`, `lend` and `withCluster` all get their
// variables here.
import { existsSync } from "node:fs";
import * as path from "node:path";
import { advise } from "../../../core/base/advice";
import type { MountSpec, TestSpec } from "../../../core/model/spec/spec";
import { impliedEnvironment } from "../../../core/engine/container-environment";
import { PreconditionError } from "../../../core/base/errors";
import { Addresses } from "../../../core/model/subnet";
import type { TestLibmesos } from "../../../core/model/test-libmesos";
import type { ClusterPlan } from "../../../core/model/plan";
import { readRecord } from "../../../core/records/cluster-record";
import { packageRoot } from "../../../core/system/paths";
import { plainValue } from "../../../core/system/secrets";
import { reachCluster, type ReachOptions, requireEndpoints } from "./connect";
import { passwordVariable, shellCredentials, testCredentials } from "./credentials";
import type { Endpoints } from "./endpoints";
import { withProxyBypass } from "./proxy-bypass";
import { clusterVariables, commandWithVariables, type TestIdentity, withVariables } from "./test-variables";

type Variables = Readonly<Record<string, string>>;

/** Describes the test that is to use a cluster. */
export interface AccessOptions extends ReachOptions, TestIdentity {
  /** The test's own variables. Default: those that were recorded when a cell's cluster was kept. */
  readonly env?: TestSpec["env"];
  /** The id of the image in which the test runs, if it does not run on this machine. */
  readonly image?: string | undefined;
  /** libmesos for the test, or a function that prepares it once the endpoints are known. */
  readonly libmesos: TestLibmesos | ((endpoints: Endpoints) => Promise<TestLibmesos | undefined>) | undefined;
}

/** All that a test needs to use a cluster. */
export interface ClusterAccess {
  readonly endpoints: Endpoints;
  readonly env: Variables;
  /** The names in `env` whose values must stay out of command lines. */
  readonly secretNames: readonly string[];
  /** The folders that a test's container needs for the files that `env` names. */
  readonly mounts: readonly MountSpec[];
}

/**
 * Gives `work` access to a running cluster. Its tunnels and its copies of the cluster's keys last until `work` is done,
 * or this process dies.
 */
export function withAccess<T>(
  plan: ClusterPlan,
  options: AccessOptions,
  work: (access: ClusterAccess) => Promise<T>,
): Promise<T> {
  return reachCluster(plan, options, async ({ endpoints, own }) => {
    const isOnClusterNetwork = options.image !== undefined && plan.network !== undefined;
    using credentials = await testCredentials(plan, endpoints);
    const access = await accessAt(plan, isOnClusterNetwork ? own : endpoints, credentials.variables, options);
    return await work({ ...access, mounts: [...credentials.mounts, ...access.mounts] });
  });
}

/**
 * Returns a test's variables for a shell, which outlives this process. So there are no tunnels, and the files stay
 * until the cluster is removed.
 */
export async function shellAccess(plan: ClusterPlan, options: AccessOptions): Promise<ClusterAccess> {
  const endpoints = await requireEndpoints(plan, options);
  if (endpoints.unrouted === true && endpoints.leader.published === undefined) {
    throw new PreconditionError(
      `${plan.cluster} is on a network that this shell cannot reach\nrun your command through a relay: ${advise("connect", plan.cluster, "--", "CMD")}`,
    );
  }
  return accessAt(plan, endpoints, await shellCredentials(plan, endpoints), options);
}

/**
 * Returns the arguments and the environment with which a user's command runs on this machine. Our CLI's folder comes
 * last in PATH, so that the command can call `mesos-matrix kill`.
 */
export function localCommand(
  command: readonly string[],
  { env }: ClusterAccess,
): { readonly argv: readonly string[]; readonly env: Variables } {
  const folder = path.join(packageRoot, "bin");
  const PATH = [process.env.PATH, folder].filter(Boolean).join(path.delimiter);
  return { argv: commandWithVariables(command, env), env: existsSync(folder) ? { PATH, ...env } : env };
}

/**
 * Returns the test container's address on the cluster's network, which the masters use to connect to the
 * framework. Returns undefined if the cluster uses host networking.
 */
export function testAddress({ network }: ClusterPlan): string | undefined {
  return network === undefined ? undefined : new Addresses(network.subnet).test();
}

async function accessAt(
  plan: ClusterPlan,
  endpoints: Endpoints,
  credentials: Variables,
  options: AccessOptions,
): Promise<ClusterAccess> {
  const { image, env: own = readRecord(plan.cluster)?.testEnv ?? {} } = options;
  const libmesos =
    typeof options.libmesos === "function" ? await options.libmesos(endpoints) : options.libmesos;
  const inside = image === undefined ? undefined : (testAddress(plan) ?? endpoints.hostIp);
  const ours = { ...clusterVariables(plan, endpoints, { ...options, inside, libmesos }), ...credentials };
  const expanded = Object.entries(own).map(([name, value]): [string, string] => [
    name,
    typeof value === "string" ? withVariables(value, ours) : plainValue(value, `test.env.${name}`),
  ]);
  // A container does not inherit this process's environment.
  const inherited = image === undefined ? process.env : await impliedEnvironment(image);
  const env = withProxyBypass({ ...ours, ...Object.fromEntries(expanded) }, endpoints, inherited);
  const password = credentials[passwordVariable] ?? "";
  const secretNames = Object.entries(env).flatMap(([name, value]) =>
    typeof own[name] === "object" || (password !== "" && value.includes(password)) ? name : [],
  );
  return { endpoints, env, secretNames, mounts: libmesos?.mount === undefined ? [] : [libmesos.mount] };
}
