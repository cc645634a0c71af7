import type { ClusterSpec, ContainerSpec, EnvValue, SecretValue } from "../model/spec/spec";
import { appSecretSources } from "./containers/app-secrets";
import { secretName } from "./containers/environment";
import { marathonFiles, type MarathonFile } from "./containers/marathon";
import { flagFiles, type FlagFile } from "./containers/user-flags";
import { privateEnvName, secretFileName, secretVariableName } from "./containers/user-containers";

/**
 * A secret or file that the plan refers to by name. Its content is read from the source when the cluster is created.
 */
export type Content =
  | { readonly kind: "variable"; readonly name: string; readonly source: SecretValue; readonly secret: true }
  /** Unlike a variable's value, a file keeps its last line break. */
  | { readonly kind: "file"; readonly name: string; readonly source: SecretValue; readonly secret: true }
  /** Encrypted in the state, but otherwise hidden only like the values of plain variables. */
  | { readonly kind: "private"; readonly name: string; readonly source: SecretValue; readonly secret: true }
  | ({ readonly kind: "mesos-flag" } & FlagFile)
  | ({ readonly kind: "marathon-flag" } & MarathonFile);

/** All secrets and files of a cluster. */
export function contentsOf(spec: ClusterSpec): Content[] {
  return [
    ...(spec.containers ?? []).flatMap(ofContainer),
    ...spec.apps
      .flatMap(appSecretSources)
      .map((one): Content => ({ kind: "variable", ...one, secret: true })),
    ...flagFiles(spec).map((file): Content => ({ kind: "mesos-flag", ...file })),
    ...marathonFiles(spec.marathon).map((file): Content => ({ kind: "marathon-flag", ...file })),
  ];
}

/**
 * Lists the secrets among a set of environment variables.
 * @param owner the config section that sets the variables, such as `test`
 */
export function secretVariables(env: Readonly<Record<string, EnvValue>>, owner: string): Content[] {
  return secretsIn(env, (name) => secretName(owner, name));
}

function ofContainer({ name, env, files = [], privateEnv }: ContainerSpec): Content[] {
  const source = { secret: { value: JSON.stringify(privateEnv) } };
  return [
    ...secretsIn(env, (variable) => secretVariableName(name, variable)),
    ...files.flatMap(({ target, text }): Content[] =>
      typeof text === "string"
        ? []
        : [{ kind: "file", name: secretFileName(name, target), source: text, secret: true }],
    ),
    ...(privateEnv === undefined
      ? []
      : [{ kind: "private", name: privateEnvName(name), source, secret: true } as const]),
  ];
}

function secretsIn(env: Readonly<Record<string, EnvValue>>, nameOf: (variable: string) => string): Content[] {
  return Object.entries(env).flatMap(([name, source]): Content[] =>
    typeof source === "string" ? [] : [{ kind: "variable", name: nameOf(name), source, secret: true }],
  );
}
