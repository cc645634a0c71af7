// Regenerates docs/commands.md. Run it with `npm run docs`.
import { writeFileSync } from "node:fs";
import * as path from "node:path";
import { packageRoot } from "../../../core/system/paths";
import { commandReference } from "./command-reference";

writeFileSync(path.join(packageRoot, "docs", "commands.md"), commandReference());
