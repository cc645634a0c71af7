import assert from "node:assert/strict";
import { chmodSync, mkdirSync, renameSync, rmSync, symlinkSync, utimesSync } from "node:fs";
import { FileWatcher } from "../../../automation/cli/watch/file-watcher";
import { type WatchGap, ProjectWatcher } from "../../../automation/cli/watch/project-files";
import { hasMoreFilesThan, isInScope, planScope } from "../../../automation/cli/watch/watch-scope";
import { inspectPath } from "../../../core/config/files/load";
import { until } from "../../helpers/until";
import { WatchedFolder } from "./watched-folder";
import { needsLinux } from "../../helpers/needs";

describe("project file watcher", () => {
  let scratch: WatchedFolder;
  let watcher: ProjectWatcher | undefined;
  let seen: string[];
  let gaps: WatchGap[];

  const at = (name: string): string => scratch.at(name);
  const write = (name: string, text = "text"): void => scratch.write(name, text);
  const git = (...args: string[]): string => scratch.git(...args);
  const watch = async ({ folder = "", matrixFile = "matrix.yaml", out = "out" } = {}): Promise<void> => {
    watcher = await ProjectWatcher.open(
      { folder: at(folder), matrixFile: at(matrixFile), out: at(out) },
      {
        onChanges: (changes) =>
          seen.push(...changes.map(({ kind, file }) => `${kind} ${scratch.nameOf(file)}`)),
        onGap: (gap) => gaps.push(gap),
        onError: (error) => assert.ifError(error),
      },
    );
  };
  const changes = async (): Promise<string[]> => {
    await watcher?.settle();
    return [...new Set(seen.splice(0))].sort();
  };
  /** Saves each file with new content, and returns those whose change was reported. */
  const noticed = async (...names: string[]): Promise<string[]> => {
    for (const name of names) scratch.save(name);
    return (await changes()).map((change) => change.replace(/^\w+ /, "")).sort();
  };

  beforeEach(() => {
    scratch = new WatchedFolder();
    seen = [];
    gaps = [];
    write("matrix.yaml");
  });
  afterEach(() => {
    watcher?.close();
    scratch[Symbol.dispose]();
  });

  it("reports changes to all files except those that git ignores", async () => {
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
  });

  it("reports a change of permissions only if a file becomes executable", async () => {
    write("src/a");
    await watch();
    chmodSync(at("src"), 0o700);
    chmodSync(at("src/a"), 0o600);
    assert.deepEqual(await changes(), []);
    chmodSync(at("src/a"), 0o700);
    assert.deepEqual(await changes(), ["modified src/a"]);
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
    scratch.save("matrix.yaml");
    await until("the poller reports the file", () => seen[0]);
    assert.deepEqual(seen, ["modified matrix.yaml"]);
  });

  needsLinux.it("finds a change whose event the system dropped from a full queue", async () => {
    for (const name of ["busy/0", "busy/1", "src/a"]) write(name);
    await watch();
    // Alternate between two files, because the system merges identical events.
    for (let i = 0; i < 17_000; i++) utimesSync(at(`busy/${i % 2}`), 1, 1);
    assert.ok((await noticed("src/a")).includes("src/a"));
  });

  it("inspects only the folder that changed", async () => {
    for (const name of ["a/1", "a/deep/2", "b/1", "b/deep/2"]) write(name);
    const inspected = new Set<string>();
    const tree = new FileWatcher(scratch.path, {
      rules: [],
      selects: (file) => inspected.add(scratch.nameOf(file)).size > 0,
      onChanges: (all) => seen.push(...all.map(({ kind, file }) => `${kind} ${scratch.nameOf(file)}`)),
      onError: (error) => assert.ifError(error),
    });
    inspected.clear();
    renameSync(at("a/deep"), at("a/moved"));
    await until("the move is reported", () => seen[1]).finally(() => tree.close());
    assert.deepEqual(seen, ["deleted a/deep/2", "created a/moved/2"]);
    assert.deepEqual([...inspected], ["a/moved", "a/moved/2"]);
  });

  // This is Node's recursive mode for Linux. That for macOS has not been run.
  it("finds changes in old and new folders with a single watcher, as on macOS", async () => {
    for (const name of ["a/deep/1", "left-out/deep/1"]) write(name);
    const tree = new FileWatcher(scratch.path, {
      recursive: true,
      rules: [],
      selects: (file) => file !== at("left-out"),
      onChanges: (all) => seen.push(...all.map(({ kind, file }) => `${kind} ${scratch.nameOf(file)}`)),
      onError: (error) => assert.ifError(error),
    });
    for (const name of ["left-out/deep/1", "a/deep/1", "new/deep/2"]) write(name, "other text");
    await until("both changes are reported", () => seen[1]).finally(() => tree.close());
    assert.deepEqual(seen.sort(), ["created new/deep/2", "modified a/deep/1"]);
  });

  it("ignores the temporary files of Kate and GNOME's editors", async () => {
    await watch();
    for (const name of [".main.c.kate-swp", ".goutputstream-X1Y2Z3", "main.c"]) write(name);
    await until("a change is reported", () => seen[0]);
    assert.deepEqual(await changes(), ["created main.c"]);
  });

  describe("in a git repository", () => {
    it("watches tracked files that are ignored, but not their untracked neighbours", async () => {
      const tracked = ["build/deep/ü ber.txt", "fixture.json", "node_modules/patched/index.js"];
      write(".gitignore", "*.json\nbuild/\n");
      scratch.commit(...tracked);
      await watch();
      const untracked = ["other.json", "build/a", "build/deep/a", "node_modules/patched/a"];
      assert.deepEqual(await noticed(...tracked, ...untracked), tracked);
    });

    it("follows git init, git add and git rm while watching", async () => {
      write(".gitignore", "build\n");
      write("build/a");
      await watch();
      scratch.commit("build/a");
      assert.deepEqual(await changes(), ["created build/a"]);
      assert.deepEqual([await noticed("build/a"), watcher?.ownerOf(at("build/a"))], [["build/a"], "user"]);
      git("rm", "--quiet", "--cached", "build/a");
      await changes();
      assert.deepEqual([await noticed("build/a"), watcher?.ownerOf(at("build/a"))], [[], "unknown"]);
    });

    it("reports nothing when a watched file is committed", async () => {
      scratch.commit("a");
      write("b");
      await watch();
      scratch.commit("b");
      assert.deepEqual(await changes(), []);
    });

    it("follows a checkout of another branch, from a subfolder of a linked worktree", async () => {
      write(".gitignore", "*.json\n");
      scratch.commit(".gitignore", "app/same", "app/old/a");
      git("worktree", "add", "--quiet", "--detach", "linked");
      git("rm", "--quiet", "app/old/a");
      scratch.commit("app/new/a.json");
      git("branch", "other");
      await watch({ folder: "linked/app" });
      git("-C", "linked", "checkout", "--quiet", "other");
      assert.deepEqual(await changes(), ["created linked/app/new/a.json", "deleted linked/app/old/a"]);
    });

    it("quotes git's reason if it cannot list the tracked files", async () => {
      scratch.commit("a");
      write(".git/index", "broken");
      await watch();
      assert.match(JSON.stringify(gaps), /^\[\{"kind":"git".*index file/);
      assert.deepEqual(await noticed("a"), ["a"]);
    });
  });

  describe("with paths in the matrix file", () => {
    const project = { folder: "project", matrixFile: "project/matrix.yaml" };
    const mounting = (...mounts: readonly (readonly [string, boolean])[]): void =>
      scratch.matrix(project.matrixFile, {
        cluster: {
          masters: {
            mounts: mounts.map(([source, readOnly], i) => ({ source, readOnly, target: `/m${i}` })),
          },
        },
      });

    it("watches every kind of named file, outside the project or ignored", async () => {
      const named = [
        "app.json",
        "context/Dockerfile",
        "lib/deep/a.jar",
        "project/gen/acls",
        "resources",
        "run.sh",
        "token",
      ];
      for (const name of named) write(name);
      write("project/.gitignore", "gen\n");
      scratch.matrix(project.matrixFile, {
        command: ["sh", "../run.sh"],
        test: { env: { TOKEN: { secret: { file: at("token") } } } },
        cluster: {
          flags: { acls: { file: "gen/acls" } },
          agents: [{ resources: "file://../resources", mounts: [{ source: "../lib", target: "/lib2" }] }],
          marathon: { version: "1.8.222", image: { build: { context: "../context" } } },
          apps: [{ file: "../app.json" }],
        },
      });
      await watch(project);
      assert.deepEqual(await noticed(...named, "unnamed", "project/gen/other", "lib/.a.swp"), named);
    });

    it("watches the ignored files in a read-only mount, unless it holds the whole project", async () => {
      write("project/.gitignore", "target\n*.log\n");
      write("project/target/libs/a.jar");
      mounting(["target/libs", true], [".", true], ["..", true]);
      await watch(project);
      const watched = ["project/a", "project/target/libs/a.jar", "sibling/a"];
      assert.deepEqual(await noticed(...watched, "project/target/b", "project/a.log"), watched);
    });

    it("watches a named folder that is missing at first, and is later replaced", async () => {
      mounting(["../dist", true]);
      await watch(project);
      mkdirSync(at("dist"));
      assert.deepEqual(await changes(), ["created dist"]);
      assert.deepEqual(await noticed("dist/a"), ["dist/a"]);
      rmSync(at("dist"), { recursive: true });
      write("dist/b");
      assert.deepEqual(await changes(), ["created dist/b", "deleted dist/a"]);
      assert.deepEqual(await noticed("dist/b"), ["dist/b"]);
    });

    it("follows named symbolic links", async () => {
      for (const name of ["real/file", "real/folder/a", "project/a"]) write(name);
      for (const name of ["file", "folder"]) symlinkSync(`../real/${name}`, at(`project/${name}`));
      mounting(["file", true], ["folder", true]);
      await watch(project);
      assert.deepEqual(await noticed("real/file", "real/folder/a"), ["project/file", "project/folder/a"]);
    });

    it("watches only tracked files in a writable mount, and says so", async () => {
      scratch.commit("project/logs/keep");
      mounting(["logs", false]);
      await watch(project);
      assert.deepEqual(await noticed("project/logs/keep", "project/logs/a", "project/logs2/a"), [
        "project/logs/keep",
        "project/logs2/a",
      ]);
      assert.equal(watcher?.ownerOf(at("project/logs/keep")), "shared");
      assert.deepEqual(gaps, [{ kind: "writable", place: at("project/logs") }]);
    });

    it("reports that a missing writable mount was created, but not what is written to it", async () => {
      mounting(["logs", false]);
      await watch(project);
      write("project/logs/a");
      assert.deepEqual(await changes(), ["created project/logs"]);
    });

    it("skips a writable mount of the test, unless it holds the whole project", async () => {
      write("project/results/a");
      const mounts = [".", "results"].map((source, i) => ({ source, target: `/m${i}`, readOnly: false }));
      scratch.matrix(project.matrixFile, { test: { image: "debian", mounts } });
      await watch(project);
      assert.deepEqual(await noticed("project/a", "project/results/a"), ["project/a"]);
    });

    it("follows mounts that are added and removed, and keeps them while the file is invalid", async () => {
      const files = ["lib/a", "project/logs/a"];
      for (const name of files) write(name);
      mounting();
      await watch(project);
      const edited = async (): Promise<string[]> => {
        await watcher?.followMatrix();
        assert.deepEqual(await changes(), ["modified project/matrix.yaml"]);
        return noticed(...files);
      };
      mounting(["logs", false], ["../lib", true]);
      assert.deepEqual(await edited(), ["lib/a"]);
      write(project.matrixFile, "kind: [");
      assert.deepEqual(await edited(), ["lib/a"]);
      mounting();
      assert.deepEqual(await edited(), ["project/logs/a"]);
    });

    it("applies the ignore rules in a named folder that is too large", () => {
      for (const name of ["data/a", "data/deep/b"]) write(name);
      const named = { inputs: [at("data")], early: [], clusterWrites: [], testWrites: [] };
      const watchesIgnored = (limit: number): boolean => {
        const where = { folder: scratch.path, matrixFile: at("matrix.yaml") };
        const scope = planScope(where, named, inspectPath, (folder) => hasMoreFilesThan(limit, folder));
        return isInScope(scope, at("data/a"), true);
      };
      assert.deepEqual([watchesIgnored(3), watchesIgnored(2)], [true, false]);
    });
  });

  it("fails if there are too many files to watch", () => {
    for (const name of ["a", "b", "c"]) write(name);
    const options = { rules: [], selects: () => true, onChanges: () => undefined, onError: () => undefined };
    assert.throws(
      () => new FileWatcher(scratch.path, { ...options, maxFiles: 2 }),
      /more than 2 files to watch\n.*\.gitignore/,
    );
  });
});
