import { existsSync } from "node:fs";
import * as path from "node:path";
import { advise } from "../../../core/base/advice";
import { packageRoot } from "../../../core/system/paths";

/**
 * Returns the comment that tells editors where a new config file's JSON Schema is. The file will be committed, so it
 * has a path only if the schema is in the same place in every checkout of the project.
 */
export function schemaLine(kind: "cluster" | "matrix", target: string): string {
  const folder = path.dirname(path.resolve(target));
  const folders = withParents(folder);
  const repository = folders.find((one) => existsSync(path.join(one, ".git")));
  const inProject = repository === undefined ? folders : folders.slice(0, folders.indexOf(repository) + 1);
  const installed = inProject.map((one) => path.join(one, "node_modules", "mesos-matrix"));
  const isInside = withParents(packageRoot).includes(repository ?? folder);
  const schema = [...installed, ...(isInside ? [packageRoot] : [])]
    .map((root) => path.join(root, "schema", `${kind}.json`))
    .find((file) => existsSync(file));
  return schema === undefined
    ? `# For completion in an editor, give it the JSON Schema that \`${advise("schema", kind)}\` prints.`
    : `# yaml-language-server: $schema=${path.relative(folder, schema).split(path.sep).join("/")}`;
}

function withParents(folder: string): string[] {
  const parent = path.dirname(folder);
  return parent === folder ? [folder] : [folder, ...withParents(parent)];
}
