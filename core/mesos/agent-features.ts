import { acceptsFlag } from "./flags/flags";
import { wantsCniFolders } from "./host-needs";
import { type AgentFeature, findIsolator, otherFeatures } from "./isolators";
import { type Right, rights } from "./rights";

/** An agent's Mesos version, and a function that looks up the value of one of its flags. */
export interface AgentFlags {
  readonly version: string;
  readonly value: (flag: string) => string | undefined;
}

/** A feature that an agent's flags turn on. */
export interface UsedFeature extends AgentFeature {
  /** The setting that enables the feature, formatted for messages: `isolation cgroups/mem`. */
  readonly setting: string;
}

/** Splits the value of a list flag, such as `isolation`, into its entries. */
export function flagEntries({ value }: AgentFlags, flag: string): string[] {
  return (value(flag) ?? "")
    .split(",")
    .map((name) => name.trim())
    .filter((name) => name !== "");
}

/** Whether the agent uses the Mesos containerizer. If it does not, its launcher and isolators are ignored. */
export function usesMesosContainerizer(agent: AgentFlags): boolean {
  return (
    agent.value("containerizers") === undefined || flagEntries(agent, "containerizers").includes("mesos")
  );
}

/** Lists the isolators, launcher and other features (see core/mesos/isolators.ts) that an agent's flags enable. */
export function featuresOf(agent: AgentFlags): UsedFeature[] {
  const docker = flagEntries(agent, "containerizers").includes("docker");
  const features: UsedFeature[] = docker
    ? [{ ...otherFeatures.dockerContainerizer, setting: "containerizers docker" }]
    : [];
  if (!usesMesosContainerizer(agent)) return features;
  for (const name of flagEntries(agent, "isolation")) {
    const row = findIsolator(name);
    if (row !== undefined) features.push({ ...row, setting: `isolation ${name}` });
  }
  const providers = flagEntries(agent, "image_providers").join(",");
  if (providers !== "")
    features.push({ ...otherFeatures.imageProviders, setting: `image_providers ${providers}` });
  const cni = otherFeatures.cniNetworks.flags.find((flag) => agent.value(flag) !== undefined);
  // Clusterd's Docker executor requires the CNI flags even if no CNI network is used. If the flags are set for that
  // reason, do not count CNI as one of the agent's features.
  const forDocker = docker && wantsCniFolders(agent.version) && agent.value("launcher") !== "linux";
  if (cni !== undefined && !forDocker) features.push({ ...otherFeatures.cniNetworks, setting: cni });
  // Before 0.25 there is no `launcher` flag: the agent uses the Linux launcher if an isolator needs cgroups
  // or namespaces.
  const linux = acceptsFlag("agent", agent.version, "launcher")
    ? agent.value("launcher") === "linux"
    : features.some((one) => one.linuxLauncher === true || isCgroupIsolator(one));
  return linux ? [...features, { ...otherFeatures.linuxLauncher, setting: "launcher linux" }] : features;
}

/**
 * Maps each privilege that an agent's container needs to the settings that require it, in the order of core/mesos/rights.ts.
 */
export function rightsOf(agent: AgentFlags): Map<Right, string[]> {
  const features = featuresOf(agent);
  const settings = (right: Right): string[] =>
    features.filter((one) => one.rights?.includes(right) === true).map(({ setting }) => setting);
  const all = (Object.keys(rights) as Right[]).map((right): [Right, string[]] => [right, settings(right)]);
  return new Map(all.filter(([, needing]) => needing.length > 0));
}

/**
 * Whether the agent creates cgroups below `cgroups_root`. On startup, such an agent kills every unknown task under that
 * root. Source: apache/mesos src/slave/containerizer/mesos/linux_launcher.cpp (recover).
 */
export function usesCgroupRoot(agent: AgentFlags): boolean {
  return featuresOf(agent).some((one) => one.setting === "launcher linux" || isCgroupIsolator(one));
}

export function isCgroupIsolator({ setting }: UsedFeature): boolean {
  return setting.startsWith("isolation cgroups");
}
