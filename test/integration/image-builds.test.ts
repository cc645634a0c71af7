import assert from "node:assert/strict";
import { chmodSync, mkdirSync, symlinkSync } from "node:fs";
import * as path from "node:path";
import { localBase } from "../../core/images/debian-base";
import { buildOnce } from "../../core/images/build/build-once";
import { findImage } from "../../core/images/engine-images";
import { userBuild } from "../../core/images/sources/user-build";
import { docker } from "../../core/engine/docker";
import { PreconditionError } from "../../core/base/errors";
import { cli, quietOptions, Scratch, uniqueName } from "../helpers/harness";
import { withEnv } from "../helpers/with-env";

/**
 * Builds a Debian-based image from the given Dockerfile instructions using our image builder, and then
 * removes the image.
 */
async function build(instructions: string, options = quietOptions): Promise<void> {
  using scratch = new Scratch();
  const dockerfile = `ARG BASE\nFROM \${BASE}\n${instructions}\n`;
  const files = { Dockerfile: scratch.file("Dockerfile", dockerfile) };
  const args = { BASE: (await findImage(localBase))!.id };
  const { reference } = await buildOnce({ name: "probe", files, args }, options);
  await docker(["rmi", reference]);
}

// Test with BuildKit disabled and enabled. If buildx is not installed, Docker uses the legacy builder in both
// cases.
for (const buildKit of ["0", "1"]) {
  describe(`an image build with DOCKER_BUILDKIT=${buildKit}`, () => {
    let environment: Disposable;
    before(() => {
      environment = withEnv({
        DOCKER_BUILDKIT: buildKit,
        BUILDKIT_PROGRESS: "quiet",
        BUILDX_BUILDER: "other",
      });
    });
    after(() => environment[Symbol.dispose]());

    it("accepts a base image id regardless of the builder settings", async () => {
      const progress: string[] = [];
      await build(`RUN echo "--- halfway" # ${uniqueName("x")}`, {
        ...quietOptions,
        onProgress: (line) => void progress.push(line),
      });
      assert.match(progress.join("\n"), /building probe: step \d\/\d: RUN echo .*\nbuilding probe: halfway$/);
    });

    it("reports the failed step and its output, even if the output resembles a daemon error", async () => {
      await assert.rejects(build("RUN echo Cannot connect to the Docker daemon >&2; exit 7"), (error) => {
        assert.ok(error instanceof PreconditionError);
        assert.match(
          error.message,
          /^the probe image cannot be built:\n {2}step \d\/\d failed with exit code 7: RUN echo .*\n {4}Cannot connect to the Docker daemon$/,
        );
        return true;
      });
    });

    it("builds from a local image even if DOCKER_DEFAULT_PLATFORM names another platform", async () => {
      using _ = withEnv({ DOCKER_DEFAULT_PLATFORM: "linux/s390x" });
      await build(`RUN true # ${uniqueName("x")}`);
    });

    it("leaves our runs out of the user's image and its name, and still applies .dockerignore", async () => {
      using scratch = new Scratch();
      const write = (name: string, text = ""): string => scratch.file(name, text);
      const report = (run: string): string => JSON.stringify({ schema: 1, run, matrix: "m" }, null, 2);
      const addRun = (id: string): void => {
        for (const out of [".mesos-matrix/runs", "src/.mesos-matrix/runs", "#out [1] (c++)/ci", "src"]) {
          write(`${out}/${id}/report.json`, report(id));
          write(`${out}/.lock`, id);
        }
      };
      write("ci/Dockerfile", `FROM ${localBase}\nLABEL test=${uniqueName("x")}\nCOPY . /app\n`);
      write(".dockerignore", "ci/Dockerfile\nkey[0-9]");
      write("key1");
      write("src/fixture/report.json", report("00000000"));
      chmodSync(scratch.file("src/start", ""), 0o751);
      symlinkSync("src/start", scratch.at("link"));
      const source = { kind: "build", context: scratch.path, dockerfile: "ci/Dockerfile", args: {} } as const;
      using _ = withEnv({ TMPDIR: scratch.at("src") });
      addRun("00000001");
      const { id, reference } = await userBuild(source, quietOptions);
      try {
        const list = "cd /app; find . -mindepth 1 -printf '%P\\n' | sort; stat -Lc %a link";
        assert.equal(
          (await docker(["run", "--rm", "--network", "none", id, "sh", "-c", list])).replaceAll("\n", " "),
          ".dockerignore ci link src src/fixture src/fixture/report.json src/start 751 ",
        );
        addRun("00000002");
        const onProgress = (line: string): never => assert.fail(line);
        assert.equal((await userBuild(source, { ...quietOptions, onProgress })).reference, reference);
      } finally {
        await docker(["rmi", "--force", id]);
      }
    });

    it("reports a syntax error in the Dockerfile", () =>
      assert.rejects(build("RNU true"), /cannot be built:\n[^]*unknown instruction: RNU/));

    it("stops in the middle of a step if it is interrupted", async function () {
      this.timeout(120_000);
      const cancel = new AbortController();
      const onProgress = (line: string): void => {
        if (line.endsWith(": waiting")) cancel.abort();
      };
      const options = { ...quietOptions, onProgress, signal: cancel.signal };
      await assert.rejects(build("RUN echo --- waiting; sleep 180", options), { name: "AbortError" });
    });
  });
}

describe("a matrix run whose image build fails", () => {
  it("reports the failed build step for each cell without a stack trace", async () => {
    using scratch = new Scratch();
    // Remove apt-get from the base image, so that the first step of the Clusterd image build fails.
    const base = `mesos-matrix/${uniqueName("no-apt")}:1`;
    scratch.file("Dockerfile", `FROM ${localBase}\nRUN rm /usr/bin/apt-get\nLABEL name=${base}\n`);
    await docker(["build", "--tag", base, scratch.path], { timeout: 120 });
    try {
      const image = { clusterd: { base, key: scratch.file("key.asc", "unused") } };
      const matrix = {
        ...{ apiVersion: "mesos-matrix/v1", kind: "Matrix", name: uniqueName("images") },
        cluster: { mesos: { image } },
        axes: { mesos: ["1.11.0-0.8.0", "1.11.0-0.9.0"] },
        test: { command: ["true"] },
      };
      const file = scratch.file("matrix.yaml", JSON.stringify(matrix));
      const { code, stdout, stderr } = await cli(["run", file, "--out", `${scratch.path}/out`]);
      const output = stdout + stderr;
      assert.notEqual(code, 0);
      for (const release of matrix.axes.mesos)
        assert.ok(output.includes(`${release} cannot be built`), output);
      assert.match(output, /failed with exit code 127: RUN sh[^]*apt-get: not found/);
      assert.doesNotMatch(output, /^\s+at /m);
    } finally {
      await docker(["rmi", base]);
    }
  });
});

describe("an image from the user's Dockerfile", () => {
  it("is built from the text in the config, even if the context has a Dockerfile", async () => {
    using scratch = new Scratch();
    scratch.file("Dockerfile", `FROM ${localBase}\nLABEL from=file\n`);
    const build = async (label: string): Promise<string> => {
      const inline = `FROM ${localBase}\nLABEL from=${label}\n`;
      const source = {
        kind: "build",
        context: scratch.path,
        dockerfile: undefined,
        inline,
        args: {},
      } as const;
      const { id } = await userBuild(source, quietOptions);
      const built = await docker(["inspect", "--format", "{{.Config.Labels.from}}", id]);
      await docker(["rmi", "--force", id]);
      return built.trim();
    };
    assert.deepEqual([await build("first"), await build("second")], ["first", "second"]);
  });

  it("is rebuilt when its base, a mode or a folder changes, and otherwise costs no build", async () => {
    using scratch = new Scratch();
    const base = uniqueName("base");
    const ids: string[] = [];
    const tagBase = async (label: string): Promise<void> => {
      scratch.file(`${label}/Dockerfile`, `FROM ${localBase}\nLABEL ${base}=${label}\n`);
      ids.push((await docker(["build", "--quiet", "--tag", base, scratch.at(label)])).trim());
    };
    const context = scratch.at("context");
    scratch.file("context/Dockerfile", "ARG BASE\nFROM $BASE\nCOPY . /app\n");
    const key = scratch.file("context/key", "");
    const outcome = async (): Promise<string> => {
      const said: string[] = [];
      const source = { kind: "build", context, dockerfile: undefined, args: { BASE: base } } as const;
      const { id } = await userBuild(source, { ...quietOptions, onProgress: (line) => void said.push(line) });
      const isNew = !ids.includes(id);
      if (isNew) ids.push(id);
      return `${said.length > 0 ? "built" : "not built"}, ${isNew ? "new" : "same"}`;
    };
    try {
      await tagBase("first");
      assert.deepEqual([await outcome(), await outcome()], ["built, new", "not built, same"]);
      await tagBase("second");
      assert.equal(await outcome(), "built, new");
      chmodSync(key, 0o600);
      assert.equal(await outcome(), "built, new");
      mkdirSync(path.join(context, "empty"));
      assert.deepEqual([await outcome(), await outcome()], ["built, new", "not built, same"]);
      // An image of 0.5.0 has only its first tag.
      const tags = await docker(["inspect", "--format", '{{join .RepoTags " "}}', ids.at(-1) ?? ""]);
      await docker([
        "rmi",
        ...tags
          .trim()
          .split(" ")
          .filter((tag) => /:\w+-/.test(tag)),
      ]);
      assert.equal(await outcome(), "not built, same");
    } finally {
      for (const id of ids.toReversed())
        await docker(["rmi", "--force", id], { ignoreError: /no such image/i });
    }
  });

  for (const [place, dockerfile] of [
    ["outside the context", "../Dockerfile"],
    ["behind a link", "link"],
  ] as const) {
    it(`is rebuilt when a Dockerfile ${place} changes`, async () => {
      using scratch = new Scratch();
      const context = scratch.at("context");
      mkdirSync(context);
      symlinkSync("../Dockerfile", path.join(context, "link"));
      const marks = [uniqueName("first"), uniqueName("second")];
      const references: string[] = [];
      try {
        for (const mark of marks) {
          scratch.file("Dockerfile", `FROM ${localBase}\nLABEL mark=${mark}\n`);
          const { id, reference } = await userBuild(
            { kind: "build", context, dockerfile, args: {} },
            quietOptions,
          );
          references.push(id);
          assert.equal(
            await docker(["inspect", "--format", "{{.Config.Labels.mark}}", reference]),
            `${mark}\n`,
          );
        }
      } finally {
        await docker(["rmi", "--force", ...new Set(references)]);
      }
    });
  }
});
