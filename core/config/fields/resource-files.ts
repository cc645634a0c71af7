import { isResourceFile } from "../../model/spec/resource-list";
import { resourceRoleFinding } from "../flags/role-names";
import { ConfigError, problemAt } from "../../validation/problem";
import type { ClusterSpec } from "../../model/spec/spec";
import { resourcesRule } from "./resources";

/** Replaces each `resources: file://...` with the file's content. Throws a ConfigError if a file is invalid. */
export function withResourceFiles(spec: ClusterSpec, read: (file: string) => string): ClusterSpec {
  const agents = spec.agents.map((group, i) => {
    const { resources } = group;
    if (resources === undefined || !isResourceFile(resources)) return group;
    const file = resources.slice("file://".length);
    const text = readResources(file, i, read).trim();
    const finding = isResourceFile(text)
      ? {
          message: "the file names another file",
          remedy: 'write the resources in it, such as "cpus:1;mem:512"',
        }
      : (resourcesRule(text) ?? resourceRoleFinding(text, group.version));
    if (finding === undefined) return { ...group, resources: text };
    throw new ConfigError([problemAt({ file, line: 1, column: 1 }, `agents[${i}].resources`, finding)]);
  });
  return { ...spec, agents };
}

/** Mesos would read this file inside the agent, so a user may well have named a path that exists only there. */
function readResources(file: string, group: number, read: (file: string) => string): string {
  try {
    return read(file);
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    const problems = error.problems.map((problem) => ({
      ...problem,
      path: `agents[${group}].resources`,
      cure: `${problem.cure} (we read the file on this machine, not in the agent)`,
    }));
    throw new ConfigError(problems, { cause: error });
  }
}
