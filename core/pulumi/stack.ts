// This module loads Pulumi's SDK, which is slow. Code that only sometimes needs Pulumi should
// therefore load this module lazily, with `import()`.
import * as path from "node:path";
import {
  type EngineEvent,
  LocalWorkspace,
  PulumiCommand,
  type PulumiFn,
  Stack,
  StackAlreadyExistsError,
  StackNotFoundError,
} from "@pulumi/pulumi/automation";
import type { Ownership } from "../plan/inputs";
import { typeAndName } from "../plan/logical-names";
import { prepareState } from "./environment";
import { isSummary, readableDiagnostic, shortened } from "./failure";
import { PreconditionError } from "../engine/precondition";
import { noPulumi } from "./plugins";
import { helperVariables } from "../engine/helper-command";
import { catchRefusal, takeRefusal } from "./program-refusal";
import { withoutDeadAgent } from "./ssh-agent";
import { prepareStackFolder } from "./stack-folder";
import { backendOf, backendText, defaultBackend, isPrivate, variablesFor } from "./backend-choice";
import { projectAround, searchBackends, warnOf } from "./backend-search";
import { clearLocks, StackLockedError, withStackLock } from "./stack-lock";
import { readStack, unreadable } from "./stack-state";
import { concurrentChangeText } from "./up-outcome";
import { project, type StackState } from "./state";
import { addedVariables, environment } from "../engine/own-environment";

/** The `run` method of PulumiCommand, which the SDK's type declarations omit. */
interface Runner {
  run: (args: readonly string[], cwd: string, env: object, ...rest: unknown[]) => Promise<unknown>;
}

/** A stack that the caller has already read. `state` is undefined if the stack does not exist. */
interface Read {
  readonly state: StackState | undefined;
}

const commands = new Map<string | undefined, Promise<PulumiCommand>>();

/** Returns the Pulumi CLI that was chosen at installation, or else the one on PATH. */
function pulumiCommand(): Promise<PulumiCommand> {
  const root = environment().MESOS_MATRIX_PULUMI_ROOT;
  prepareState();
  const command =
    commands.get(root) ??
    PulumiCommand.get(root === undefined ? {} : { root }).then(withShortErrors, (error: unknown) => {
      throw new PreconditionError(noPulumi(), { cause: error });
    });
  commands.set(root, command);
  return command;
}

/**
 * Wraps `run`, which every Pulumi call goes through, so that callers get short errors instead of the SDK's
 * full dump, and never fail on the lock of our own dead process.
 */
function withShortErrors(found: PulumiCommand): PulumiCommand {
  const cli = found as PulumiCommand & Runner;
  const run = cli.run.bind(cli);
  cli.run = (args, cwd, env, ...rest) => {
    const start = (): Promise<unknown> => run(args, cwd, env, ...rest);
    const name = path.basename(cwd);
    const cancel = (): Promise<unknown> => run(["cancel", "--yes", "--stack", name], cwd, env);
    const locks = /^(?:up|refresh|destroy|stack init)\b/.test(args.join(" "));
    return (locks ? withStackLock(name, start, cancel) : start()).catch((error: unknown) => {
      throw takeRefusal(args) ?? shortened(error, args);
    });
  };
  return cli;
}

async function workspaceOf(
  name: string,
  { state }: Read,
  program: PulumiFn,
  env: object,
): Promise<LocalWorkspace> {
  const workspace = await LocalWorkspace.create({
    pulumiCommand: await pulumiCommand(),
    workDir: prepareStackFolder(name, state),
    envVars: { ...addedVariables(), ...helperVariables(), ...variablesFor(backendOf(name)), ...env },
    program,
  });
  // This saves a start of the CLI. The stack is known to exist, and every command names it.
  workspace.selectStack = () => Promise.resolve();
  return workspace;
}

async function read(name: string): Promise<Read> {
  const answer = await readStack(name, backendOf(name), { mayBeNew: true });
  if (answer.kind === "unknown") throw new PreconditionError(answer.why);
  return { state: answer.kind === "found" ? answer.state : undefined };
}

/** Saves the start of the CLI with which every update reads its `summary`, which is then undefined. */
function skipHistory(stack: Stack): Stack {
  stack.info = () => Promise.resolve(undefined);
  return stack;
}

/** Saves the two starts of the CLI with which `up` reads its `outputs`, which are then empty. The state keeps them. */
export function skipOutputs(stack: Stack): void {
  stack.outputs = () => Promise.resolve({});
}

/**
 * Creates the stack, or selects the existing one of that name.
 * @throws StackLockedError
 */
export async function openStack(
  name: string,
  program: PulumiFn,
  env: Readonly<Record<string, string>> = {},
  known?: Read,
): Promise<{ readonly stack: Stack; readonly existed: boolean }> {
  const lock = await clearLocks(name);
  if (typeof lock === "object") throw new StackLockedError(lock.refusal);
  const found = known ?? (await read(name));
  const workspace = await workspaceOf(name, found, catchRefusal(program), env);
  if (found.state !== undefined)
    return { stack: skipHistory(await Stack.select(name, workspace)), existed: true };
  try {
    return { stack: skipHistory(await Stack.create(name, workspace)), existed: false };
  } catch (error) {
    throw error instanceof StackAlreadyExistsError ? new StackLockedError(concurrentChangeText(name)) : error;
  }
}

/** The existing stack of that name, or undefined. */
export async function findStack(name: string, known?: Read): Promise<Stack | undefined> {
  const found = known ?? (await read(name));
  if (found.state === undefined) return undefined;
  const workspace = await workspaceOf(name, found, () => Promise.resolve(), await withoutDeadAgent());
  return skipHistory(await Stack.select(name, workspace));
}

/**
 * Finds a stack of the Pulumi project in a folder, where Pulumi would or else in our local backend. The stack
 * runs that project's Pulumi program rather than an inline one.
 * @throws PreconditionError if a backend that may have the stack cannot be read
 */
export async function projectStack(name: string, workDir = process.cwd()): Promise<Stack | undefined> {
  const place = { workDir, pulumiCommand: await pulumiCommand() };
  const variables = {
    ...addedVariables(),
    ...helperVariables(),
    ...(await withoutDeadAgent()),
    // Put our Node first on PATH. Pulumi runs the project's program with the first Node that it finds,
    // which may be too old.
    PATH: [path.dirname(process.execPath), process.env.PATH].join(":"),
  };
  const answer = await searchBackends<Stack>(async (url) => {
    // Only Pulumi Cloud has organizations.
    if (isPrivate(url) && /^(?!organization\/).*\//.test(name)) return { kind: "absent" };
    try {
      const options = { ...place, envVars: { ...variables, ...variablesFor(url) } };
      const stack = await LocalWorkspace.selectStack({ stackName: name, workDir: place.workDir }, options);
      if (url !== defaultBackend() && (await readStack(name, defaultBackend())).kind === "found")
        warnOf(
          { why: `the local backend has a stack ${name} too` },
          `using ${backendText(url)}, as Pulumi would`,
        );
      return { kind: "found", stack };
    } catch (error) {
      return error instanceof StackNotFoundError
        ? { kind: "absent" }
        : unreadable(`the stack ${name}`, url, error);
    }
  }, projectAround(workDir));
  if (answer.kind === "unknown") throw new PreconditionError(answer.why);
  return answer.kind === "found" ? answer.stack : undefined;
}

/** Reads the ownership labels, if any, from the config of a `pulumi up` stack. */
export async function configuredOwnership(stack: Stack, otherwise: Ownership): Promise<Ownership> {
  const { config = {} } = await stack.workspace.stackSettings(stack.name);
  const kept = (key: keyof Ownership): string | undefined => {
    const value: unknown = config[`${project}:${key}`];
    return typeof value === "string" ? value : undefined;
  };
  return {
    run: kept("run") ?? otherwise.run,
    cell: kept("cell") ?? otherwise.cell,
    expires: kept("expires") ?? otherwise.expires,
  };
}

/** The text of an engine error event, prefixed with its resource's name. Undefined for other events. */
export function errorText(event: EngineEvent): string | undefined {
  const { severity, message = "", urn = "" } = event.diagnosticEvent ?? {};
  const text = readableDiagnostic(message);
  if (severity !== "error" || isSummary(text)) return undefined;
  return urn === "" || urn.includes("::pulumi:pulumi:Stack::") ? text : `${typeAndName(urn)[1]}: ${text}`;
}
