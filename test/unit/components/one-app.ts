import { applyApps, restoreApps } from "../../../core/apps/apply";
import type { AppClient } from "../../../core/apps/requests";
import type { AppPlan } from "../../../core/plan/types";

type Say = (line: string) => void;

export const applyApp = (client: AppClient, app: AppPlan, say: Say) =>
  applyApps(client, [app], () => true, say);

export const keepApp = (client: AppClient, app: AppPlan, say: Say) => restoreApps(client, [app], say);
