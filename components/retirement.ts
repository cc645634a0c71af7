import * as command from "@pulumi/command";
import type * as pulumi from "@pulumi/pulumi";
import { helperCommand } from "../core/engine/helper-command";
import type { RetirementPlan } from "../core/plan/types";
import { isProtected, rerunOn } from "./protection";
import type { HostConnection } from "./hosts/connection";
import { withLogins } from "./hosts/logins";

/**
 * Stops a host's containers that are no longer in the plan. This happens before any other container on the host is
 * created or replaced. The command reruns whenever the set of planned containers changes, but does nothing if
 * containers were only added. In a protected cluster it fails instead, because Pulumi would refuse the deletion only
 * after the containers had stopped.
 */
export function retirement(
  name: string,
  plan: RetirementPlan,
  connection: HostConnection,
  options: pulumi.CustomResourceOptions,
): command.local.Command {
  const { dependsOn = [] } = connection;
  const rerun = rerunOn([plan.containers.join(" ")], options.parent);
  return new command.local.Command(
    name,
    {
      interpreter: helperCommand("readiness/retire-main"),
      create: isProtected(options.parent) ? "refuse" : "stop",
      stdin: withLogins({ ...plan, hosts: [plan.host] }, { [plan.host.key]: connection }),
      ...rerun.args,
    },
    { ...options, ...rerun.options, ...(dependsOn.length === 0 ? {} : { dependsOn: [...dependsOn] }) },
  );
}
