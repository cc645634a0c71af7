// This module loads Pulumi's SDK, which is slow. Code that only sometimes needs Pulumi should
// therefore load this module lazily, with `import()`.
import * as path from "node:path";
import { pathToFileURL } from "node:url";
import { getStack, RunError, runtime } from "@pulumi/pulumi";
import {
  type EngineEvent,
  LocalWorkspace,
  PulumiCommand,
  type PulumiFn,
  Stack,
  StackAlreadyExistsError,
} from "@pulumi/pulumi/automation";
import { removalVariable, typeAndName } from "../model/logical-names";
import { prepareState, withoutDeadAgent } from "./environment";
import { isSummary, readableDiagnostic, requireKnown, shortened } from "./failure";
import { requireFinishedPrograms, withCheckedAnswer } from "./finished-program";
import { PreconditionError } from "../base/errors";
import { noPulumi } from "./plugins";
import { helperVariables } from "../system/helper-command";
import { prepareStackFolder } from "./stack-folder";
import { backendOf, isService, nameInPulumi, shortName, useBackend, variablesFor } from "./backend-choice";
import type { Located } from "./locate-stack";
import { clearLocks, concurrentChangeText, StackLockedError, withStackLock } from "./stack-lock";
import { inDefaultOrganization, readStack } from "./stack-state";
import { project, type StackState } from "./state";
import { guardedFolder } from "../system/temp-folders";
import { addedVariables, environment } from "../system/own-environment";
import { isPrecondition } from "../connection/failure";

/** The `run` method of PulumiCommand, which the SDK's type declarations omit. */
interface Runner {
  run: (args: readonly string[], cwd: string, env: object, ...rest: unknown[]) => Promise<unknown>;
}

/** A stack that the caller has already read. `state` is undefined if the stack does not exist. */
interface Read {
  readonly state: StackState | undefined;
}

/** No cluster can have this name. */
const scratchStack = "Scratch";

const commands = new Map<string | undefined, Promise<PulumiCommand>>();

/** The errors that inline programs threw, keyed by stack name. */
const refusals = new Map<string, Error>();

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
  const locking: Runner["run"] = (args, cwd, env, ...rest) => {
    const start = (): Promise<unknown> => run(args, cwd, env, ...rest);
    const name = path.basename(cwd);
    const cancel = (): Promise<unknown> => run(["cancel", "--yes", "--stack", nameInPulumi(name)], cwd, env);
    const locks = /^(?:up|refresh|destroy|stack init)\b/.test(args.join(" ")) && !args.includes(scratchStack);
    return (locks ? withStackLock(name, start, cancel) : start()).catch((error: unknown) => {
      throw takeRefusal(args) ?? shortened(error, args);
    });
  };
  cli.run = (args, ...rest) => withCheckedAnswer(args, (checked) => locking(checked, ...rest));
  return cli;
}

/**
 * Wraps an inline program, and saves any PreconditionError that it throws so that `takeRefusal` can return it.
 * Otherwise Pulumi's SDK would print the error with a stack trace and return only its text.
 */
export function catchRefusal<Outputs>(program: () => Promise<Outputs>): () => Promise<Outputs> {
  return async () => {
    try {
      return await program();
    } catch (error) {
      if (!isPrecondition(error)) throw error;
      refusals.set(getStack(), error);
      throw new RunError("stopped before any change");
    }
  };
}

/** Returns the error that `catchRefusal` saved for the stack named in these Pulumi arguments, if any. */
function takeRefusal(args: readonly string[]): Error | undefined {
  const stack = shortName(args[args.indexOf("--stack") + 1] ?? "");
  const error = refusals.get(stack);
  refusals.delete(stack);
  return error;
}

async function workspaceOf(
  name: string,
  { state }: Read,
  program: PulumiFn,
  env: object,
): Promise<LocalWorkspace> {
  return LocalWorkspace.create({
    pulumiCommand: await pulumiCommand(),
    workDir: prepareStackFolder(name, state),
    envVars: {
      // A program may have created this stack. Our commands ask for consent themselves.
      [removalVariable]: name,
      ...addedVariables(),
      ...helperVariables(),
      ...variablesFor(backendOf(name)),
      ...env,
    },
    program,
  });
}

/** Saves the start of the CLI that selects a stack. The stack is known to exist, and every command names it. */
async function existing(inPulumi: string, workspace: LocalWorkspace): Promise<Stack> {
  workspace.selectStack = () => Promise.resolve();
  return requireFinishedPrograms(await Stack.select(inPulumi, workspace));
}

async function read(name: string): Promise<Read> {
  const answer = requireKnown(await readStack(nameInPulumi(name), backendOf(name), { mayBeNew: true }));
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
  const existed = found.state !== undefined;
  if (!existed) await create(name, workspace);
  return { stack: skipHistory(await existing(nameInPulumi(name), workspace)), existed };
}

/** Creates a stack, and makes this process use its full name, because the default organization may change at any time. */
async function create(name: string, workspace: LocalWorkspace): Promise<void> {
  await workspace.createStack(nameInPulumi(name)).catch((error: unknown) => {
    throw error instanceof StackAlreadyExistsError ? new StackLockedError(concurrentChangeText(name)) : error;
  });
  const url = backendOf(name);
  if (!isService(url) || nameInPulumi(name) !== name) return;
  const created = await inDefaultOrganization(name, url);
  if (typeof created !== "string") throw new PreconditionError(created?.why ?? concurrentChangeText(name));
  useBackend(name, url, created);
}

/** The existing stack of that name, or undefined. */
export async function findStack(name: string, known?: Read): Promise<Stack | undefined> {
  const found = known ?? (await read(name));
  if (found.state === undefined) return undefined;
  const workspace = await workspaceOf(name, found, () => Promise.resolve(), await withoutDeadAgent());
  return skipHistory(await existing(nameInPulumi(name), workspace));
}

/** Opens a stack of the Pulumi project in a folder. It runs that project's program rather than an inline one. */
export async function openProjectStack({ name, url }: Located, workDir: string): Promise<Stack> {
  const envVars = {
    ...addedVariables(),
    ...helperVariables(),
    ...(await withoutDeadAgent()),
    // Put our Node first on PATH. Pulumi runs the project's program with the first Node that it finds,
    // which may be too old.
    PATH: [path.dirname(process.execPath), process.env.PATH].join(":"),
    ...variablesFor(url),
  };
  return existing(
    name,
    await LocalWorkspace.create({ workDir, pulumiCommand: await pulumiCommand(), envVars }),
  );
}

/** Calls a function that needs Pulumi's providers, in the preview of an empty stack that is then thrown away. */
export async function inScratchProgram<Result>(work: () => Promise<Result>): Promise<Result> {
  using folder = guardedFolder("stack");
  // This may be a user's process, which lacks `no_grpc_proxy`. The SDK's type declarations omit its options for gRPC.
  const { grpcChannelOptions, grpcClientOptions } = runtime as Partial<
    Record<`grpc${string}Options`, object>
  >;
  for (const options of [grpcChannelOptions, grpcClientOptions])
    Object.assign(options ?? {}, { "grpc.enable_http_proxy": 0 });
  let result: Promise<Result> | undefined;
  const program = async (): Promise<void> => {
    result = work();
    await result.catch(() => undefined);
  };
  const workspace = await LocalWorkspace.create({
    pulumiCommand: await pulumiCommand(),
    workDir: folder.path,
    projectSettings: { name: project, runtime: "nodejs" },
    envVars: {
      ...addedVariables(),
      PULUMI_BACKEND_URL: pathToFileURL(folder.path).href,
      PULUMI_CONFIG_PASSPHRASE: "the stack stores nothing",
    },
    program,
  });
  await (await Stack.create(scratchStack, workspace)).preview({ suppressOutputs: true });
  if (result === undefined) throw new Error("Pulumi did not run the program");
  return await result;
}

/** The text of an engine error event, prefixed with its resource's name. Undefined for other events. */
export function errorText(event: EngineEvent): string | undefined {
  const { severity, message = "", urn = "" } = event.diagnosticEvent ?? {};
  const text = readableDiagnostic(message);
  if (severity !== "error" || isSummary(text)) return undefined;
  return urn === "" || urn.includes("::pulumi:pulumi:Stack::") ? text : `${typeAndName(urn)[1]}: ${text}`;
}
