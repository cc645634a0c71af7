import { existsSync } from "node:fs";
import * as path from "node:path";
import { clusterOfStackFile, readConfigText, stackKey } from "../../core/config/files/load";
import { hasOwnProgram } from "../../core/config/stack/evaluation";
import { projectNames } from "../../core/config/stack/project-config";
import { orUndefined } from "../../core/base/errors";
import { valueAt } from "../../core/base/json";
import { readSource } from "../../core/config/yaml/source";
import { shortName } from "../../core/pulumi/backend-choice";

/** Returns the path of a stack's config, which need not exist. Pulumi gives it the extension of the project's file. */
export function stackFile(stack: string, folder = "."): string {
  const project = projectFile(folder);
  const configs = project && orUndefined(() => path.relative(folder, configFolder(project)));
  return path.join(
    folder,
    configs ?? "",
    `Pulumi.${shortName(stack)}${path.extname(project ?? "Pulumi.yaml")}`,
  );
}

/**
 * Finds the project file of a stack's config, as Pulumi would from that folder. Returns undefined for the project of
 * mesos-matrix itself, whose program is known to deploy exactly the config.
 * @param isNamed whether the user has named the stack. Otherwise, the config must be where the project keeps its configs.
 * @throws ConfigError if the project's file is unreadable
 */
export function ownProject(stackConfig: string, isNamed: boolean): string | undefined {
  const folder = path.dirname(path.resolve(stackConfig));
  const file = foldersAbove(folder).map(projectFile).find(Boolean);
  if (file === undefined) return undefined;
  if (!hasOwnProgram({ file, text: readConfigText(file) })) return undefined;
  return isNamed || configFolder(file) === folder ? file : undefined;
}

function configFolder(project: string): string {
  const configs = valueAt(readSource(readConfigText(project), project).value, ["stackConfigDir"]);
  return path.resolve(path.dirname(project), typeof configs === "string" ? configs : ".");
}

/** Whether a stack has `mesos-matrix:cluster`, in its config or in its project's. @throws ConfigError */
export function describesCluster(stackConfig: string): boolean {
  if (!existsSync(stackConfig)) return false;
  // Search the text first, so that a config with a syntax error gets its problems reported with the others.
  if (new RegExp(`^[^#\\n]*${stackKey}`, "m").test(readConfigText(stackConfig))) return true;
  return clusterOfStackFile(stackConfig).file !== stackConfig;
}

/** Returns a folder and its parents, innermost first. For a relative path, the last one is `.`. */
export function foldersAbove(folder: string): string[] {
  const parent = path.dirname(folder);
  return parent === folder ? [folder] : [folder, ...foldersAbove(parent)];
}

function projectFile(folder: string): string | undefined {
  return projectNames.map((name) => path.join(folder, name)).find((file) => existsSync(file));
}
