// The one fake of the unit tests: a state folder, Docker engines, ssh hosts and Pulumi backends.
import { execFile } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync } from "node:fs";
import * as http from "node:http";
import { type AddressInfo, createServer, type ListenOptions, type Server } from "node:net";
import * as os from "node:os";
import * as path from "node:path";
import * as consumers from "node:stream/consumers";
import { mock } from "node:test";
import type { DockerInfo, DockerVersion } from "../../../core/engine/docker-types";
import { clearEngineCaches } from "../../../core/system/machine-selection";
import { HostError, LoginError, SshLink } from "../../../core/ssh/link";
import type { Reachable } from "../../../core/ssh/login";
import * as ownAddress from "../../../core/ssh/own-address";
import { removeRecordedHosts } from "../../../core/records/host-record";
import { LABEL } from "../../../core/model/labels";
import type { ClusterPlan, ReadinessNode } from "../../../core/model/plan";
import { localBackend, useBackend } from "../../../core/pulumi/backend-choice";
import * as pulumiFailure from "../../../core/pulumi/failure";
import { projectAround } from "../../../core/pulumi/locate-stack";
import { stackFolder } from "../../../core/pulumi/stack-folder";
import { project as ownProject, type StackState } from "../../../core/pulumi/state";
import { packageRoot } from "../../../core/system/paths";
import { Folder } from "../../helpers/harness";
import { replace } from "../../helpers/replace";
import { withEnv } from "../../helpers/with-env";
import { dockerQuery, type FakeObject, json, runDocker, runOnImages } from "./docker";
import { type Call, fakePrograms, type Reply, socketVariable } from "./programs";

export const localEngine = "tcp://local.invalid";

/** Returning undefined leaves the call to the machine. */
type Answer = (call: Call) => Reply | undefined | Promise<Reply>;

/** Answers an HTTP request with JSON. An error gives the status 500, and a `Response` its own. */
type Endpoint = (url: string, body: string, method: string) => unknown;

/**
 * Gives each test of a `describe` a new, empty machine, whose folder is the working directory.
 * @param cluster `down` sees the workers of other test files, so its tests need a name of their own
 */
export function useFakeMachine(cluster = "c"): FakeMachine {
  const machine = new FakeMachine(cluster);
  beforeEach(() => machine.start());
  afterEach(() => machine.stop());
  return machine;
}

export class FakeMachine extends Folder {
  path = "";
  /** The objects of each engine, by `local` or the key of its host. */
  engines: Record<string, FakeObject[]> = {};
  dockerVersion: Partial<DockerVersion> = {};
  dockerInfo: DockerInfo = {};
  /** Whether the engines have every image, or none. An image's id is a hash of its name. */
  hasImages = false;
  /** The keys or addresses of the hosts that refuse a login. */
  silent: string[] = [];
  /** The hosts whose host key is unknown, and those whose engine does not answer. */
  untrusted: string[] = [];
  withoutEngine: string[] = [];
  /** The backends and stacks that Pulumi cannot read, or `ls` for the list of stacks. */
  unreadable: string[] = [];
  /** Each command that may have changed something: `docker start a`, `h1: docker start a` or `pulumi destroy`. */
  changes: string[] = [];
  /** The arguments of each Pulumi command, without its folder. */
  pulumiCalls: string[] = [];
  /** The hosts that were logged in to. */
  logins: string[] = [];
  /** The warnings that other modules passed to `warnOf`, which prints each only once in a process. */
  warnings: string[] = [];
  /** Answers the commands that run on a host. By default, it is an empty x86-64 machine at the address of its login. */
  onHost: (host: string, command: string) => Reply | Promise<Reply> = () => ({});
  private answers: [RegExp, Reply | Answer][] = [];
  private stacks: { url: string; project: string; name: string; state: StackState }[] = [];
  private login = "";
  private links: { host: string; end: () => void }[] = [];
  private cleanUp: (() => unknown)[] = [];

  constructor(private readonly cluster: string) {
    super();
  }

  async start(): Promise<void> {
    Object.assign(this, new FakeMachine(this.cluster));
    this.path = realpathSync(mkdtempSync(path.join(os.tmpdir(), "mm-machine-")));
    // A child process has no fake hosts, and must not reach real ones.
    this.program(
      "bin/ssh",
      "#!/bin/sh\necho 'ssh: connect to host lab port 22: No route to host' >&2; exit 255",
    );
    const environment = withEnv({
      PATH: `${this.path}/bin:${process.env.PATH ?? ""}`,
      XDG_STATE_HOME: this.path,
      DOCKER_HOST: localEngine,
      MESOS_MATRIX_PULUMI_ROOT: undefined,
      PULUMI_CREDENTIALS_PATH: this.path,
      PULUMI_BACKEND_URL: undefined,
      PULUMI_STACK: undefined,
      SSH_AUTH_SOCK: undefined,
    });
    const cwd = process.cwd();
    process.chdir(this.path);
    this.cleanUp = [() => process.chdir(cwd), () => environment[Symbol.dispose]()];
    clearEngineCaches();
    fakePrograms((call) => this.answer(call));
    mock.method(SshLink, "open", (host: Reachable) => this.link(host));
    replace(ownAddress, "ownAddress", () => ({ address: "192.0.2.254", reached: true }));
    replace(
      pulumiFailure,
      "warnOf",
      ({ why }, instead) =>
        void this.warnings.push(`${why}
${instead}`),
    );
    await this.listen(
      http.createServer((_, response) => response.end("OK")),
      { path: this.at("ping") },
    );
    const forChildren = createServer({ allowHalfOpen: true }, (socket) => {
      const request = socket.on("error", () => undefined).iterator({ destroyOnReturn: false });
      void consumers.json(request).then(
        async (call) => socket.end(JSON.stringify(await this.answer(call as Call))),
        () => undefined,
      );
    });
    await this.listen(forChildren, { path: this.at("socket") });
  }

  stop(): void {
    mock.reset();
    clearEngineCaches();
    useBackend(this.cluster, undefined);
    removeRecordedHosts(this.cluster);
    for (const step of this.cleanUp) step();
    rmSync(this.path, { recursive: true });
  }

  /** Overrides the commands that match, which are written as in `changes`, but with all arguments. The newest wins. */
  on(command: RegExp, answer: Reply | Answer): void {
    this.answers.unshift([command, answer]);
  }

  fail(command: RegExp, stderr: string): void {
    this.on(command, { code: 1, stderr });
  }

  /** Ends the ssh connections to a host. */
  disconnect(host: string): void {
    for (const link of this.links) if (link.host === host) link.end();
  }

  /** Runs mesos-matrix on this machine, in a process of its own. */
  run(...args: readonly string[]): ReturnType<FakeMachine["node"]> {
    return this.node(path.join(packageRoot, "dist/automation/cli/main.js"), ...args);
  }

  node(...args: readonly string[]): Promise<{ code: unknown; stdout: string; stderr: string }> {
    const env = {
      ...process.env,
      PULUMI_BACKEND_URL: localBackend(),
      TMPDIR: this.path,
      NODE_OPTIONS: `--require ${JSON.stringify(require.resolve("./programs"))}`,
      [socketVariable]: this.at("socket"),
    };
    return new Promise((resolve) => {
      execFile(process.execPath, args, { env }, (error, stdout, stderr) =>
        resolve({ code: error === null ? 0 : error.code, stdout, stderr }),
      );
    });
  }

  /** Adds or replaces an object of the cluster, by default a running container on the local engine. */
  add(name: string, { labels, ...more }: Partial<FakeObject> = {}, engine = "local"): FakeObject {
    const own = { [LABEL.cluster]: this.cluster, [LABEL.run]: "0a1b2c3d" };
    const node = more.kind === undefined && { [LABEL.node]: name.replace(/^c-/, "") };
    const object: FakeObject = {
      kind: "container",
      id: name,
      name,
      labels: { ...own, ...node, ...labels },
      ...more,
    };
    const others = (this.engines[engine] ?? []).filter(
      (one) => one.name !== name || one.kind !== object.kind,
    );
    this.engines[engine] = [...others, object];
    return object;
  }

  /** Adds the containers, the volumes and the network of a plan. */
  deploy({ containers, volumes, network, labels }: ClusterPlan): void {
    for (const one of containers) this.add(one.name, { labels: one.labels, argv: one.argv }, one.host);
    for (const { name, host } of volumes) this.add(name, { kind: "volume", labels }, host);
    if (network !== undefined) this.add(network.name, { kind: "network", labels, subnet: network.subnet });
  }

  /** Lets a node's container answer HTTP requests. */
  async serve({ container, host, address, port }: ReadinessNode, endpoint: Endpoint): Promise<void> {
    const server = http.createServer(({ url = "", method = "" }, response) => {
      void consumers.text(response.req).then(async (body) => {
        const answer = await endpoint(url, body, method);
        const reply =
          answer instanceof Response
            ? answer
            : Response.json(answer ?? {}, { status: answer instanceof Error ? 500 : 200 });
        response.writeHead(reply.status, { connection: "close" }).end(await reply.text());
      });
    });
    const object =
      this.engines[host]?.find(({ name }) => name === container) ?? this.add(container, {}, host);
    if (host !== "local") return this.listen(server, { path: this.at(`${address}-${port}`) });
    await this.listen(server, { host: "127.0.0.1", port: 0 });
    object.ports = { [port]: (server.address() as AddressInfo).port };
  }

  /** @param file absolute, or relative to the machine's folder */
  override at(file: string): string {
    return path.resolve(this.path, file);
  }

  record(record: { readonly name: string }): void {
    this.file(recordFile(record.name), record);
  }

  /** Records a cluster, by default a lasting and local one without nodes, whose stack is yet to be created. */
  addRecord(name: string, more: object = {}): void {
    const plan = { cluster: name, containers: [], hosts: [], apps: [], readiness: { nodes: [], hosts: [] } };
    const usual = {
      schema: 1,
      name,
      target: "local",
      engine: localEngine,
      hasStack: false,
      mesos: "1.11.0",
      plan,
    };
    this.file(recordFile(name), { ...usual, ownership: { run: "0a1b2c3d" }, ...more });
  }

  addStack(name: string, state: StackState, url = localBackend(), project = ownProject): void {
    this.stacks.push({ url, project, name, state });
    if (url === localBackend() && project === ownProject)
      this.file(stackFile(name), { checkpoint: { latest: state } });
  }

  logIn(url: string): void {
    this.login = url;
    this.file("credentials.json", { current: url });
  }

  /** Creates a Pulumi project in the machine's folder, and makes it the working directory. */
  enterProject(name: string, more = ""): string {
    const folder = path.dirname(this.file(`${name}/Pulumi.yaml`, `name: ${name}\n${more}`));
    mkdirSync(path.join(new URL(localBackend()).pathname, ".pulumi"), { recursive: true });
    process.chdir(folder);
    return folder;
  }

  namesOn(engine: string): string[] {
    return (this.engines[engine] ?? []).map(({ name }) => name).sort();
  }

  /** Lists the objects of the local engine, and whether a cluster has its `stack` and its `record`. */
  remains(name = this.cluster): string[] {
    const files = Object.entries({ stack: stackFile(name), record: recordFile(name) });
    return [...this.namesOn("local"), ...files.filter(([, file]) => existsSync(file)).map(([what]) => what)];
  }

  /** The state of a stack in the private backend. */
  stateOf(name = this.cluster): StackState {
    return (JSON.parse(readFileSync(stackFile(name), "utf8")) as { checkpoint: { latest: StackState } })
      .checkpoint.latest;
  }

  private async listen(server: Server, address: ListenOptions): Promise<void> {
    this.cleanUp.push(() => server.close());
    await once(server.listen(address), "listening");
  }

  private async answer(call: Call): Promise<Reply> {
    const [, engine = "local"] = /--host \w+:\/+([\w/]+)/.exec(call.args.join(" ")) ?? [];
    const args = call.args.slice(
      2 * call.args.slice(0, 4).filter((arg) => /^--(host|config)$/.test(arg)).length,
    );
    const line = `${engine === "local" ? "" : `${engine}: `}${call.program} ${args.join(" ")}`;
    if (call.program === "pulumi") this.notePulumi(args);
    else if (!dockerQuery.test(args.join(" "))) this.changes.push(line);
    for (const [, answer] of this.answers.filter(([command]) => command.test(line))) {
      const reply = typeof answer === "function" ? await answer({ ...call, args }) : answer;
      if (reply !== undefined) return reply;
    }
    return call.program === "pulumi" ? this.pulumi(call) : this.docker(engine, args);
  }

  private docker(engine: string, args: readonly string[]): Reply {
    if (this.withoutEngine.includes(engine))
      return { code: 1, stderr: "Cannot connect to the Docker daemon" };
    if (args[0] === "version")
      return json({ Version: "28.1.0", Os: "linux", Arch: "amd64", ...this.dockerVersion });
    if (args[0] === "info") return json(this.dockerInfo);
    if (args[0] === "image" && this.hasImages) return runOnImages(args);
    return runDocker((this.engines[engine] ??= []), args);
  }

  private notePulumi(args: readonly string[]): void {
    this.pulumiCalls.push(args.join(" ").replace(/ --cwd .*/, ""));
    const [change] = /^(?:up|refresh|destroy|cancel|stack (?:rm|import))\b/.exec(args.join(" ")) ?? [];
    if (change !== undefined) this.changes.push(`pulumi ${change}`);
  }

  /** An update, a refresh and a destroy succeed, and leave the stack and the engines as they are. */
  private pulumi({ args, env, cwd, input }: Call): Reply {
    const option = (name: string): string | undefined => args.find((_, i) => args[i - 1] === name);
    if (args[0] === "version") return { stdout: "v3.281.0\n" };
    const name = option("--stack") ?? args[2] ?? "";
    const around = projectAround(option("--cwd") ?? cwd);
    const url = env.PULUMI_BACKEND_URL ?? around?.backend ?? this.login;
    if ([url, args[1], name].some((one) => this.unreadable.includes(one!)))
      return { code: 255, stderr: "error: access denied" };
    if (args[0] === "whoami") return json({ url: url.replace("//api.", "//app.") });
    const stacks = this.stacks.filter((one) => one.url === url && one.project === around?.name);
    if (args[1] === "ls") return json(stacks.map((one) => ({ name: one.name })));
    // A service finds a short name in the default organization.
    const full = `jane/${around?.name}/${name}`;
    if (args[1] === "--show-name" && stacks.some((one) => one.name === full)) return { stdout: `${full}\n` };
    const stack = stacks.findLast((one) => one.name === name);
    if (args[1] === "init") this.addStack(name, {}, url, around?.name);
    else if (stack === undefined) return { code: 255, stderr: `error: no stack named '${name}' found` };
    if (args[1] === "import")
      this.addStack(name, (JSON.parse(input) as { deployment: StackState }).deployment, url, around?.name);
    return args[1] === "export" ? json({ version: 3, deployment: stack?.state }) : {};
  }

  private link(host: Reachable): Promise<Partial<SshLink>> {
    const { key } = host;
    if (this.silent.includes(key) || this.silent.includes(host.login.address))
      return Promise.reject(new HostError(`${key} does not answer`));
    if (this.untrusted.includes(key))
      return Promise.reject(new LoginError("untrusted", `the host key of ${key} is unknown`));
    this.logins.push(key);
    const run = async (...args: readonly string[]) => ({
      code: 0,
      stdout: "",
      stderr: "",
      ...(args[0] === "uname" && { stdout: "x86_64\n" }),
      ...(args.includes("/proc/net/fib_trie") && { stdout: `|-- ${host.login.address}\n /32 host LOCAL\n` }),
      ...(await this.onHost(key, args.join(" "))),
    });
    return Promise.resolve({
      host,
      engine: `tcp://${key}.invalid`,
      engineSocket: this.at("ping"),
      sockets: { folder: this.path, control: this.at("control") },
      shell: (line) => run(line),
      try: run,
      run: async (...args) => (await run(...args)).stdout,
      forward: (address, port) => Promise.resolve(this.at(`${address}-${port}`)),
      log: () => Promise.resolve(""),
      ended: new Promise((end) => this.links.push({ host: key, end: () => end() })),
      close: () => Promise.resolve(),
    });
  }
}

function recordFile(name: string): string {
  return path.join(stackFolder(name), "cluster.json");
}

function stackFile(name: string): string {
  return path.join(new URL(localBackend()).pathname, ".pulumi/stacks", ownProject, `${name}.json`);
}
