// One configuration as a user's project: its folder, its commands, and what they leave on this machine.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from "node:fs";
import * as path from "node:path";
import { orUndefined } from "../../../core/base/errors";
import { localBase } from "../../../core/images/debian-base";
import { addPortableNode } from "../portable-node";
import { docker } from "../../../core/engine/docker";
import { Borrower } from "../borrower";
import { type Ended, root, uniqueName } from "../harness";
import { until } from "../until";
import { Project } from "../warm-project";
import { type Configuration, isMatrix } from "./features";
import { clusterText, composeText, drillOf, matrixText, upgradeOf } from "./files";
import { withCompose } from "../compose-project";

/** project/test.js writes these at the start of each attempt. A secret that the cluster lacks is empty. */
export type Notes = Readonly<Record<"cluster" | "token" | "password" | "key", string>>;

export class Trial implements AsyncDisposable {
  readonly #project = new Project();
  readonly #commands: Borrower[] = [];
  readonly folder = this.#project.scratch.path;
  /** The declared secret. The sample framework's task is called hello-1.1. */
  readonly password: string;
  /** Everything that the commands have printed for people to read. */
  readonly printed = { stdout: "", stderr: "" };

  constructor(readonly chosen: Configuration) {
    const { scratch, env } = this.#project;
    this.password = chosen.secret === "weak" ? "hello" : randomUUID();
    Object.assign(env, { PAIRS_PASSWORD: this.password, TMPDIR: this.path("tmp") });
    for (const name of ["notes", "tmp"]) mkdirSync(this.path(name));
    cpSync(path.join(root, "test/helpers/pairs/project"), this.folder, { recursive: true });
    cpSync(path.join(root, "examples/node-framework"), this.path("app/sample"), { recursive: true });
    addPortableNode(this.folder);
    scratch.file(
      "config.yaml",
      isMatrix(chosen) ? matrixText(chosen) : clusterText(chosen, uniqueName("pairs")),
    );
    if (chosen.containersIn === "compose") {
      scratch.file("compose.yaml", composeText(chosen));
      Object.assign(env, withCompose());
    }
    const settings = {
      ...{ isMatrix: isMatrix(chosen), container: chosen.container, ending: chosen.ending },
      ...{ drill: drillOf(chosen), upgrade: upgradeOf(chosen) },
      taskImage: chosen.tasks === "docker" ? localBase : undefined,
    };
    scratch.file("settings.json", JSON.stringify(settings));
  }

  path(name: string): string {
    return path.join(this.folder, name);
  }

  /** Starts a program in the project's folder and in a process group of its own, as a shell does. */
  start(argv: readonly string[], env: Readonly<Record<string, string>> = {}): Borrower {
    const { scratch, env: own } = this.#project;
    const command = new Borrower({ scratch, env: { ...own, ...env } }, argv);
    this.#commands.push(command);
    return command;
  }

  /** Runs a program that runs the test, and presses Ctrl-C at the test's end if the configuration says so. */
  async runTest(
    argv: readonly string[],
    loan?: { lender: Borrower; env: Record<string, string> },
  ): Promise<Ended> {
    rmSync(this.path("notes/ended"), { force: true });
    const command = this.start(argv, loan?.env);
    if (this.chosen.ending === "interrupted") {
      const hasEnded = () => existsSync(this.path("notes/ended")) || command.child.stdout.closed || undefined;
      await until("the end of the test", hasEnded, 1200, 200);
      for (const one of [command, loan?.lender]) one?.signalGroup("SIGINT");
    }
    return this.remember(await command.ended);
  }

  async cli(...args: string[]): Promise<Ended> {
    return this.remember(await this.start(["mesos-matrix", ...args]).ended);
  }

  remember(ended: Ended): Ended {
    this.printed.stdout += ended.stdout;
    this.printed.stderr += ended.stderr;
    return ended;
  }

  notes(): Notes[] {
    return readdirSync(this.path("notes"))
      .filter((name) => name.endsWith(".json"))
      .map((name) => JSON.parse(readFileSync(this.path(`notes/${name}`), "utf8")) as Notes);
  }

  /** Returns the text of every file below the given folders of the project, by its path. */
  texts(...folders: string[]): [string, string][] {
    return folders
      .filter((folder) => existsSync(this.path(folder)))
      .flatMap((folder) => readdirSync(this.path(folder), { recursive: true, withFileTypes: true }))
      .filter((entry) => entry.isFile())
      .map(({ parentPath, name }) => path.join(parentPath, name))
      .map((file) => [path.relative(this.folder, file), textOf(file)]);
  }

  /** Lists what exists of the clusters that the test has seen, and the commands' processes and temporary files. */
  async leftovers(): Promise<string[]> {
    const clusters = this.notes().map(({ cluster }) => cluster);
    assert.ok(clusters.length > 0 && !clusters.includes(""), "the test noted no cluster");
    const label = '{{.Label "mesos-matrix.cluster"}}';
    const listings = await Promise.all([
      // The container of a Docker task has no label of ours, but mounts its agent's sandbox.
      docker([
        "container",
        "ls",
        "--all",
        "--no-trunc",
        "--format",
        `container {{.Names}} ${label} {{.Mounts}}`,
      ]),
      ...["network", "volume"].map((kind) => docker([kind, "ls", "--format", `${kind} {{.Name}} ${label}`])),
    ]);
    const named = [
      ...listings.flatMap((listing) => listing.split("\n")),
      ...this.#stacks().map((name) => `stack ${name}`),
    ];
    const processes = readdirSync("/proc").filter(
      (pid) =>
        /^\d+$/.test(pid) &&
        textOf(`/proc/${pid}/environ`).includes(`XDG_STATE_HOME=${this.path("state")}\0`),
    );
    return [
      ...named.filter((line) => clusters.some((cluster) => line.includes(cluster))),
      ...processes.map((pid) => `process ${textOf(`/proc/${pid}/cmdline`).replaceAll("\0", " ")}`),
      ...readdirSync(this.path("tmp")).map((name) => `temporary file ${name}`),
    ];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const command of this.#commands) command[Symbol.dispose]();
    for (const name of this.#stacks()) await this.#project.cli("down", name);
    this.#project.scratch[Symbol.dispose]();
  }

  #stacks(): string[] {
    const folder = path.join(this.#project.state, "stacks");
    return existsSync(folder) ? readdirSync(folder) : [];
  }
}

/** A file that has vanished, or belongs to another user's process, counts as empty. */
function textOf(file: string): string {
  return orUndefined(() => readFileSync(file, "latin1")) ?? "";
}
