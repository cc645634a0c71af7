import { advise } from "../base/advice";
import { collectOutput, type ProgramEnd, runProgram, startProgram } from "../system/program";
import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import type { MountSpec } from "../model/spec/spec";
import { type EngineChoice, engineChoice, isTcp } from "./engine-choice";
import { perEngine, selectedMachine } from "../system/machine-selection";

/** Thrown if a docker command fails. The message includes the client's error output. */
export class DockerError extends Error {
  override readonly name = "DockerError";
}

export class DockerTimeoutError extends DockerError {}

export const noEngineText = "no Docker engine answers";

/** Thrown if the docker client is not installed or cannot reach an engine. */
export class NoEngineError extends DockerError {
  /** @param choice the user's setting that led the client to this engine */
  constructor(
    readonly detail: string,
    { choice, ...options }: ErrorOptions & { readonly choice?: EngineChoice | undefined } = {},
  ) {
    const where = choice === undefined ? "" : `: ${choice.text}`;
    super(`${noEngineText}${where} (${detail})\n${noEngineRemedy(detail, choice)}`, options);
  }
}

const noClient = "there is no docker client on PATH";

function noEngineRemedy(detail: string, choice: EngineChoice | undefined): string {
  if (detail === noClient) return "install Docker, or put its client on PATH";
  if (isDenied(detail)) return deniedRemedy;
  return choice === undefined ? "start Docker" : choiceRemedy(choice);
}

/** Whether the client's error says that the engine's socket is closed to this user. */
export function isDenied(detail: string): boolean {
  return /permission denied/i.test(detail) && !detail.includes("ssh");
}

export const deniedRemedy = "add your user to the group docker, and log in again";

function choiceRemedy({ undo }: EngineChoice): string {
  return `start that engine, or go back to this machine's own: ${undo}`;
}

/** Matches the client's errors for an unreachable engine. Docker 29 says "failed to connect to the docker API". */
const unreachable =
  /cannot connect to the docker daemon|failed to connect to the docker API|error during connect|permission denied while trying to connect|unable to resolve docker endpoint|^Failed to initialize: |unable to parse docker host/i;

/**
 * Matches the error for an engine whose API is too old or too new for the docker client. For example, clients 29.0 to 29.2
 * require API version 1.44 or later, but Debian 12's engine supports only 1.41.
 */
const otherApi =
  /client version [\d.]+ is too (?:new|old)\. M(?:ax|in)imum supported API version is (1\.\d+)|API version (1\.\d+) is not supported by this client/;

/** Podman sets a container up when the client attaches. If that fails, this is all that the client says. */
const attachFailed = "unable to upgrade to tcp, received 500";

/**
 * The DOCKER_API_VERSION to use for each engine that rejected the client's default API version, keyed by engine
 * address.
 */
const pinnedApis = perEngine(() => new Map<string | undefined, string>());
const checkedEngines = perEngine(() => new Map<string | undefined, Promise<unknown>>());

export interface DockerOptions {
  /** The engine's address. By default the client uses DOCKER_HOST, its current context or the default socket. */
  readonly engine?: string | undefined;
  /** The folder that holds the client's settings and logins. Defaults to the user's own config folder. */
  readonly config?: string | undefined;
  /** The timeout in seconds. Default: 30. */
  readonly timeout?: number;
  readonly signal?: AbortSignal | undefined;
  /** A failure is ignored if the command's stderr matches this pattern. */
  readonly ignoreError?: RegExp;
  /** Extra environment variables for the docker client. Use `--env NAME` to pass one on to a container. */
  readonly env?: Readonly<Record<string, string>>;
  /** Whether to include stderr in the result. `docker logs` needs this, because it replays the container's stderr. */
  readonly both?: boolean;
  /** Keeps Ctrl-C from reaching the client. */
  readonly detached?: boolean;
}

/**
 * Runs a docker command and returns its standard output. To list or inspect objects, use docker-queries.ts instead.
 * @throws NoEngineError if no engine answers; DockerError if the command fails or times out
 */
export async function docker(args: readonly string[], options: DockerOptions = {}): Promise<string> {
  const { engine, signal, timeout = 30, detached = false } = options;
  const pinned = pinnedApis().has(engine);
  const env = { ...apiVariable(engine), ...options.env };
  const result = await runProgram("docker", dockerArgs(args, options), { timeout, signal, env, detached });
  const { code, stdout, stderr } = result;
  // `docker info --format` exits with 0 even if the engine rejects the API version, so always check its stderr.
  const refused = code !== 0 || args[0] === "info" ? otherApi.exec(stderr) : null;
  if (refused !== null && !pinned) {
    pinnedApis().set(engine, refused[1] ?? refused[2] ?? "");
    return docker(args, options);
  }
  if (code !== 0 && options.ignoreError?.test(stderr) !== true)
    throw dockerFailure(args, result, timeout, engine);
  return options.both === true ? `${stdout}${stderr}` : stdout;
}

/**
 * Returns the DOCKER_API_VERSION variable for an engine, if an earlier command showed that the engine needs it. Also
 * clears the user's DOCKER_DEFAULT_PLATFORM, with which the client refuses to run our images of any other platform, and
 * the variables with which it would speak TLS on a socket.
 */
export function apiVariable(engine?: string): Readonly<Record<string, string>> {
  const version = pinnedApis().get(engine);
  const ofTls = isTcp(engine ?? process.env.DOCKER_HOST ?? "") ? [] : ["DOCKER_TLS", "DOCKER_TLS_VERIFY"];
  const cleared = ["DOCKER_DEFAULT_PLATFORM", ...ofTls].filter((name) => name in process.env);
  return {
    ...(version === undefined ? {} : { DOCKER_API_VERSION: version }),
    ...Object.fromEntries(cleared.map((name) => [name, ""])),
  };
}

/**
 * Probes the engine, and returns the DOCKER_API_VERSION variable if it needs one. Used for streaming commands, which
 * cannot be retried after a version mismatch.
 */
export async function checkedApiVariable(engine?: string): Promise<ReturnType<typeof apiVariable>> {
  // Ignore other failures here. The caller's own command will run into them and report them.
  const checked =
    checkedEngines().get(engine) ?? docker(["version"], { engine, timeout: 10 }).catch(() => undefined);
  checkedEngines().set(engine, checked);
  await checked;
  return apiVariable(engine);
}

/**
 * Returns a container's last log lines with timestamps, with stdout and stderr merged in time order.
 * @param since an ISO time; older lines are omitted
 */
export async function timedLines(
  container: string,
  count: number,
  engine?: string,
  since?: string,
): Promise<string[]> {
  const from = since === undefined ? [] : ["--since", since];
  const words = ["logs", "--timestamps", "--tail", String(count), ...from, container];
  const text = await docker(words, { both: true, engine }).catch((error: unknown) => {
    if (!(error instanceof DockerError) || !error.message.includes("does not support reading")) throw error;
    throw new DockerError(
      "the Docker engine keeps no readable logs\nset log-driver to local or json-file in its daemon.json",
      { cause: error },
    );
  });
  const lines = text.split("\n").filter((line) => line !== "");
  return lines.sort(byTime).slice(-count);
}

/** Compares two lines of `docker logs --timestamps` by their timestamps. */
export function byTime(a: string, b: string): number {
  return stamp(a) < stamp(b) ? -1 : stamp(a) > stamp(b) ? 1 : 0;
}

/** Returns a container's last log lines, without timestamps. */
export async function lastLines(container: string, count: number, engine?: string): Promise<string[]> {
  return (await timedLines(container, count, engine)).map((line) => line.slice(stamp(line).length + 1));
}

/** Returns the timestamp at the start of a Docker log line: `2026-11-23T15:46:36.216000000Z`. */
export function stamp(line: string): string {
  return line.split(" ", 1)[0] ?? "";
}

/** Prepends the `--config` and `--host` options to a docker command's arguments. */
export function dockerArgs(
  args: readonly string[],
  { engine, config }: Pick<DockerOptions, "engine" | "config">,
): string[] {
  return [
    ...(config === undefined ? [] : ["--config", config]),
    ...(engine === undefined ? [] : ["--host", engine]),
    ...args,
  ];
}

/**
 * Builds the error for a docker command that failed.
 * @param timeout the command's time limit in seconds
 * @param engine the engine's address, unless the client chose it
 */
export function dockerFailure(
  args: readonly string[],
  end: ProgramEnd,
  timeout: number,
  engine?: string,
): DockerError {
  const { code, startError } = end;
  const command = `docker ${args[0] ?? ""}`;
  const stderr = end.stderr.trim();
  const choice = (engine ?? selectedMachine()) === undefined ? engineChoice() : undefined;
  if (end.timedOut) {
    // Any engine answers these at once, so the address may lead nowhere.
    const isProbe = choice !== undefined && ["version", "info"].includes(args[0] ?? "");
    const where = isProbe ? `\n${choice.text}\n${choiceRemedy(choice)}` : "";
    return new DockerTimeoutError(`${command}: timed out after ${timeout} s${where}`);
  }
  if (startError?.code === "ENOENT") return new NoEngineError(noClient, { cause: startError });
  if (unreachable.test(stderr)) return new NoEngineError(stderr, { choice });
  const silent = startError?.message ?? (code === undefined ? "was killed" : `exited with code ${code}`);
  const text = stderr.replace(/\s*(?:Run|See) 'docker [\w ]*--help'.*$/, "");
  if (args[0] === "run" && text.includes(attachFailed))
    return new DockerError(
      `the engine could not start a container (${text})\nrun ${advise("doctor")} to see why`,
    );
  return new DockerError(`${command}: ${text === "" ? silent : text}`);
}

/** Options for a long-running docker command whose output is reported line by line. */
interface StreamOptions extends Pick<DockerOptions, "engine" | "config" | "signal" | "both" | "env"> {
  /** The timeout in seconds. */
  readonly timeout: number;
  readonly stdin?: Readable;
  readonly onLine?: (line: string, stream: "stdout" | "stderr") => void;
}

/**
 * Runs a docker command to completion, and returns the tail of its standard output.
 * @throws DockerError if the command fails or times out, or the signal's reason if it is aborted
 */
export async function dockerStream(args: readonly string[], options: StreamOptions): Promise<string> {
  const { engine, signal, stdin, timeout } = options;
  const env = { ...(await checkedApiVariable(engine)), ...options.env };
  signal?.throwIfAborted();
  const { child, ended } = startProgram("docker", dockerArgs(args, options), {
    stdio: [stdin === undefined ? "ignore" : "pipe", "pipe", "pipe"],
    env,
    timeout,
    signal,
  });
  const stdout = collectOutput(child.stdout);
  for (const stream of options.both === true ? (["stdout", "stderr"] as const) : (["stdout"] as const)) {
    const input = child[stream];
    if (input !== null) createInterface({ input }).on("line", (line) => options.onLine?.(line, stream));
  }
  if (child.stdin !== null) stdin?.pipe(child.stdin);
  const end = await ended;
  stdin?.destroy();
  if (end.code === 0) return stdout();
  // `--rm` does not apply to a container that never started.
  if (args[0] === "run" && args.includes("--name") && end.stderr.includes(attachFailed)) {
    const name = args[args.indexOf("--name") + 1] ?? "";
    await docker(["rm", "--force", name], { engine, detached: true }).catch(() => undefined);
  }
  signal?.throwIfAborted();
  throw dockerFailure(args, end, timeout, engine);
}

/** Progress reporting and cancellation for work that may take minutes. */
export interface WorkOptions {
  readonly onProgress: (line: string) => void;
  readonly signal: AbortSignal | undefined;
}

/**
 * Builds the docker arguments for a bind mount. If `shared` is set, submounts propagate between the container and the
 * host.
 */
export function bindMountArgs({
  source,
  target,
  readOnly,
  shared,
}: MountSpec & { readonly shared?: true }): string[] {
  const fields = ["type=bind", `source=${source}`, `target=${target}`, ...(readOnly ? ["readonly"] : [])];
  if (shared === true) fields.push("bind-propagation=rshared");
  // Quote the fields, because the docker client parses the `--mount` value as a line of CSV.
  const quoted = fields.map((field) => (/[",\n]/.test(field) ? `"${field.replaceAll('"', '""')}"` : field));
  return ["--mount", quoted.join(",")];
}

/**
 * Whether a container failed because the engine cannot see a path on this machine. The second message comes
 * from Docker Desktop, for a folder that is not shared with its virtual machine.
 */
export function isMissingBindSource(error: unknown): boolean {
  return error instanceof DockerError && /bind source path does not exist|mounts denied/i.test(error.message);
}

/**
 * Runs a command as root in a temporary container without a network, and returns its output.
 * @param options further options of `docker run`, such as the volumes that the command works on
 */
export function runAsRoot(
  image: string,
  [program, ...args]: readonly [string, ...string[]],
  options: readonly string[],
  engine: string | undefined,
): Promise<string> {
  const isolated = ["--rm", "--user", "0", "--network", "none"];
  return docker(["run", ...isolated, ...options, "--entrypoint", program, image, ...args], { engine });
}
