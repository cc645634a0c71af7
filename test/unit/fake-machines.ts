// Docker engines, ssh hosts and Pulumi backends in memory, for tests of the code that reads a cluster's state.
import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { mock } from "node:test";
import type { ProgramOptions, ProgramResult } from "../../core/engine/program";
import { HostError, SshLink } from "../../core/engine/ssh/link";
import type { Reachable } from "../../core/engine/ssh/login";
import type { CommandResult } from "../../core/engine/ssh/session";
import type { ClusterObject } from "../../core/inventory/engine-labels";
import { removeRecordedHosts } from "../../core/inventory/host-record";
import { localBackend, useBackend } from "../../core/pulumi/backend-choice";
import { projectAround } from "../../core/pulumi/backend-search";
import { stackFolder } from "../../core/pulumi/stack-folder";
import { project as ownProject, type StackState } from "../../core/pulumi/state";
import { withEnv } from "../helpers/with-env";

export const localEngine = "tcp://local.invalid";

/** An object on a fake engine. */
export interface FakeObject extends Pick<ClusterObject, "kind" | "id" | "name" | "labels"> {
  readonly state?: string;
  readonly argv?: readonly string[];
  /** The host paths that a container mounts. */
  readonly mounts?: readonly string[];
  /** The error with which the engine refuses to remove it. */
  readonly stuck?: string;
}

const restorations: (() => void)[] = [];

/** Replaces one export of a module until the end of a test that has `useFakeMachines`. */
export function stub(module: string, name: string, replacement: (...args: never[]) => unknown): void {
  const exported = createRequire(__filename)(`../../${module}`) as Record<string, unknown>;
  const original = exported[name];
  assert.ok(original, `${module} does not export ${name}`);
  restorations.unshift(() => (exported[name] = original));
  exported[name] = replacement;
}

/** Gives each test of a `describe` its own state folder, working directory and machines. The cluster's name is `c`. */
export function useFakeMachines(): FakeMachines {
  const machines = new FakeMachines();
  beforeEach(() => machines.start());
  afterEach(() => machines.stop());
  return machines;
}

class FakeMachines {
  folder = "";
  /** The objects of each engine, by `local` or the key of its host. */
  engines: Record<string, FakeObject[]> = {};
  /** The hosts that refuse a login, and those whose engine does not answer. */
  silent: string[] = [];
  withoutEngine: string[] = [];
  /** The backends and stacks that Pulumi cannot read, or `ls` for the list of stacks. */
  unreadable: string[] = [];
  /** The arguments of each Pulumi command, without its folder. */
  pulumiCalls: string[] = [];
  /** Each Docker command that is not a query, after the name of its engine. */
  dockerCalls: string[] = [];
  dockerVersion: object = { Version: "28.1.0" };
  /** The hosts that were logged in to. */
  logins: string[] = [];
  /** The warnings that other modules passed to `warnOf`. */
  warnings: string[] = [];
  /** Answers the commands that run on a host. */
  onHost: (host: string, command: string) => Partial<CommandResult> = () => ({});
  #stacks: { url: string; project: string; name: string; state: StackState }[] = [];
  #login = "";
  #cleanUp: (() => void)[] = [];

  start(): void {
    Object.assign(this, new FakeMachines());
    this.#stacks = [];
    this.folder = realpathSync(mkdtempSync(path.join(os.tmpdir(), "mesos-matrix-state-")));
    const environment = withEnv({
      XDG_STATE_HOME: this.folder,
      DOCKER_HOST: localEngine,
      PULUMI_CREDENTIALS_PATH: this.folder,
      PULUMI_BACKEND_URL: undefined,
      PULUMI_STACK: undefined,
      SSH_AUTH_SOCK: undefined,
    });
    const cwd = process.cwd();
    process.chdir(this.folder);
    this.#cleanUp = [() => process.chdir(cwd), () => environment[Symbol.dispose]()];
    stub("core/engine/program", "runProgram", (program: string, args: string[], options: ProgramOptions) => {
      const answer = program === "docker" ? this.#docker(args) : this.#pulumi(args, options);
      return Promise.resolve({ code: 0, stdout: "", stderr: "", ...answer });
    });
    stub("core/pulumi/backend-search", "warnOf", ({ why }: { why: string }, instead: string) =>
      this.warnings.push(`${why}\n${instead}`),
    );
    mock.method(SshLink, "open", (host: Reachable) => this.#link(host));
  }

  stop(): void {
    mock.reset();
    for (const restore of restorations.splice(0)) restore();
    useBackend("c", undefined);
    removeRecordedHosts("c");
    for (const step of this.#cleanUp) step();
    rmSync(this.folder, { recursive: true });
  }

  /** Writes a file, with a path that is absolute or relative to the test's folder. */
  write(file: string, content: string | object): string {
    const absolute = path.resolve(this.folder, file);
    mkdirSync(path.dirname(absolute), { recursive: true });
    writeFileSync(absolute, typeof content === "string" ? content : JSON.stringify(content));
    return absolute;
  }

  record(record: { readonly name: string }): void {
    this.write(path.join(stackFolder(record.name), "cluster.json"), record);
  }

  addStack(name: string, state: StackState, url = localBackend(), project = ownProject): void {
    this.#stacks.push({ url, project, name, state });
    if (url !== localBackend() || project !== ownProject) return;
    const file = path.join(new URL(url).pathname, ".pulumi/stacks", project, `${name}.json`);
    this.write(file, { checkpoint: { latest: state } });
  }

  logIn(url: string): void {
    this.#login = url;
    this.write("credentials.json", { current: url });
  }

  /** Creates a Pulumi project in the test's folder, and makes it the working directory. */
  enterProject(name: string, more = ""): string {
    const folder = path.dirname(this.write(`${name}/Pulumi.yaml`, `name: ${name}\n${more}`));
    mkdirSync(path.join(new URL(localBackend()).pathname, ".pulumi"), { recursive: true });
    process.chdir(folder);
    return folder;
  }

  namesOn(engine: string): string[] {
    return (this.engines[engine] ?? []).map(({ name }) => name).sort();
  }

  #link(host: Reachable): Promise<object> {
    if (this.silent.includes(host.key)) return Promise.reject(new HostError(`${host.key} does not answer`));
    this.logins.push(host.key);
    const run = (...words: unknown[]): Promise<CommandResult> =>
      Promise.resolve({ code: 0, stdout: "", stderr: "", ...this.onHost(host.key, words.join(" ")) });
    return Promise.resolve({
      host,
      engine: `tcp://${host.key}.invalid`,
      shell: run,
      try: run,
      run: async (...words: string[]) => (await run(...words)).stdout,
      close: () => Promise.resolve(),
    });
  }

  #pulumi(
    args: readonly string[],
    { env, input }: ProgramOptions & { input?: string },
  ): Partial<ProgramResult> {
    const option = (name: string): string => args[args.indexOf(name) + 1]!;
    this.pulumiCalls.push(args.slice(0, args.indexOf("--cwd")).join(" "));
    const url = env?.PULUMI_BACKEND_URL ?? projectAround(option("--cwd"))?.backend ?? this.#login;
    if ([url, args[1], option("--stack")].some((one) => this.unreadable.includes(one!)))
      return { code: 255, stderr: "error: access denied" };
    if (args[0] === "whoami") return { stdout: JSON.stringify({ url: url.replace("//api.", "//app.") }) };
    const project = projectAround(option("--cwd"))?.name;
    const stacks = this.#stacks.filter((one) => one.url === url && one.project === project);
    if (args[1] === "ls") return { stdout: JSON.stringify(stacks.map(({ name }) => ({ name }))) };
    // A service finds a short name in the default organization.
    if (args[1] === "--show-name") {
      const name = `jane/${project}/${option("--stack")}`;
      if (stacks.some((one) => one.name === name)) return { stdout: `${name}\n` };
    }
    const stack = stacks.find(({ name }) => name === option("--stack"));
    if (stack !== undefined && args[1] === "import")
      stack.state = (JSON.parse(String(input)) as { deployment: StackState }).deployment;
    return stack === undefined
      ? { code: 255, stderr: `error: no stack named '${option("--stack")}' found` }
      : { stdout: JSON.stringify({ version: 3, deployment: stack.state }) };
  }

  #docker(all: readonly string[]): Partial<ProgramResult> {
    const [address, args] = all[0] === "--host" ? [all[1]!, all.slice(2)] : [localEngine, all];
    const engine = address.replace(/^tcp:\/\/|\.invalid$/g, "");
    if (this.withoutEngine.includes(engine))
      return { code: 1, stderr: "Cannot connect to the Docker daemon" };
    const [kind, verb, ...rest] = args;
    const objects = (this.engines[engine] ??= []);
    const ofKind = objects.filter((one) => one.kind === kind);
    const named = ofKind.filter(({ id, name }) => rest.includes(id) || rest.includes(name));
    const values = (option: string): string[] => rest.filter((_, i) => rest[i - 1] === option);
    if (kind === "version") return { stdout: JSON.stringify(this.dockerVersion) };
    if (verb === "inspect") return { stdout: JSON.stringify(named.map(inspected)) };
    if (verb === "ls") {
      const listed = ofKind.filter((one) => values("--filter").every((filter) => matches(one, filter)));
      return { stdout: listed.map(({ id }) => id).join("\n") };
    }
    this.dockerCalls.push(`${engine}: ${args.join(" ")}`);
    if (verb === "create" && named.length === 0) {
      const labels = Object.fromEntries(
        values("--label").map((label) => label.split(/=(.*)/, 2) as [string, string]),
      );
      objects.push({ kind: "volume", id: rest.at(-1)!, name: rest.at(-1)!, labels });
    }
    if (verb !== "rm") return {};
    this.engines[engine] = objects.filter((one) => !named.includes(one) || one.stuck !== undefined);
    const stuck = named.find((one) => one.stuck !== undefined)?.stuck;
    return stuck === undefined ? {} : { code: 1, stderr: stuck };
  }
}

function matches({ name, labels }: FakeObject, filter: string): boolean {
  const [by, key = "", value] = filter.split("=");
  if (by === "name") return new RegExp(key).test(name);
  return value === undefined ? key in labels : labels[key] === value;
}

function inspected({
  kind,
  id,
  name,
  labels,
  state = "running",
  argv = [],
  mounts = [],
}: FakeObject): object {
  const common = { Id: id, Created: "2026-01-31T12:00:00Z" };
  if (kind !== "container") return { ...common, Name: name, Labels: labels };
  return {
    ...common,
    Name: `/${name}`,
    State: { Status: state, ExitCode: 0 },
    Config: { Labels: labels, Cmd: argv },
    HostConfig: {},
    NetworkSettings: { Ports: {}, Networks: {} },
    Mounts: mounts.map((Source) => ({ Source })),
  };
}
