import * as command from "@pulumi/command";
import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { helperCommand } from "../core/system/helper-command";
import type { ReadinessPlan } from "../core/model/plan";
import type { ChildNames } from "./child-names";
import { type HostConnection, withLogins } from "./hosts/connection";
import { withoutResources } from "./known-value";
import { withoutStdout } from "./quiet-command";
import { rerunOn } from "./protection";
import { digestEnvironment } from "../core/model/short-diff";
import { COMMAND } from "../core/model/logical-names";

export interface ReadinessArgs {
  readonly plan: ReadinessPlan;
  readonly names: ChildNames;
  /** The connection to each host, by host key. Hosts that are not listed use the connection settings in the plan. */
  readonly hosts: Readonly<Record<string, HostConnection>>;
  /** Readiness is checked once all these containers exist, and again whenever one of them is replaced. */
  readonly containers: readonly docker.Container[];
  /** Whether a diff shows a digest instead of the plan (see short-diff.ts). */
  readonly shortDiff: boolean;
}

/**
 * Waits for the cluster to become ready. On timeout, the error lists the unmet conditions and names the container that
 * caused the failure.
 */
export class Readiness extends pulumi.ComponentResource {
  /** The master that was the leader when the cluster became ready, such as `master-1`. */
  readonly leader: pulumi.Output<string>;
  /** The nodes that the last check covered. They differ from the plan's if the update left out the check. */
  readonly checked: pulumi.Output<ReadinessPlan["nodes"]>;

  constructor(name: string, args: ReadinessArgs, opts?: pulumi.ComponentResourceOptions) {
    super("mesos:cluster:Readiness", name, {}, opts);
    const rerun = rerunOn(
      args.containers.map(({ id }) => id),
      this,
    );
    const digest = digestEnvironment(JSON.stringify([args.plan.nodes, args.plan.timeoutSeconds]));
    const stdin = withLogins(args.plan, args.hosts);
    const proof = new command.local.Command(
      args.names.name(COMMAND.readiness),
      {
        interpreter: helperCommand("readiness/main"),
        create: "wait",
        stdin: args.shortDiff && pulumi.runtime.isDryRun() ? unknownWhileNew(stdin, args.containers) : stdin,
        ...withoutStdout.args,
        ...rerun.args,
        ...(args.shortDiff && { environment: { ...rerun.args.environment, ...digest } }),
      },
      args.names.options(COMMAND.readiness, {
        parent: this,
        ...rerun.options,
        ignoreChanges: [...(rerun.options.ignoreChanges ?? []), ...withoutStdout.ignoreChanges],
        ...(args.shortDiff && { hideDiffs: ["stdin"] }),
      }),
    );
    // Pulumi's mocks run no command, so they may give no output.
    this.leader = proof.stdout.apply((text: string | undefined) =>
      text === undefined ? "master-1" : (JSON.parse(text) as { leader: string }).leader,
    );
    this.checked = pulumi
      .unsecret(proof.stdin)
      .apply((text) => (text === undefined ? [] : (JSON.parse(text) as ReadinessPlan).nodes));
    this.registerOutputs({ leader: this.leader });
  }
}

/**
 * `hideDiffs` does not apply to a new resource, so a preview shows the plan as unknown while a container is new. The text gets no
 * further dependencies, because `pulumi up --plan` requires those of the preview.
 */
function unknownWhileNew(
  text: pulumi.Input<string>,
  containers: readonly docker.Container[],
): pulumi.Output<string> {
  const ids = withoutResources(pulumi.all(containers.map(({ id }) => id)));
  return pulumi.all([text, ids]).apply(([known]) => known);
}
