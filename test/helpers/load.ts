import { createRequire } from "node:module";
import * as path from "node:path";
import { packageRoot } from "../../core/system/paths";

/** Loads an untyped module by its path in this repository. The caller must cast the result to the right type. */
export function load(file: string): unknown {
  return createRequire(__filename)(path.join(packageRoot, file));
}
