import { isRoot } from "../helpers/needs";
import { clusterImages, imageStore } from "./images";

/**
 * Builds the lab hosts' images, which takes minutes on a fresh machine. Mocha calls this before any test
 * timeout starts.
 */
export async function mochaGlobalSetup(): Promise<void> {
  if (isRoot) await imageStore(await clusterImages());
}
