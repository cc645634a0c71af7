// Regenerates docs/commands.md and the tables of docs/configuration.md. Run it with `npm run docs`.
import { writeFileSync } from "node:fs";
import * as path from "node:path";
import { packageRoot } from "../../../core/system/paths";
import { commandReference } from "./command-reference";
import { withKeyTables } from "./key-tables";
import { read } from "./pages";

writeFileSync(path.join(packageRoot, "docs", "commands.md"), commandReference());
writeFileSync(
  path.join(packageRoot, "docs", "configuration.md"),
  withKeyTables(read("docs/configuration.md")),
);
