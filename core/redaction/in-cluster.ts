import type { ClusterSpec, EnvValue } from "../model/spec/spec";
import type { ClusterPlan } from "../model/plan";
import type { SecretFilter } from "./filter";
import { redactJson } from "./in-json";
import { jsonIn } from "./values";
import { unescaped } from "../model/spec/container-variables";

/** Teaches a filter a cluster's names, and the values to hide in its apps and flags. */
export function learnPlan({ cluster, containers, readiness, apps }: ClusterPlan, filter: SecretFilter): void {
  filter.publish([
    cluster,
    ...containers.flatMap(({ key, name, hostname = key, listen }) => [
      name,
      ...[key, hostname].flatMap((host) => [host, ...listen.map((port) => `http://${host}:${port}`)]),
    ]),
    ...readiness.nodes.flatMap(({ version }) => version ?? []),
  ]);
  for (const { definition } of apps) redactJson(definition, filter);
  for (const { argv } of containers) for (const argument of argv) redactArgument(argument, filter);
}

/** Teaches a filter the variables that the user gave a cluster's nodes. */
export function learnVariablesOf(spec: ClusterSpec, filter: SecretFilter): void {
  const { masters, agents, marathon, containers = [] } = spec;
  for (const node of [masters, ...agents, marathon]) learnVariables(node?.env ?? {}, filter);
  // The cluster's variables stay unexpanded, because its addresses are no secret.
  for (const [name, value] of containers.flatMap(({ env }) => Object.entries(env)))
    if (typeof value === "string") learnVariables({ [name]: unescaped(value) }, filter);
  for (const { privateEnv = {}, privateValues = [] } of containers) {
    learnVariables(privateEnv, filter);
    for (const value of privateValues) filter.learn(value);
  }
}

export function learnVariables(env: Readonly<Record<string, EnvValue>>, filter: SecretFilter): void {
  for (const [name, value] of Object.entries(env))
    if (typeof value === "string" && !filter.shows(name)) filter.learn(value);
}

/** Hides the values in one of a node's arguments, such as `--executor_environment_variables={...}`. */
export function redactArgument(argument: string, filter: SecretFilter): string {
  const [, name, value = ""] = /^--(\w+)=([^]*)$/.exec(argument) ?? [];
  return name === undefined ? filter.field(argument) : `--${name}=${redactFlag(name, value, filter)}`;
}

/** A flag's value is shown, unless it is JSON with values to hide. */
function redactFlag(name: string, value: string, filter: SecretFilter): string {
  return jsonIn(value) === undefined ? filter.field(value) : redactJson(value, filter, name);
}
