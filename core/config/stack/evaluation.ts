// Finds out which clusters a stack's program declares, by running it under Pulumi's mocks. Config files are loaded
// synchronously, so this cannot go through core/system/program.ts. Impure.
import { spawnSync } from "node:child_process";
import { statSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { orUndefined } from "../../base/errors";
import { isMapping, parseJson, valueAt } from "../../base/json";
import { clip } from "../../base/text";
import { redact } from "../../redaction/redact";
import { ConfigError, problemIn } from "../../validation/problem";
import type { Settings } from "../cluster/settings";
import { readSource, type YamlSource } from "../yaml/source";
import { encryptedPaths } from "./encrypted-values";
import { configFileVariable } from "./program-config";
import type { ProjectFile } from "./project-config";

/** A cluster as its program declares it. The `value` is a spec if the program has validated the settings itself. */
export interface EvaluatedCluster extends Settings {
  /** The keys whose values only an update knows. Each has a placeholder in `value`. */
  readonly unknown: readonly string[];
  /** Whether the hosts are the machines of a `GcpHosts`, whose addresses are placeholders. */
  readonly hasOwnMachines?: boolean;
  /** Whether its resource options can change its containers in ways that no setting shows. */
  readonly hasTransforms?: boolean;
}

export interface Evaluation {
  /** The program's working directory. */
  readonly folder: string;
  readonly clusters: readonly EvaluatedCluster[];
  /** The program's other resources, with their inputs as JSON. */
  readonly resources: readonly Readonly<Record<"type" | "name" | "inputs", string>>[];
  /** The program's unanswered queries to providers, other stacks or Pulumi ESC. */
  readonly queries: readonly string[];
}

/** The result that components/program/evaluation-main.ts writes to its file descriptor 3. */
export type EvaluationReply = Omit<Evaluation, "folder"> | { readonly failure: string };

export interface StackProgram {
  readonly stack: string;
  readonly project: ProjectFile;
  readonly config: ProjectFile;
}

export interface EvaluationOptions {
  /** Returns the text that the program gets for a `secure:` value. */
  readonly reveal: (ciphertext: string) => string;
  /** Whether a cluster will be started from the result, so that its hosts' private keys must be saved for ssh. */
  readonly savesKeys?: boolean;
  readonly env?: NodeJS.ProcessEnv;
  /** A folder that stands for `/`, because it has a copy of the program. The result does not mention it. */
  readonly root?: string | undefined;
  readonly timeoutSeconds?: number;
}

/** Thrown if the clusters of a stack's program cannot be determined. */
export class EvaluationError extends ConfigError {
  constructor(
    file: string,
    readonly reason: string,
    readonly remedy?: string,
  ) {
    const message = `the stack's program cannot be evaluated: ${reason}`;
    super([problemIn(file, "", message, remedy ?? "fix the program, or use a cluster file instead")]);
  }
}

/** Whether a project has a user's program. That of mesos-matrix itself deploys exactly the config. */
export function hasOwnProgram({ file, text }: ProjectFile): boolean {
  const { value } = readSource(text, file);
  const isOurs = valueAt(value, ["name"]) === "mesos-matrix";
  return !isOurs || !String(valueAt(value, ["main"])).endsWith("bin/program.js");
}

/** Set in an evaluated program, which must not evaluate itself again if it reads a matrix. */
const nestedVariable = "MESOS_MATRIX_EVALUATION";

/**
 * Runs a stack's program as `pulumi preview` would, but without Pulumi's engine, its state or any provider.
 * @throws EvaluationError
 */
export function evaluateProgram(program: StackProgram, options: EvaluationOptions): Evaluation {
  const { reveal, savesKeys = false, env = process.env, root = "", timeoutSeconds = 60 } = options;
  const revealed: string[] = [];
  const withoutRoot = (text: string): string => (root === "" ? text : text.replaceAll(root, ""));
  const failure = (reason: string, remedy?: string): EvaluationError =>
    new EvaluationError(program.config.file, clip(redact(withoutRoot(reason), revealed), 300), remedy);
  if (nestedVariable in env) throw failure("it reads its own stack as a matrix's cluster");
  const project = readSource(program.project.text, program.project.file);
  const config = readSource(program.config.text, program.config.file);
  const setting = (...path: string[]): string | undefined => {
    const value = valueAt(project.value, path);
    return typeof value === "string" || typeof value === "boolean" ? String(value) : undefined;
  };
  if ((setting("runtime", "name") ?? setting("runtime")) !== "nodejs")
    throw failure("its runtime is not nodejs");

  const top = root + dirname(resolve(program.project.file));
  const main = resolve(top, setting("main") ?? ".");
  const isFolder = orUndefined(() => statSync(main).isDirectory()) === true;
  const folder = isFolder ? main : dirname(main);
  const name = setting("name") ?? "";
  const { values, secretKeys } = givenConfig(name, project, config, (ciphertext) => {
    revealed.push(reveal(ciphertext));
    return revealed.at(-1) ?? "";
  });
  const { output, error, status, signal } = spawnSync(
    process.execPath,
    [
      ...(setting("runtime", "options", "nodeargs")?.match(/\S+/g) ?? []),
      join(__dirname, "../../../components/program/evaluation-main.js"),
      "--monitor=mock",
      isFolder ? "." : basename(main),
    ],
    {
      cwd: folder,
      env: {
        ...env,
        PWD: folder,
        [nestedVariable]: savesKeys ? "keys" : "",
        [configFileVariable]: root + resolve(program.config.file),
        PULUMI_CONFIG: JSON.stringify(values),
        PULUMI_CONFIG_SECRET_KEYS: JSON.stringify(secretKeys),
        PULUMI_NODEJS_PROJECT: name,
        PULUMI_NODEJS_STACK: program.stack,
        PULUMI_NODEJS_ROOT_DIRECTORY: top,
        PULUMI_NODEJS_TYPESCRIPT: setting("runtime", "options", "typescript") ?? "true",
        PULUMI_NODEJS_TSCONFIG_PATH: setting("runtime", "options", "tsconfig"),
        // Checking the types would take most of the time.
        PULUMI_NODEJS_TRANSPILE_ONLY: "true",
      },
      stdio: ["ignore", "ignore", "pipe", "pipe"],
      encoding: "utf8",
      maxBuffer: 64 * 1024 * 1024,
      timeout: timeoutSeconds * 1000,
      killSignal: "SIGKILL",
    },
  );
  const [, , stderr, written] = (output as (string | null)[] | null) ?? [];
  const reply = parseJson(withoutRoot(written ?? "")) as EvaluationReply | undefined;
  if (reply === undefined) {
    const code = (error as NodeJS.ErrnoException | undefined)?.code;
    if (code === "ETIMEDOUT") throw failure(`it timed out after ${timeoutSeconds} s`);
    if (code === "ENOENT") throw failure(`${folder} does not exist`);
    const [line = ""] = (error?.message ?? stderr ?? "").trim().split("\n");
    throw failure(`it exited early, with ${signal ?? `code ${status}`}${line && `: ${line}`}`);
  }
  if ("failure" in reply) throw failure(reply.failure, "fix the program, or install its packages");
  const imports = valueAt(config.value, ["environment"]) === undefined ? [] : ["its ESC environment"];
  return { ...reply, folder: withoutRoot(folder), queries: [...imports, ...reply.queries] };
}

/** Merges a project's config with a stack's, in the form in which Pulumi passes it to a program. */
function givenConfig(
  name: string,
  project: YamlSource,
  stack: YamlSource,
  reveal: EvaluationOptions["reveal"],
): { readonly values: Record<string, string>; readonly secretKeys: string[] } {
  const values: Record<string, string> = {};
  const secretKeys: string[] = [];
  const open = (_: string, value: unknown): unknown =>
    encryptedPaths(value)[0]?.length === 0 ? reveal(String(valueAt(value, ["secure"]))) : value;
  for (const source of [project, stack]) {
    const entries = valueAt(source.value, ["config"]);
    for (const [short, entry] of Object.entries(isMapping(entries) ? entries : {})) {
      // In a project, a mapping declares the key, and has the value in one of two fields.
      const field = source === project && isMapping(entry) ? ["default" in entry ? "default" : "value"] : [];
      const value = valueAt(entry, field);
      if (value === undefined) continue;
      const key = short.includes(":") ? short : `${name}:${short}`;
      const clear: unknown = JSON.parse(JSON.stringify(value, open));
      const typed = source.textAt(["config", short, ...field]) ?? JSON.stringify(clear);
      values[key] = typeof clear === "string" ? clear : typed;
      if (encryptedPaths(value).length > 0) secretKeys.push(key);
    }
  }
  return { values, secretKeys };
}
