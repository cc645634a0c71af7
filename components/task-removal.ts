import * as command from "@pulumi/command";
import type * as pulumi from "@pulumi/pulumi";
import { helperCommand } from "../core/engine/helper-command";
import type { TaskRemovalPlan } from "../core/plan/types";
import type { HostConnection } from "./hosts/connection";
import { withLogins } from "./hosts/logins";

/**
 * Deleting this resource removes an agent's Docker tasks, cgroups and mounts. The cleanup runs after the agent's
 * container is removed, but before the sandbox volume is removed. Creating the resource does nothing.
 * @param triggers outputs of other resources, before whose deletion or replacement the cleanup must also run
 */
export function taskRemoval(
  name: string,
  plan: TaskRemovalPlan,
  connection: HostConnection,
  options: pulumi.CustomResourceOptions,
  triggers: readonly pulumi.Output<string>[],
): command.local.Command {
  const order = { volume: plan.volume, hosts: [plan.host], cleanup: plan.cleanup, id: plan.id };
  return new command.local.Command(
    name,
    {
      interpreter: helperCommand("readiness/tasks-main"),
      create: "none",
      update: "none",
      delete: "remove",
      stdin: withLogins(order, { [plan.host.key]: connection }),
      triggers: [plan.volume, ...triggers, ...(plan.idReset === undefined ? [] : [plan.idReset])],
    },
    { ...options, ...connection.onMachine },
  );
}
