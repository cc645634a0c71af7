import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import * as fs from "node:fs";
import * as path from "node:path";
import { annotationLines } from "../../../automation/preview/formats/github-annotations";
import { markdownPreview } from "../../../automation/preview/formats/markdown";
import { textPreview } from "../../../automation/preview/formats/text";
import { preview } from "../../../automation/preview/preview";
import { previewExitCode, type PreviewReport } from "../../../automation/preview/report";
import { packageRoot } from "../../../core/system/paths";
import { appText, type ConfigKind, configNames, configText, Repository } from "./repository";

const keys = {
  apps: [{ file: "apps/web.json" }],
  flags: { acls: { file: "conf/acls.json" } },
  agents: [
    { count: 1, resources: "file://conf/resources", mounts: [{ source: "shared", target: "/shared" }] },
    { count: 1, image: { build: { context: "image", args: { V: "{version}" } } } },
  ],
};

/** A repository whose config names every kind of file. Nothing is committed yet. */
function project(kind: ConfigKind = "cluster", folder = "."): Repository {
  const files = {
    [configNames[kind]]: configText(kind, keys),
    "apps/web.json": appText(32),
    "conf/acls.json": '{\n  "permissive": true\n}\n',
    "conf/resources": "cpus:1;mem:512\n",
    "shared/run.sh": "echo 1\n",
    "image/Dockerfile": "FROM scratch\n",
    "image/data": "1\n",
  };
  return new Repository(
    Object.fromEntries(Object.entries(files).map(([name, text]) => [`${folder}/${name}`, text])),
  );
}

async function shown(repository: Repository, ...args: [string?, string?, string?]): Promise<string> {
  const [file = "cluster.yaml", ...rest] = args;
  return textPreview(await repository.preview(file, ...rest));
}

function everyFormat(report: PreviewReport): string[] {
  return [textPreview(report), markdownPreview(report), annotationLines(report), JSON.stringify(report)];
}

const noChange = /^[^\n]*: no change\n/;

describe("preview against a revision", () => {
  describe("if only a named file has changed", () => {
    const edits = [
      ["apps/web.json", appText(64), /mem 32 -> 64/, 10],
      ["conf/acls.json", "{}", /conf\/acls\.json: changed/, 10],
      ["conf/resources", "cpus:1;mem:256", /mem:512`? (?:->|→) `?(?:cpus:1;)?mem:256/, 11],
      ['shared/new "one"\n.txt', "", /shared: new .*one/, 10],
      ["image/data", "2\n", /image: data changed/, 11],
    ] as const;

    for (const kind of ["cluster", "matrix", "stack"] as const) {
      it(`shows the change of a ${kind} in a subfolder, in every format`, async () => {
        using repository = project(kind, "my deploy").commit();
        const file = `my deploy/${configNames[kind]}`;
        assert.match(await shown(repository, file), noChange);
        for (const [name, text, reason, code] of edits) {
          repository.write(`my deploy/${name}`, text);
          const report = await repository.preview(file);
          for (const output of everyFormat(report)) assert.match(output, reason);
          // A flag file of the masters also replaces them, which is a danger of its own.
          if (name !== "conf/acls.json")
            assert.equal(previewExitCode(report, true), kind === "matrix" ? 10 : code, name);
          repository.commit();
        }
      });
    }

    it("replaces the containers that get a flag file, but not those that mount a folder", async () => {
      using repository = project().commit();
      const touched = async (): Promise<unknown> =>
        (await repository.preview("cluster.yaml")).cluster?.changes.flatMap((one) =>
          one.touched.map(({ key }) => key),
        );
      fs.chmodSync(repository.at("shared/run.sh"), 0o755);
      fs.chmodSync(repository.at("conf/acls.json"), 0o755);
      assert.match(await shown(repository), /: 1 change;.*\n[^]*run\.sh changed its mode/);
      assert.deepEqual(await touched(), []);
      repository.write("conf/acls.json", "{}");
      assert.deepEqual(await touched(), ["master-1", "agent-1", "agent-2-1"]);
    });

    it("notices a Dockerfile outside its context, and a mount of the test", async () => {
      const image = { build: { context: "image", dockerfile: "../Dockerfile", args: { V: "{version}" } } };
      const test = {
        command: ["true"],
        image: "debian:12",
        mounts: [{ source: "shared", target: "/shared" }],
      };
      using repository = project();
      repository.write("matrix.yaml", configText("matrix", { agents: [{ count: 1, image }] }, { test }));
      repository.write("Dockerfile", "FROM a");
      repository.commit().write("Dockerfile", "FROM b");
      repository.write("shared/run.sh", "echo 2");
      assert.match(await shown(repository, "matrix.yaml"), /Dockerfile: changed\n +shared: run\.sh changed/);
    });

    it("shows a stack's new name as a replacement, and says how to keep the cluster", async () => {
      const named = (name: string): string => configText("stack", { name });
      using repository = new Repository({ "Pulumi.dev.yaml": named("old") }).commit();
      repository.write("Pulumi.dev.yaml", named("new"));
      assert.match(
        await shown(repository, "Pulumi.dev.yaml"),
        /Rename the cluster \(name old -> new\)[^]*to keep it, set name: old/,
      );
    });

    it("notices a stack's new secret, and prints neither ciphertext", async () => {
      const stack = (secure: string): string =>
        configText("stack", { masters: { flags: { credentials: { secure } } } });
      using repository = new Repository({ "Pulumi.dev.yaml": stack("v1:first") }).commit();
      assert.match(await shown(repository, "Pulumi.dev.yaml"), noChange);
      repository.write("Pulumi.dev.yaml", stack("v1:second"));
      for (const output of everyFormat(await repository.preview("Pulumi.dev.yaml"))) {
        assert.match(output, /the secret or its source changed/);
        assert.doesNotMatch(output, /v1:/);
      }
    });

    it("notices that only an upgrade from before 1.0 converts an agent's credential", async () => {
      const on = (version: string, image = "apache"): string =>
        configText("cluster", {
          marathon: undefined,
          mesos: { version, image },
          agents: [{ count: 1, flags: { credential: { file: "login" } } }],
        });
      using repository = new Repository({ "cluster.yaml": on("1.7.3"), login: "jane secret" }).commit();
      repository.write("cluster.yaml", on("1.11.0"));
      assert.doesNotMatch(await shown(repository), /in another format|tasks-lost/);
      repository.write("cluster.yaml", on("0.28.3", "simulator"));
      repository.commit();
      repository.write("cluster.yaml", on("1.0.4", "simulator"));
      assert.match(await shown(repository), /in another format[^]*tasks-lost/);
    });

    it("notices an edit that the index hides from git status", async () => {
      using repository = project().commit();
      repository.git("update-index", "--assume-unchanged", "shared/run.sh");
      repository.git("update-index", "--skip-worktree", "image/data");
      assert.match(await shown(repository), noChange);
      for (const name of ["shared/run.sh", "image/data"]) repository.write(name, "other");
      assert.match(await shown(repository), /data changed[^]*run\.sh changed/);
    });
  });

  describe("if the config has moved", () => {
    it("follows it by name, even if it is untracked and rewritten", async () => {
      using repository = project().commit();
      repository.write("other.yaml", configText("cluster", {}, { name: "other" }));
      repository.commit();
      for (const name of ["cluster.yaml", "other.yaml"]) repository.remove(name);
      repository.write("deploy/shop.yml", configText("cluster", {}));
      const report = await repository.preview("deploy/shop.yml");
      assert.deepEqual([report.movedFrom, previewExitCode(report, true)], ["cluster.yaml", 11]);
    });

    it("follows git's rename, and counts the new default name as a change", async () => {
      using repository = new Repository({
        "old.yaml": configText("cluster", {}, { name: undefined }),
      }).commit();
      repository.git("mv", "old.yaml", "new.yaml");
      assert.match(
        await shown(repository, "new.yaml"),
        /1 change; nothing is lost\nmoved from old\.yaml\n\* Rename the cluster \(name old -> new\)/,
      );
    });

    it("shows no change if its image's context moved with it", async () => {
      using repository = project();
      repository.write("cluster.yaml", configText("cluster", { agents: keys.agents.slice(1) }));
      repository.commit();
      for (const name of ["cluster.yaml", "image"]) repository.move(name, `deploy/${name}`);
      assert.match(await shown(repository, "deploy/cluster.yaml"), noChange);
    });

    it("says that the base has none, instead of taking an unrelated file", async () => {
      using repository = project().commit();
      repository.remove("cluster.yaml");
      repository.write(
        "new.yaml",
        "apiVersion: mesos-matrix/v1\nkind: Cluster\ncluster: { mesos: 1.11.0 }\n",
      );
      repository.git("add", "--all");
      for (const output of everyFormat(await repository.preview("new.yaml"))) {
        assert.match(output, /new\.yaml`? does not exist in HEAD/);
        assert.doesNotMatch(output, /no running task|no effect/);
      }
    });
  });

  describe("if the base cannot be read", () => {
    const faults: Record<string, (repository: Repository) => void> = {
      "its app file was never committed": (repository) => repository.remove("apps/web.json"),
      "its app file is invalid": (repository) => repository.write("apps/web.json", "[]"),
      "it is not YAML": (repository) => repository.write("cluster.yaml", "cluster: ["),
      "its app file is a loop of links": (repository) => repository.link("apps/web.json", "web.json"),
    };
    for (const [title, spoil] of Object.entries(faults)) {
      it(`rules out no danger, because ${title}`, async () => {
        using repository = project().commit();
        spoil(repository);
        repository.commit().git("checkout", "HEAD~1", "--", ".");
        const report = await repository.preview("cluster.yaml");
        assert.equal(previewExitCode(report, true), 11);
        assert.match(textPreview(report), /its earlier version is unreadable, so tasks or data may be lost/);
        for (const output of everyFormat(report)) {
          assert.match(output, /the config in HEAD/);
          assert.doesNotMatch(output, /no running task|no change|no effect/);
        }
      });
    }
  });

  describe("in real repositories", () => {
    it("follows a link as it was, also if it is absolute or leaves the repository and returns", async () => {
      using repository = project();
      repository.move("apps", "v1");
      repository.write("v2/web.json", appText(64));
      repository.link("../door", repository.at("current"));
      repository.link("current", "v1");
      repository.link("apps", "../door");
      repository.commit();
      assert.match(await shown(repository), noChange);
      repository.link("current", "v2");
      assert.match(await shown(repository), /mem 32 -> 64/);
    });

    it("names the ignored and outside paths that it could not compare", async () => {
      using repository = project();
      repository.write(".gitignore", "*.sh\nacls.json\n*.log\n");
      repository.move("apps/web.json", "../web.json");
      repository.link("apps/web.json", "../../web.json");
      repository.commit();
      const report = await repository.preview("cluster.yaml");
      const paths = [repository.at("../web.json"), "conf/acls.json", "shared"];
      assert.deepEqual(
        report.notCompared,
        paths.map((name) => `${name} (not in git)`),
      );
      assert.equal(previewExitCode(report, true), 10);
      for (const output of everyFormat(report)) {
        assert.match(output, /conf\/acls\.json`? \(not in git\)/);
        assert.doesNotMatch(output, /no change/);
      }
    });

    it("names the ignored files in a tracked build context or mount", async () => {
      using repository = project();
      repository.write(".gitignore", "*.tar\ncache\n");
      repository.commit().at("shared/empty/nested/file");
      assert.match(await shown(repository), noChange);
      for (const name of [
        "image/mesos.tar",
        "shared/lib/a.tar",
        "shared/cache/a",
        "shared/cache/b",
        "other.tar",
      ])
        repository.write(name, "ignored");
      repository.write("shared/lib/tracked", "");
      const report = await repository.commit().preview("cluster.yaml");
      const paths = ["image/mesos.tar", "shared/cache", "shared/lib/a.tar"];
      assert.deepEqual(
        report.notCompared,
        paths.map((name) => `${name} (not in git)`),
      );
      assert.equal(previewExitCode(report, true), 10);
      for (const output of everyFormat(report)) assert.doesNotMatch(output, /no change/);
      for (let i = 0; i < 9; i++) repository.write(`image/${i}.tar`, "ignored");
      const { notCompared = [] } = await repository.preview("cluster.yaml");
      assert.equal(notCompared[0], "10 paths in image (not in git)");
    });

    it("counts a named file that is untracked as added, and a deleted one as removed", async () => {
      using repository = project();
      repository.remove("shared");
      repository.commit().write("shared/a", "");
      repository.remove("conf/acls.json");
      assert.match(await shown(repository), /conf\/acls\.json: removed[^]*shared: added/);
    });

    it("is not misled by export-ignore or converted line endings, but doubts new rules for them", async () => {
      using repository = project();
      repository.write(".gitattributes", "* text eol=crlf\napps export-ignore\nshared/* export-ignore\n");
      repository.commit();
      assert.match(await shown(repository), noChange);
      repository.git("clone", "--quiet", ".", "../crlf");
      assert.equal(fs.readFileSync(repository.at("../crlf/shared/run.sh"), "utf8"), "echo 1\r\n");
      repository.git("-C", "../crlf", "rm", "--quiet", "--cached", "image/data");
      assert.match(await shown(repository, "cluster.yaml", "HEAD", "../crlf"), noChange);
      repository.write(".gitattributes", "* text eol=lf\n");
      assert.match(await shown(repository), /changes cannot be ruled out\n.*\.gitattributes has new rules/);
    });

    it("reads a submodule at the commit that the base recorded, or says that it is missing", async () => {
      using library = new Repository({ "web.json": appText(32), "acls.json": "{}" }).commit();
      const mounts = [{ source: "vendor", target: "/vendor" }];
      const text = configText("cluster", {
        apps: [{ file: "vendor/lib/web.json" }],
        agents: [{ count: 1, mounts }],
      });
      using repository = new Repository({ "cluster.yaml": text });
      repository.git("submodule", "--quiet", "add", library.top, "vendor/lib");
      repository.commit();
      assert.match(await shown(repository), noChange);
      library.write("web.json", appText(64));
      library.commit();
      repository.git("submodule", "--quiet", "update", "--remote");
      repository.commit();
      assert.match(
        await shown(repository, "cluster.yaml", "HEAD~1"),
        /mem 32 -> 64[^]*lib\/web\.json changed/,
      );

      repository.git("clone", "--quiet", ".", "../ci");
      repository.git("clone", "--quiet", "--depth=1", `file://${library.top}`, "../ci/vendor/lib");
      const report = await repository.preview("cluster.yaml", "HEAD~1", "../ci");
      assert.match(report.doubts.join(), /of the submodule vendor\/lib is not in this clone/);
      assert.equal(previewExitCode(report, true), 11);
    });

    it("tells a shallow clone to fetch a revision that it lacks", async () => {
      using repository = project().commit().commit();
      repository.git("clone", "--quiet", "--depth=1", `file://${repository.top}`, "../ci");
      assert.match(await shown(repository, "cluster.yaml", "HEAD", "../ci"), noChange);
      await assert.rejects(
        repository.preview("cluster.yaml", "HEAD~1", "../ci"),
        /this clone is shallow: fetch/,
      );
    });

    it("reads only the folders that the cluster names, and quotes git if one of those is damaged", async () => {
      using repository = project();
      repository.write("other team/file", "large");
      repository.commit();
      const damage = (folder: string): void => {
        const id = repository.git("rev-parse", `HEAD:${folder}`);
        repository.remove(`.git/objects/${id.slice(0, 2)}/${id.slice(2)}`);
      };
      damage("other team");
      assert.match(await shown(repository), noChange);
      damage("shared");
      await assert.rejects(repository.preview("cluster.yaml"), {
        name: "PreconditionError",
        message: /ls-tree failed.*\n.+/,
      });
    });

    it("quotes git if it refuses the repository", async () => {
      using repository = project().commit();
      fs.appendFileSync(repository.at(".git/config"), "[broken");
      await assert.rejects(repository.preview("cluster.yaml"), /cannot read the history.*\n.*\.git\/config/);
    });

    it("takes a branch that shares its name with a folder or a program", async () => {
      using repository = project().commit();
      repository.git("branch", "apps");
      repository.write("main", "\u007FELF");
      for (const branch of ["apps", "main"])
        assert.match(
          await shown(repository, "cluster.yaml", branch),
          new RegExp(`against ${branch} \\(\\w{7}\\): no change`),
        );
    });

    it("stops when it is interrupted", async () => {
      using repository = project().commit();
      const interruption = new AbortController();
      const request = {
        against: "HEAD",
        yes: false,
        onProgress: () => undefined,
        signal: interruption.signal,
      };
      const running = preview({ ...request, file: repository.at("cluster.yaml") });
      interruption.abort();
      await assert.rejects(running, { name: "AbortError" });
    });

    it("needs no Pulumi, Docker or temporary folder, works in a git hook, and writes nothing", () => {
      using repository = project("matrix", "deploy").commit();
      repository.move("deploy", "moved");
      repository.write("moved/shared/run.sh", "echo 2");
      const snapshot = (): string[] =>
        fs
          .readdirSync(repository.top, { recursive: true, encoding: "utf8" })
          .map((name) => `${name} ${fs.lstatSync(path.join(repository.top, name)).mtimeMs}`);
      const before = snapshot();
      const empty = (name: string): string => path.dirname(repository.at(`../${name}/x`));
      const env = {
        ...{ PATH: process.env.PATH, HOME: empty("home"), DOCKER_HOST: `unix://${empty("docker")}/none` },
        ...{ TMPDIR: repository.at("../missing"), NODE_DISABLE_COMPILE_CACHE: "1" },
        ...{ GIT_DIR: ".git", GIT_INDEX_FILE: ".git/index" },
      };
      const run = (...args: string[]): { status: number | null; stdout: string; stderr: string } =>
        spawnSync(path.join(packageRoot, "bin", "mesos-matrix"), ["preview", ...args], {
          cwd: repository.top,
          env,
          encoding: "utf8",
        });
      for (const against of [[], ["--against=main"]]) {
        const { status, stdout, stderr } = run("moved/matrix.yaml", ...against, "--detailed-exitcode");
        assert.equal(status, 10, stderr);
        assert.match(stdout, /run\.sh changed/);
      }
      assert.deepEqual(snapshot(), before);
      assert.match(run("--stack", "dev").stderr, /Pulumi CLI and plugins are not set up/);
    });
  });
});

describe("preview against another file", () => {
  it("takes an unnamed copy for the same cluster", async () => {
    const text = configText("cluster", {}, { name: undefined });
    using repository = new Repository({ "cluster.yaml": text, "old.yaml": text });
    assert.match(await shown(repository, "cluster.yaml", "old.yaml"), noChange);
  });

  it("compares the files next to each config, and names those that both share", async () => {
    using repository = project();
    fs.cpSync(repository.at("cluster.yaml"), repository.at("backup/cluster.yaml"));
    repository.write("backup/conf/acls.json", "{}");
    const text = await shown(repository, "cluster.yaml", "backup/cluster.yaml");
    assert.match(text, /not compared: apps\/web\.json \(used by both sides\)/);
    assert.match(text, /backup\/conf\/acls\.json -> conf\/acls\.json: changed/);
  });
});
