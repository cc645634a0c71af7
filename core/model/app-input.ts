import type { AppPlan, HostPlan, ReadinessNode, ReadinessPlan } from "./plan";

/** The JSON that the process which deploys a cluster's apps reads from stdin. */
export interface AppsInput {
  readonly apps: readonly AppPlan[];
  readonly hosts: readonly HostPlan[];
  readonly marathons: readonly ReadinessNode[];
}

/** The input of one app's resource. Up to 0.8, it also had the hosts and Marathons, and that process deleted the app. */
export interface AppInput {
  readonly app: AppPlan;
}

/** What that process prints once it has succeeded. Pulumi hands it to its next run. */
export interface SentApps {
  readonly sent: readonly Pick<AppPlan, "id" | "kind" | "revision">[];
}

/** The variable in which that process gets the apps' `AppSecrets` as JSON. Its stdin is stored in clear text. */
export const secretsVariable = "MESOS_MATRIX_APP_SECRETS";

export function appsInput(apps: readonly AppPlan[], { hosts, nodes }: ReadinessPlan): AppsInput {
  return { apps, hosts, marathons: nodes.filter(({ role }) => role === "marathon") };
}
