import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { pathToFileURL } from "node:url";
import { readRunReport } from "../../automation/runs/results/run-folder";
import { copyPulumi } from "../lab/pulumi-copy";
import { read } from "./ci-examples";
import { root, Scratch } from "./harness";
import { matrixFile } from "./matrix-file";
import { outside } from "./outside";

/**
 * Simulates a user's project on a fresh CI runner. Pulumi is copied from this machine instead of being
 * downloaded.
 */
export class CiRunner implements Disposable {
  readonly scratch = new Scratch();
  readonly project = this.scratch.at("project");
  readonly pulumi = copyPulumi(this.scratch.at("downloads"));
  readonly summary = this.scratch.file("summary.md", "");
  readonly #repository = this.scratch.at("mesos-matrix.git");

  constructor() {
    mkdirSync(this.project);
    writeFileSync(
      path.join(this.project, "matrix.yaml"),
      matrixFile({ command: ["env"], test: { framework: false } }),
    );
    // Commit the working tree to a temporary repository, so that uncommitted changes are tested too.
    const author = ["-c", "user.name=t", "-c", "user.email=t@localhost"];
    this.#git("init", "--quiet", "--bare");
    this.#git("--work-tree", root, "add", "--all");
    this.#git("--work-tree", root, ...author, "commit", "--quiet", "--no-gpg-sign", "--message", "all");
  }

  /** Returns the first shell block under a heading, with its placeholders filled in. */
  documented(heading: "As a clone" | "As an npm package"): string {
    // docs/ci.md has its own lines for a clone, but links to the README for the package.
    const page = heading === "As a clone" ? "docs/ci.md" : "README.md";
    const section = read(page).split(`### ${heading}\n`)[1] ?? "";
    const [, lines] = /```sh\n(.*?)```/s.exec(section) ?? [];
    assert.ok(lines !== undefined, heading);
    return this.filledIn(lines);
  }

  /** Replaces the docs' placeholders with a repository and a commit that have this working tree. */
  filledIn(lines: string): string {
    return lines
      .replaceAll("<repository>", pathToFileURL(this.#repository).href)
      .replaceAll("<commit>", this.#git("rev-parse", "HEAD"));
  }

  /** Runs a script in the project, asserts that it succeeds, and returns its standard output. */
  async shell(script: string, env: Readonly<Record<string, string>> = {}): Promise<string> {
    const { code, stdout, stderr } = await outside(this.project, ["bash", "-euo", "pipefail", "-c", script], {
      XDG_CACHE_HOME: this.scratch.at("cache"),
      PULUMI_HOME: this.pulumi.home,
      GITHUB_STEP_SUMMARY: this.summary,
      RUNNER_TEMP: this.scratch.at("temp"),
      ...env,
    });
    assert.equal(code, 0, `${script}\n${stderr}\n${stdout}`);
    return stdout;
  }

  /** Returns each cell's name and verdict from the merged report. */
  verdicts(): string[] {
    const { cells } = readRunReport(path.join(this.project, ".mesos-matrix", "merged"));
    return cells.map(({ displayName, verdict }) => `${displayName} ${verdict}`);
  }

  [Symbol.dispose](): void {
    this.scratch[Symbol.dispose]();
  }

  #git(...args: readonly string[]): string {
    return execFileSync("git", ["--git-dir", this.#repository, ...args], {
      cwd: root,
      encoding: "utf8",
    }).trim();
  }
}
