import * as pulumi from "@pulumi/pulumi";
import type { PlannedLater } from "../deployment";
import type { ResourceArgs } from "../cluster-args";
import type { GcpHosts } from "../hosts/gcp-hosts";
import { knownValue } from "../known-value";
import { valueAt } from "../../core/base/json";
import { ConfigError } from "../../core/validation/problem";
import { expectedFailure } from "../../core/connection/failure";
import type { ClusterInputs } from "../cluster-inputs";
import { rememberState } from "../../core/inventory/deployed";
import { refusal } from "./refusal";
import type { StackSettings } from "./stack-config";
import { type Component, configRefusal, isGcpHosts } from "./constructor-checks";
import { declareName } from "./declared-clusters";
import { withDockerProvider } from "./docker-provider";
import { evaluator } from "./evaluation";
import { idsOf } from "./resolve-inputs";
import { isMocked, mockedArgs } from "./mocked-cluster";
import { refuseMove } from "./moved-cluster";
import { checkClusterArguments, evaluatedCluster, inputsOf, specOf } from "./settings-spec";

/**
 * The source of a cluster that is planned once its settings are resolved and its hosts are reachable.
 * @throws ConfigError for the problems that can be seen already
 */
export function fromSettings(
  name: string,
  given: object,
  opts: pulumi.ComponentResourceOptions | undefined,
): PlannedLater {
  const component = { kind: "Cluster", name } as const;
  checkClusterArguments(component, given);
  const hosts = valueAt(given, ["target", "hosts"]);
  const pool = isGcpHosts(hosts) ? (hosts as GcpHosts) : undefined;
  const settings = pool === undefined ? given : withPoolHosts(given, pool);
  const options = pulumi.mergeOptions(
    opts,
    pool && { dependsOn: pool.hosts.map(({ prepared }) => prepared) },
  );
  const evaluation = evaluator();
  if (evaluation !== undefined) {
    const declared = evaluatedCluster(component, settings, evaluation);
    const hasTransforms = [options.transforms ?? [], options.transformations ?? []].flat().length > 0;
    evaluation.declare(
      declared.then((one) => ({ ...one, hasTransforms, hasOwnMachines: pool !== undefined })),
    );
    return { inputs: {}, options, isInProgram: false, whenPlanned: () => Promise.resolve(undefined) };
  }
  let self: pulumi.Resource;
  const whenPlanned: PlannedLater["whenPlanned"] = async (cluster) => {
    self = cluster;
    // Wait for the URN too, because it resolves only after everything in `dependsOn` exists.
    const known = await knownValue(pulumi.output<unknown>([settings, idsOf(options.dependsOn), cluster.urn]));
    if (known === undefined) {
      void pulumi.log.warn(unknownInPreview, cluster);
      return undefined;
    }
    return argsFromSettings(cluster, component, settings, pool).catch((error: unknown) =>
      refuse(error, cluster),
    );
  };
  return {
    inputs: registeredInputs(component, settings, () => self),
    options,
    isInProgram: !isMocked(),
    whenPlanned,
  };
}

/** Reports invalid settings or a missing prerequisite without a stack trace. */
function refuse(error: unknown, cluster: pulumi.Resource): never {
  if (error instanceof ConfigError) throw configRefusal(error, cluster);
  const expected = expectedFailure(error);
  throw expected === undefined ? error : refusal(expected.message, cluster);
}

async function argsFromSettings(
  cluster: pulumi.Resource,
  component: Component,
  settings: object,
  pool: GcpHosts | undefined,
): Promise<ResourceArgs> {
  const spec = await specOf(component, settings);
  declareName(spec.name);
  const { ownership = {} } = settings as Partial<StackSettings>;
  const planned = isMocked()
    ? mockedArgs(spec)
    : await (
        await import("./plan-in-program.js")
      ).planInProgram(spec, ownership, { name: component.name, cluster });
  const args = await withDockerProvider(planned, cluster);
  const hosts = { ...args.hosts };
  for (const { name, onMachine } of pool?.hosts ?? []) {
    const connection = hosts[name];
    if (connection !== undefined) hosts[name] = { ...connection, onMachine };
  }
  return { ...args, hosts };
}

const unknownInPreview =
  "this preview omits the cluster's resources, because its settings or dependencies are not known until the update\n" +
  "If the cluster exists, they appear as deleted. The update will keep those that do not change.";

function withPoolHosts(settings: { readonly target?: object }, pool: GcpHosts): object {
  // Pulumi's mocks give a machine neither a public address nor keys.
  const hosts = isMocked()
    ? pool.hosts.map(({ name, privateAddress }) => ({ name, address: privateAddress }))
    : pool.pool;
  return { ...settings, target: { ...settings.target, hosts } };
}

/**
 * Returns the component's inputs, which have no secret but all of the settings' dependencies. Pulumi then deletes the
 * cluster before the machines that its settings refer to.
 */
function registeredInputs(
  component: Component,
  settings: object,
  cluster: () => pulumi.Resource,
): pulumi.Inputs {
  const describe = async (): Promise<ClusterInputs | undefined> => {
    if (!isMocked()) await rememberState();
    const inputs = await inputsOf(component, settings);
    if (inputs !== undefined) await refuseMove(cluster, component.name, String(inputs.settings.name));
    return inputs;
  };
  const inputs = pulumi.unsecret(pulumi.output(settings).apply(describe));
  return {
    version: inputs.apply((known) => known?.version),
    settings: inputs.apply((known) => known?.settings),
  };
}
