import { resolveImages, type ResolveOptions } from "../../../core/images/resolve";
import type { PlanInputs } from "../../../core/model/inputs";
import { quietOptions } from "../../helpers/harness";
import { cluster, clusterFile } from "../config/problems";

/** Finds or builds the images of a cluster with these keys, as `up` does. */
export function imagesOf(keys: string, options: Partial<ResolveOptions> = {}): Promise<PlanInputs["images"]> {
  return resolveImages(cluster(clusterFile(keys)), { ...quietOptions, ...options });
}
