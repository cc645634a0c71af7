import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { toolPrograms } from "../../helpers/build-tools/sample-project";
import { root, Scratch } from "../../helpers/harness";
import { outside } from "../../helpers/outside";
import { copyPulumi } from "../../lab/pulumi-copy";

/** The repositories that act takes from local folders. It has its own replacement for actions/checkout. */
const repositories = [
  "someone/mesos-matrix@main",
  "actions/cache@v6",
  "actions/setup-node@v7",
  "actions/upload-artifact@v7",
  "actions/download-artifact@v8",
];

/** A line of `act --json`. */
interface Entry {
  readonly msg: string;
  readonly command?: string;
  readonly arg?: string;
  readonly content?: string;
  readonly kvPairs?: Readonly<Record<string, string>>;
}

export interface WorkflowRun {
  readonly code: number | null;
  readonly log: string;
  readonly summaries: readonly string[];
  readonly annotations: readonly Readonly<Record<string, string | undefined>>[];
  /** The folder of each artifact. */
  readonly artifacts: readonly string[];
}

/** Runs workflows with act on this machine. Only the caches and the Docker engine survive from run to run. */
export class Act implements Disposable {
  readonly #scratch = new Scratch();

  constructor() {
    // GitHub delivers an action's files without .git.
    const listing = ["ls-files", "-z", "--cached", "--others", "--exclude-standard"];
    for (const file of execFileSync("git", listing, { cwd: root, encoding: "utf8" }).split("\0"))
      if (file !== "" && existsSync(path.join(root, file)))
        cpSync(path.join(root, file), this.#path("someone/mesos-matrix", file));
    for (const name of [
      "cache/restore",
      "cache/save",
      "upload-artifact",
      "download-artifact",
      "setup-node",
    ]) {
      cpSync(path.join(root, "test/soak/install/stand-in-action.js"), this.#path("actions", name, "main.js"));
      const inputs = { role: { default: path.basename(name) } };
      this.#scratch.file(
        `actions/${name}/action.yml`,
        JSON.stringify({ name, inputs, runs: { using: "node20", main: "main.js" } }),
      );
    }
    for (const name of ["caches", "bin"]) mkdirSync(this.#path(name));
    // A job that has lost Pulumi must fail instead of building it.
    writeFileSync(this.#path("bin", "go"), "#!/bin/sh\nexit 127\n", { mode: 0o755 });
  }

  /**
   * @param options.offline whether the jobs depend on the cache. Otherwise, npm works and Pulumi is already downloaded.
   * @param options.base makes the event a pull request against this commit
   */
  async run(
    project: string,
    workflow: string,
    options: { offline?: boolean; base?: string } = {},
  ): Promise<WorkflowRun> {
    const { offline = false, base } = options;
    for (const name of ["runner", "artifacts"]) {
      rmSync(this.#path(name), { recursive: true, force: true });
      mkdirSync(this.#path(name));
    }
    if (!offline) copyPulumi(this.#path("runner"));
    const event = base === undefined ? {} : { pull_request: { number: 7, base: { sha: base } } };
    const filledIn = workflow.replaceAll("<owner>", "someone").replaceAll("<commit>", "main");
    const argv = [
      path.join(toolPrograms("act"), "act"),
      base === undefined ? "push" : "pull_request",
      ...["--json", "--no-cache-server", "--platform=ubuntu-latest=-self-hosted"],
      ...["--cache-server-addr=127.0.0.1", "--artifact-server-addr=127.0.0.1"],
      // Without a token, act would take the developer's own from gh.
      "--secret=GITHUB_TOKEN=no-such-token",
      `--workflows=${this.#scratch.file("workflow.yml", filledIn)}`,
      `--eventpath=${this.#scratch.file("event.json", JSON.stringify(event))}`,
      ...repositories.map((name) => `--local-repository=${name}=${this.#path(name.replace(/@.*/, ""))}`),
    ];
    const env = {
      ACT_DISABLE_VERSION_CHECK: "1",
      STORE: this.#path(),
      XDG_CACHE_HOME: this.#path("runner"),
      PATH: [this.#path("bin"), ...systemFolders()].join(path.delimiter),
      ...(offline ? { npm_config_offline: "true", npm_config_cache: this.#path("runner", "npm") } : {}),
    };
    const { code, stdout, stderr } = await outside(project, argv, env, 1500);
    if (process.env.ACT_LOG) writeFileSync(process.env.ACT_LOG, stdout + stderr, { flag: "a" });
    const entries = stdout
      .split("\n")
      .filter((line) => line.startsWith("{"))
      .map((line) => JSON.parse(line) as Entry);
    return {
      code,
      log: [...entries.map(({ msg }) => msg.trimEnd()), stderr].join("\n"),
      summaries: [
        ...new Set(entries.flatMap(({ command, content = "" }) => (command === "summary" ? [content] : []))),
      ],
      annotations: entries
        .filter(({ command = "" }) => ["error", "warning", "notice"].includes(command))
        .map(({ command, kvPairs, arg }) => ({ level: command, ...kvPairs, message: arg })),
      artifacts: readdirSync(this.#path("artifacts")).map((name) => this.#path("artifacts", name)),
    };
  }

  [Symbol.dispose](): void {
    this.#scratch[Symbol.dispose]();
  }

  #path(...names: string[]): string {
    return this.#scratch.at(...names);
  }
}

/** Lists PATH without the Pulumi that the set-up of this clone has added. */
function systemFolders(): string[] {
  return (process.env.PATH ?? "")
    .split(path.delimiter)
    .filter((folder) => !folder.startsWith(root) && !folder.includes("/mesos-matrix/"));
}
