import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import type { CellResult } from "../../../automation/report/run-report";
import { cli, reportOf, Scratch, succeeds } from "../harness";
import { load } from "../load";

export const { toolPrograms, java17Home } = load("packages/toolchain/rigs/build-tools.js") as {
  toolPrograms: (name: string) => string;
  java17Home: () => string;
};

/**
 * A user's project, in a folder with a space in its name.
 *
 * Each sample has a test that requests `/master/state.json`, which Mesos 1.4.3 has and 1.11.0 lacks. That test first
 * creates the file `ran` in the cell's folder. Without a master it passes, so that a plain run fills the tool's caches.
 */
export class SampleProject {
  readonly #scratch = new Scratch();
  readonly path = path.join(this.#scratch.path, "my project");
  /** A folder outside the project, for the tool's own state. */
  readonly home = path.join(this.#scratch.path, "home");
  readonly env: Record<string, string>;

  /** @param tool the set-up's name for the tool, unless it is on PATH */
  constructor(files: Readonly<Record<string, string>>, tool?: string) {
    for (const [name, text] of Object.entries(files)) {
      const file = this.#scratch.file(path.join("my project", name), text);
      if (text.startsWith("#!")) chmodSync(file, 0o755);
    }
    mkdirSync(this.home);
    this.env = {
      ...(tool === undefined ? {} : { PATH: `${toolPrograms(tool)}:${process.env.PATH ?? ""}` }),
      // These builds are too short to gain from the JVM's optimising compiler.
      JAVA_TOOL_OPTIONS: `${process.env.JAVA_TOOL_OPTIONS ?? ""} -XX:TieredStopAtLevel=1 -XX:+UseSerialGC`,
    };
  }

  /** Runs a command as the user would, and returns its output. */
  shell(program: string, ...args: string[]): string {
    const env = { ...process.env, ...this.env };
    const { status, stdout, stderr, error } = spawnSync(program, args, {
      cwd: this.path,
      env,
      encoding: "utf8",
      timeout: 900_000,
    });
    assert.equal(status, 0, error?.message ?? stdout + stderr);
    return stdout;
  }

  /**
   * Runs `init`, and then its file with room for two cells at once. Asserts that the test ran in both cells, and failed
   * only on 1.11.0.
   */
  async initAndRun(): Promise<{
    readonly passed: CellResult;
    readonly failed: CellResult;
    readonly tookTurns: boolean;
    readonly out: string;
  }> {
    const options = { cwd: this.path, env: this.env, seconds: 900 };
    await succeeds(cli(["init", "matrix.yaml"], options));
    // Use our own images, so that the test needs no registry.
    const file = path.join(this.path, "matrix.yaml");
    writeFileSync(
      file,
      readFileSync(file, "utf8").replace("# mesos: { image: apache }", "mesos: { image: apache }"),
    );
    const { code, stdout, stderr } = await cli(
      ["run", "matrix.yaml", "--concurrency", "2", "--json"],
      options,
    );
    assert.ok(code === 0 || code === 5, stderr);
    const { out, cells } = reportOf(stdout);
    assert.deepEqual(
      cells.map(({ displayName, verdict, name }) => [
        displayName,
        verdict,
        existsSync(path.join(out, name, "ran")),
      ]),
      [
        ["mesos=1.4.3", "passed", true],
        ["mesos=1.11.0", "failed", true],
      ],
      cells
        .flatMap(({ displayName, verdict, testTail }) => [`--- ${displayName} ${verdict}`, ...testTail])
        .join("\n"),
    );
    const [passed, failed] = cells as [CellResult, CellResult];
    return { passed, failed, out, tookTurns: stderr.includes("the cells take turns") };
  }

  [Symbol.dispose](): void {
    this.#scratch[Symbol.dispose]();
  }
}

/** Lists the test cases in a cell's report, as `name: outcome`. */
export function casesOf({ tests }: CellResult): string[] {
  return (tests?.cases ?? [])
    .map(({ name, outcome }) => `${name}: ${outcome === "error" ? "failed" : outcome}`)
    .sort();
}
