import * as path from "node:path";
import * as command from "@pulumi/command";
import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import type { ReadinessPlan } from "../plan/types";
import type { ChildNames } from "./child-names";
import type { HostConnection } from "./hosts/connection";
import { withLogins } from "./hosts/logins";
import { COMMAND } from "../plan/logical-names";

export interface ReadinessArgs {
  readonly plan: ReadinessPlan;
  readonly names: ChildNames;
  /** The connection to each host, by host key. Hosts that are not listed use the connection settings in the plan. */
  readonly hosts: Readonly<Record<string, HostConnection>>;
  /** Readiness is checked once all these containers exist, and again whenever one of them is replaced. */
  readonly containers: readonly docker.Container[];
}

/**
 * Waits for the cluster to become ready. On timeout, the error lists the unmet conditions and names the container that
 * caused the failure.
 */
export class Readiness extends pulumi.ComponentResource {
  /** The master that was the leader when the cluster became ready, such as `master-1`. */
  readonly leader: pulumi.Output<string>;

  constructor(name: string, args: ReadinessArgs, opts?: pulumi.ComponentResourceOptions) {
    super("mesos:cluster:Readiness", name, {}, opts);
    const proof = new command.local.Command(
      args.names.name(COMMAND.readiness),
      {
        interpreter: [process.execPath, path.join(__dirname, "..", "readiness", "main.js")],
        create: "wait",
        stdin: withLogins(args.plan, args.hosts),
        triggers: args.containers.map((container) => container.id),
      },
      args.names.options(COMMAND.readiness, { parent: this }),
    );
    this.leader = proof.stdout.apply((text) => (JSON.parse(text) as { leader: string }).leader);
    this.registerOutputs({ leader: this.leader });
  }
}
