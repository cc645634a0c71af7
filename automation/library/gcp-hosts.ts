import * as pulumi from "@pulumi/pulumi";
import { GcpHosts as PlannedHosts, type GcpHostsArgs } from "../../components/hosts/gcp-hosts";
import { ConfigError } from "../../config/problems/problem";
import { parseSettings } from "../../config/settings";
import { isPrecondition } from "../../engine/precondition";
import { newestRelease } from "../../mesos/versions";
import { planGcp } from "../../plan/hosts/gcp";
import { sshRanges } from "../clusters/hosts/gcp/ports";
import { checkProject } from "../clusters/hosts/gcp/project-check";
import { refusal } from "../clusters/pulumi/program-refusal";
import { isMocked } from "./mocked-cluster";
import type { GcpHostsSettings } from "./settings";
import { physicalName } from "./settings-spec";

/**
 * Google Cloud machines with Docker installed, on a dedicated network that admits only ssh connections.
 * Several clusters can share the machines.
 * @example
 * const hosts = new GcpHosts("pool", { region: "europe-west1", count: 3 });
 * new MesosCluster("ci", { mesos: "1.11.0", target: { kind: "ssh", hosts } });
 */
export class GcpHosts extends PlannedHosts {
  /** @throws RunError listing every problem with the settings */
  constructor(name: string, args: GcpHostsSettings | GcpHostsArgs, opts?: pulumi.ComponentResourceOptions) {
    super(name, "plan" in args ? args : planned(name, args), opts);
  }
}

function planned(resource: string, settings: GcpHostsSettings): GcpHostsArgs {
  const { name, target } = checked(resource, settings);
  if (target.kind !== "gcp") throw new Error("the settings of GcpHosts produced a different kind of target");
  const plan = planGcp(name, target, [], { run: `stack-${name}`, cell: name, expires: undefined });
  // In a unit test, ask neither Google nor the service that reports this machine's address.
  if (isMocked()) return { plan, sshFrom: [...(target.sshFrom ?? ["192.0.2.1/32"])], adoptUnprefixed: false };
  const check = (hosts: pulumi.Resource): Promise<void> =>
    checkProject(plan, target, hosts).catch(async (error: unknown) => {
      if (!isPrecondition(error)) throw error;
      // Log the error separately, because the SDK buries the message of a rejected input in its own stack
      // trace.
      await pulumi.log.error(error.message, hosts);
      throw refusal("the project refuses these machines", hosts);
    });
  return { plan, sshFrom: sshRanges(target).then((ranges) => [...ranges]), adoptUnprefixed: false, check };
}

/**
 * Validates the settings. They have the same keys as `target: gcp`, so they are wrapped in a minimal cluster
 * config and validated as its target.
 */
function checked(resource: string, settings: GcpHostsSettings): ReturnType<typeof parseSettings> {
  try {
    return parseSettings({
      value: { mesos: newestRelease(), target: { ...settings, kind: "gcp" } },
      secrets: [],
      shown: `GcpHosts ${JSON.stringify(resource)}`,
      defaultName: physicalName(resource),
    });
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    const problems = error.problems.map((one) => ({ ...one, path: one.path.replace(/^target\.?/, "") }));
    throw new pulumi.RunError(new ConfigError(problems).message);
  }
}
