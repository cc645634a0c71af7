import * as path from "node:path";
import { packageRoot } from "../../system/paths";

/** The build context's entry for the shell functions that download and unpack Debian's packages. */
export const packageFunctions = { "packages.sh": path.join(packageRoot, "images", "debian", "packages.sh") };
