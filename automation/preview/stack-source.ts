import { existsSync } from "node:fs";
import * as path from "node:path";
import { readConfigText, stackKey } from "../../config/load";
import { valueAt } from "../../config/problems/document-part";
import { readSource } from "../../config/yaml/source";

/** A stack's name without its organization and project, as its config file and its program know it. */
export function shortName(stack: string): string {
  return stack.slice(stack.lastIndexOf("/") + 1);
}

/** Returns the path of a stack's config, which need not exist. Pulumi gives it the extension of the project's file. */
export function stackFile(stack: string, folder = process.cwd()): string {
  return path.join(folder, `Pulumi.${shortName(stack)}${path.extname(projectFile(folder) ?? "Pulumi.yaml")}`);
}

/**
 * Whether only the project's program knows a stack's clusters, because the stack's config does not describe one.
 * @throws ConfigError if the project's or the stack's file is unreadable
 */
export function hasOwnProgram(stackConfig: string, folder = process.cwd()): boolean {
  const project = projectFile(folder);
  if (
    project === undefined ||
    valueAt(readSource(readConfigText(project), project).value, ["name"]) === "mesos-matrix"
  )
    return false;
  // Do not parse the stack's file, because Pulumi accepts an empty one.
  return (
    !existsSync(stackConfig) || !new RegExp(`^[^#\\n]*${stackKey}`, "m").test(readConfigText(stackConfig))
  );
}

function projectFile(folder: string): string | undefined {
  return ["Pulumi.yaml", "Pulumi.yml", "Pulumi.json"]
    .map((name) => path.join(folder, name))
    .find((file) => existsSync(file));
}
