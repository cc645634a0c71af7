import assert from "node:assert/strict";
import { spawn, type ChildProcessWithoutNullStreams } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { createInterface } from "node:readline";
import { packageRoot } from "../../../core/system/paths";
import { loadClusterFile, loadMatrixFile } from "../../../core/config/files/load";
import { needsLinux, needsNothing } from "../../helpers/needs";

const watcher = `
  const borrower = require(${JSON.stringify(require.resolve("../../../automation/cli/cluster/borrower"))}).watchBorrower();
  console.log("watching");
  borrower.ended.then((end) => { console.log(end); borrower[Symbol.dispose](); });`;

/** Starts a process that runs the watcher, and returns how the watcher saw the loan end. */
async function endAfter(
  argv: readonly string[],
  act: (child: ChildProcessWithoutNullStreams) => void,
): Promise<string[]> {
  const [program = "", ...args] = argv;
  const child = spawn(program, args, { detached: true, env: { ...process.env, WATCHER: watcher } });
  const stop = (): void => void process.kill(-child.pid!, "SIGKILL");
  const deadline = setTimeout(stop, 30_000);
  const lines: string[] = [];
  createInterface({ input: child.stdout }).on("line", (line) =>
    line === "watching" ? act(child) : lines.push(line),
  );
  await once(child, "close");
  clearTimeout(deadline);
  return lines;
}

describe("the end of a loan", () => {
  const direct = [process.execPath, "-e", watcher];

  for (const [input, end] of [
    ["passed\n", "passed"],
    ["passed\r\n", "passed"],
    ["failed\n", "failed"],
    ["\n", "failed"],
  ] as const) {
    it(`counts the line ${JSON.stringify(input)} as ${end}, without waiting for the pipe to close`, async () => {
      assert.deepEqual(await endAfter(direct, ({ stdin }) => stdin.write(input)), [end]);
    });
  }

  it("comes when standard input closes", async () => {
    assert.deepEqual(await endAfter(direct, ({ stdin }) => stdin.end()), ["closed"]);
  });

  // The caller gives the watcher's pipe to a second child, which exits when the watcher does.
  const caller = (command: string): string[] => [
    ...[process.execPath, "-e"],
    `const { spawn } = require("node:child_process");
    const lend = spawn("sh", ["-c", ${JSON.stringify(command)}, process.execPath], { stdio: ["pipe", "inherit", "inherit"] });
    spawn("cat", { stdio: [lend.stdin, "ignore", "ignore"] });`,
  ];
  for (const [how, command] of [
    ["directly", 'exec "$0" -e "$WATCHER"'],
    ["through a wrapper", '"$0" -e "$WATCHER"; exit'],
  ] as const) {
    (how === "directly" ? needsNothing : needsLinux).it(
      `comes when a caller that started lend ${how} dies, even if the pipe stays open`,
      async () => {
        assert.deepEqual(await endAfter(caller(command), (child) => child.kill("SIGKILL")), ["died"]);
      },
    );
  }
});

describe("the files in examples/fixtures", () => {
  const example = (file: string): string => path.join(packageRoot, "examples", "fixtures", file);

  it("keep each fixture under 40 lines", () => {
    for (const file of ["pytest/conftest.py", "go/mesos_test.go", "junit/src/test/java/example/Mesos.java"])
      assert.ok(readFileSync(example(file), "utf8").trimEnd().split("\n").length < 40, file);
  });

  it("describe a valid cluster and valid matrices", () => {
    assert.equal(loadClusterFile(example("cluster.yaml")).masters.version, "1.11.0");
    for (const folder of ["pytest", "go", "junit"]) {
      const { cells } = loadMatrixFile(example(`${folder}/matrix.yaml`));
      assert.deepEqual(
        cells.map(({ refused }) => refused),
        [[], []],
      );
    }
  });
});
