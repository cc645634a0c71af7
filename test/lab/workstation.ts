import assert from "node:assert/strict";
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { debian } from "../helpers/containers-example";
import { type Ended, root, Scratch, start } from "../helpers/harness";
import { OwnEngine } from "./own-engine";
import { disconnect, writeSshWrapper } from "./user-ssh";

/**
 * A colleague's machine or a CI runner. It has its own home folder, and a Pulumi project with its own copy of our
 * package. It shares only Pulumi's programs, and the backend and passphrase in `variables`.
 */
export class Workstation {
  readonly #scratch = new Scratch();
  readonly home = path.join(this.#scratch.path, "home");
  readonly project = path.join(this.#scratch.path, "checkout");
  readonly #package = path.join(this.project, "node_modules", "mesos-matrix");
  readonly #env: Record<string, string>;
  #engine: OwnEngine | undefined;

  /** @param launch starts a program, with any further variables that it needs */
  constructor(
    variables: Readonly<Record<string, string>>,
    private readonly launch: typeof start = start,
  ) {
    const bin = path.join(this.#scratch.path, "bin");
    for (const folder of [bin, path.join(this.home, ".ssh")])
      mkdirSync(folder, { recursive: true, mode: 0o700 });
    writeFileSync(
      path.join(this.home, ".ssh", "config"),
      "UserKnownHostsFile /dev/null\nIdentityFile none\n",
    );
    writeSshWrapper(bin, path.join(this.home, ".ssh"));
    this.#env = {
      HOME: this.home,
      XDG_STATE_HOME: path.join(this.home, "state"),
      XDG_CONFIG_HOME: path.join(this.home, "config"),
      XDG_CACHE_HOME: process.env.XDG_CACHE_HOME ?? path.join(os.homedir(), ".cache"),
      PATH: [bin, path.dirname(process.execPath), process.env.PATH].join(":"),
      SSH_AUTH_SOCK: "",
      // The library sets these in a process that imports it, as a test may do.
      MESOS_MATRIX_PACKAGE: "",
      MESOS_MATRIX_NODE: "",
      ...variables,
    };
    this.#install();
  }

  /** Gives the machine a Docker engine without any image. */
  async startEngine(): Promise<void> {
    this.#engine = await OwnEngine.start({ images: false });
    this.#env.DOCKER_HOST = `unix:///proc/${this.#engine.holder.pid}/root/run/docker.sock`;
  }

  /** Writes a file of the project, and returns its path. */
  file(name: string, text: string): string {
    return this.#scratch.file(path.join("checkout", name), text);
  }

  /** Writes a program for a cluster with TLS, authentication and a container that is built from the project's files. */
  program(settings: object): void {
    this.file("app/Dockerfile", `FROM ${debian}\nCOPY greeting /\n`);
    this.file("app/greeting", "hello");
    const cluster = JSON.stringify({
      mesos: { version: "1.11.0", image: "apache" },
      tls: true,
      authentication: true,
      ...settings,
    });
    this.file(
      "index.js",
      `const app = { build: __dirname + "/app", command: ["sleep", "infinity"] };
      new (require("mesos-matrix").Cluster)("c", { ...${cluster}, containers: { app } });`,
    );
  }

  /** Runs Pulumi on a stack. */
  pulumi(args: readonly string[], env: Readonly<Record<string, string>> = {}, stack = "dev"): Promise<Ended> {
    return this.#run(["bin/pulumi", ...args, "--stack", stack, "--non-interactive"], env);
  }

  /** Prints a stack's state with its secrets. */
  export(stack = "dev"): Promise<Ended> {
    return this.#run(["bin/pulumi", "stack", "export", "--show-secrets", "--stack", stack], {});
  }

  /** Runs the CLI of this machine's copy of the package. */
  cli(args: readonly string[], env: Readonly<Record<string, string>> = {}): Promise<Ended> {
    return this.#run([path.relative(root, path.join(this.#package, "bin", "mesos-matrix")), ...args], env);
  }

  /** Ends the ssh connections that stay open in the background, as if some minutes had passed. */
  disconnect(): void {
    disconnect(path.join(this.home, ".ssh"));
  }

  /** Fails if a stack's state names a folder of this machine or of the tests, or Node. */
  assertNotIn(state: string): void {
    // The ssh options of the Docker provider have the login in base64.
    const decoded = state.replaceAll(/eyJ[\w-]+/g, (text) => Buffer.from(text, "base64url").toString());
    // Pulumi's source positions are relative to the project, so they lead to the tests' own node_modules.
    const text = decoded.replaceAll(/project:\/\/\/(?:\.\.\/)+[^"]*\/node_modules\/@pulumi\//g, "");
    for (const own of [this.#scratch.path, root, `${os.homedir()}/`, process.execPath]) {
      const at = text.indexOf(own);
      assert.equal(at, -1, `the state names ${own}: ${text.slice(Math.max(0, at - 200), at + 200)}`);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.disconnect();
    await this.#engine?.[Symbol.asyncDispose]();
    this.#engine = undefined;
    this.#scratch[Symbol.dispose]();
  }

  #run(argv: readonly string[], env: Readonly<Record<string, string>>): Promise<Ended> {
    return this.launch(argv, { cwd: this.project, env: { ...this.#env, ...env }, seconds: 800 }).ended;
  }

  #install(): void {
    const unpublished = ["test", "packages", "bench"].map((name) => path.join(root, "dist", name));
    const filter = (file: string): boolean =>
      !unpublished.includes(file) && !/\.(?:js\.map|d\.ts)$/.test(file);
    for (const part of ["package.json", "bin/mesos-matrix", "core/hosts/scripts", "dist", "images"])
      cpSync(path.join(root, part), path.join(this.#package, part), { recursive: true, filter });
    const { dependencies } = JSON.parse(readFileSync(path.join(root, "package.json"), "utf8")) as {
      dependencies: object;
    };
    for (const name of new Set(Object.keys(dependencies).map((one) => one.split("/")[0] ?? "")))
      symlinkSync(path.join(root, "node_modules", name), path.join(this.project, "node_modules", name));
    this.file("package.json", '{ "name": "infra", "main": "index.js" }');
    this.file("Pulumi.yaml", "name: infra\nruntime: { name: nodejs, options: { typescript: false } }\n");
  }
}
