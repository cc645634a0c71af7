import { applyApps, restoreApps } from "../../../core/apps/apply";
import type { AppClient } from "../../../core/apps/requests";
import type { AppPlan } from "../../../core/model/plan";

type OnProgress = (line: string) => void;

export const applyApp = (client: AppClient, app: AppPlan, onProgress: OnProgress) =>
  applyApps(client, [app], () => true, onProgress);

export const keepApp = (client: AppClient, app: AppPlan, onProgress: OnProgress) =>
  restoreApps(client, [app], onProgress);
