import { execFileSync, spawnSync } from "node:child_process";
import { chmodSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { parse } from "yaml";
import { root, Scratch } from "./harness";

/** A command from a CI configuration file, with its environment variables. */
export interface Step {
  readonly run: string;
  readonly env: Readonly<Record<string, string>>;
}

interface Workflow {
  readonly env?: Readonly<Record<string, string | number>>;
  readonly jobs: Readonly<
    Record<
      string,
      {
        readonly env?: Readonly<Record<string, string | number>>;
        readonly steps: readonly {
          readonly run?: string;
          readonly env?: Readonly<Record<string, string | number>>;
        }[];
      }
    >
  >;
}

/** Returns the `run` steps of a GitHub Actions job, with `${{ }}` expressions filled in from `context`. */
export function githubSteps(file: string, job: string, context: object): Step[] {
  const workflow = parse(readFileSync(file, "utf8")) as Workflow;
  const found = workflow.jobs[job];
  if (found === undefined) throw new Error(`${file} has no job ${job}`);
  return found.steps.flatMap(({ run, env }): Step[] => {
    if (run === undefined) return [];
    const all = { ...workflow.env, ...found.env, ...env };
    return [
      {
        run: evaluated(run, context),
        env: Object.fromEntries(
          Object.entries(all).map(([name, value]) => [name, evaluated(String(value), context)]),
        ),
      },
    ];
  });
}

/**
 * Evaluates `${{ }}` expressions. Only property paths such as `github.event.pull_request.base.sha` are
 * supported.
 */
function evaluated(text: string, context: object): string {
  return text.replace(/\$\{\{\s*([\w.]+)\s*\}\}/g, (_, expression: string) => {
    let value: unknown = context;
    for (const key of expression.split(".")) value = (value as Record<string, unknown> | undefined)?.[key];
    if (typeof value !== "string" && typeof value !== "number")
      throw new Error(`${expression} is not a string or a number`);
    return String(value);
  });
}

/**
 * A test fixture: a user's git repository with two revisions of a config file, and fake `npm` and `gh`
 * programs.
 */
export class UserRepository implements Disposable {
  readonly #scratch = new Scratch();
  readonly folder = this.#scratch.at("repository");
  readonly summary = this.#scratch.at("summary.md");
  readonly base: string;
  readonly head: string;
  readonly #bin = this.#scratch.at("bin");

  constructor(file: string, before: string, after: string) {
    mkdirSync(this.folder);
    mkdirSync(this.#bin);
    writeFileSync(this.summary, "");
    this.git("init", "--quiet");
    this.base = this.#commit(file, before);
    this.head = this.#commit(file, after);
    this.program("npm", 'test "$*" = ci');
    this.program(
      "npx",
      `test "$1 $2 $3" = "--no -- mesos-matrix" && shift 3 && exec "${root}/bin/mesos-matrix" "$@"`,
    );
  }

  /** Installs a fake program on the PATH that the CI steps use. */
  program(name: string, script: string): void {
    const file = path.join(this.#bin, name);
    writeFileSync(file, `#!/bin/bash\nset -eu\n${script}\n`);
    chmodSync(file, 0o755);
  }

  /** Reads a file by its path relative to the test repository. The path may start with `../`. */
  read(file: string): string {
    return readFileSync(path.join(this.folder, file), "utf8");
  }

  write(file: string, text: string): void {
    writeFileSync(path.join(this.folder, file), text);
  }

  /** Runs a step as the CI shell would. No Docker engine is available to the step. */
  step({ run, env }: Step): {
    readonly code: number | null;
    readonly stdout: string;
    readonly stderr: string;
  } {
    const { status, stdout, stderr } = spawnSync("bash", ["-eo", "pipefail", "-c", run], {
      cwd: this.folder,
      encoding: "utf8",
      timeout: 120_000,
      env: {
        HOME: process.env.HOME,
        PATH: `${this.#bin}:${path.dirname(process.execPath)}:/usr/local/bin:/usr/bin:/bin`,
        DOCKER_HOST: "tcp://127.0.0.1:9",
        GITHUB_STEP_SUMMARY: this.summary,
        ...env,
      },
    });
    return { code: status, stdout, stderr };
  }

  [Symbol.dispose](): void {
    this.#scratch[Symbol.dispose]();
  }

  #commit(file: string, text: string): string {
    this.write(file, text);
    this.git("add", "--all");
    this.git("commit", "--quiet", "--allow-empty", "-m", "change");
    return this.git("rev-parse", "HEAD").trim();
  }

  /** Runs git in the repository. */
  git(...args: readonly string[]): string {
    const identity = ["-c", "user.name=t", "-c", "user.email=t@localhost"];
    return execFileSync("git", ["-C", this.folder, ...identity, ...args], { encoding: "utf8" });
  }
}
