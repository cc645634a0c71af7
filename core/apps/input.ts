import type { AppPlan, HostPlan, ReadinessNode, ReadinessPlan } from "../plan/types";

/** The JSON that the app resource's process reads from stdin. */
export interface AppInput {
  readonly app: AppPlan;
  readonly hosts: readonly HostPlan[];
  readonly marathons: readonly ReadinessNode[];
}

/** The variable in which that process gets the app's `AppSecrets` as JSON. Its stdin is stored in clear text. */
export const secretsVariable = "MESOS_MATRIX_APP_SECRETS";

export function appInput(app: AppPlan, { hosts, nodes }: ReadinessPlan): AppInput {
  return { app, hosts, marathons: nodes.filter(({ role }) => role === "marathon") };
}
