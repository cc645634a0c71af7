import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { chmodSync, mkdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { FileWatcher } from "../../../automation/matrix/watch/file-watcher";
import { watchProject } from "../../../automation/matrix/watch/project-files";
import { Scratch } from "../../e2e/harness";

describe("project file watcher", () => {
  let scratch: Scratch;
  let watcher: Pick<FileWatcher, "settle" | "close"> | undefined;
  let seen: string[];
  let onChange = (): void => undefined;

  const at = (name: string): string => path.join(scratch.path, name);
  const write = (name: string, text = "text"): void => {
    mkdirSync(path.dirname(at(name)), { recursive: true });
    writeFileSync(at(name), text);
  };
  const watch = async ({ folder = "", matrixFile = "matrix.yaml", out = "out" } = {}): Promise<void> => {
    watcher = await watchProject(
      { folder: at(folder), matrixFile: at(matrixFile), out: at(out) },
      {
        onChanges(changes) {
          seen.push(...changes.map(({ kind, file }) => `${kind} ${path.relative(scratch.path, file)}`));
          onChange();
        },
        onError: (error) => assert.ifError(error),
      },
    );
  };
  const changes = async (): Promise<string[]> => {
    await watcher?.settle();
    return seen.splice(0).sort();
  };

  beforeEach(() => {
    scratch = new Scratch();
    seen = [];
    write("matrix.yaml");
  });
  afterEach(() => {
    watcher?.close();
    scratch[Symbol.dispose]();
  });

  it("reports changes to all files except those that git ignores", async () => {
    const git = (...args: string[]): string =>
      execFileSync("git", ["-C", scratch.path, ...args], { encoding: "utf8" });
    git("init", "--quiet");
    write(".git/info/exclude", "*.private\n");
    write(".gitignore", "\ufefftarget/\r\n# a comment\r\n*.log\r\n/only-at-top\r\n");
    write("project/.gitignore", "/build\n!wanted.log\ndocs/**/*.html\n");
    write("project/src/.gitignore", "generated\n");
    await watch({ folder: "project" });
    const names = [
      ...[
        "a.java",
        "a.log",
        "A.LOG",
        "wanted.log",
        "a.private",
        "only-at-top",
        "generated",
        "ü ber.txt",
        "...",
      ],
      ...[
        "target/a",
        "build/a",
        "docs/x/a.html",
        "docs/x/a.md",
        "src/build/a",
        "src/generated/a",
        "src/target",
      ],
    ];
    for (const name of names) write(`project/${name}`);
    const listed = git("ls-files", "-z", "--others", "--exclude-standard", "project").split("\0");
    const expected = listed.filter((name) => name !== "" && !name.endsWith(".gitignore"));
    assert.equal(expected.length, 10);
    assert.deepEqual(await changes(), expected.map((name) => `created ${name}`).sort());
  });

  it("watches a project even if an enclosing repository ignores it", async () => {
    write(".git/HEAD");
    write(".gitignore", "*\n");
    write("project/a");
    await watch({ folder: "project" });
    write("project/a", "other");
    assert.deepEqual(await changes(), ["modified project/a"]);
  });

  it("applies changes to .gitignore while watching", async () => {
    await watch();
    write(".gitignore", "logs\n");
    assert.deepEqual(await changes(), ["created .gitignore"]);
    write("logs/a");
    assert.deepEqual(await changes(), []);
  });

  it("ignores run output folders and editors' temporary files", async () => {
    await watch({ out: "" });
    for (const name of ["1f2e3d4c/report.json", ".lock", ".mesos-matrix/runs/a", ".a.swp", "a~", "#a#", "a"])
      write(name);
    assert.deepEqual(await changes(), ["created a"]);
  });

  it("reports an atomic save as a single modification", async () => {
    write("src/a");
    await watch();
    for (const text of ["first", "second"]) {
      write("src/a.tmp", text);
      renameSync(at("src/a.tmp"), at("src/a"));
      assert.deepEqual(await changes(), ["modified src/a"]);
    }
    for (const name of ["src", "src/a"]) chmodSync(at(name), 0o700);
    assert.deepEqual(await changes(), []);
  });

  it("keeps watching a folder after it is deleted and recreated", async () => {
    write("src/deep/a");
    await watch();
    rmSync(at("src"), { recursive: true });
    write("src/deep/b");
    symlinkSync("..", at("src/loop"));
    assert.deepEqual(await changes(), ["created src/deep/b", "created src/loop", "deleted src/deep/a"]);
    write("src/deep/b", "other");
    assert.deepEqual(await changes(), ["modified src/deep/b"]);
  });

  it("watches a matrix file outside the project folder", async () => {
    write("project/a");
    await watch({ folder: "project" });
    const changed = new Promise<void>((resolve) => (onChange = resolve));
    // Keep saving the file, because the poller reads its initial state asynchronously and may miss one write.
    const saving = setInterval(() => write("matrix.yaml"), 50);
    await changed.finally(() => clearInterval(saving));
    assert.deepEqual(seen, ["modified matrix.yaml"]);
  });

  it("fails if there are too many files to watch", () => {
    for (const name of ["a", "b", "c"]) write(name);
    const options = { rules: [], skips: () => false, onChanges: () => undefined, onError: () => undefined };
    assert.throws(
      () => new FileWatcher(scratch.path, { ...options, maxFiles: 2 }),
      /more than 2 files to watch\n.*\.gitignore/,
    );
  });
});
