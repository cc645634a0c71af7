import assert from "node:assert/strict";
import { cpSync, existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { readRunReport } from "../../automation/runs/results/run-folder";
import { codeBlocks, read, section, withoutCodeBlocks } from "../helpers/docs/pages";
import { load } from "../helpers/load";
import { useScratch } from "../helpers/scratch";
import { githubLines } from "../helpers/ci-examples";
import { labelled, root, succeeds, uniqueName } from "../helpers/harness";
import { matrixFile } from "../helpers/matrix-file";
import { outside } from "../helpers/outside";
import { needsClusters } from "../helpers/needs";

/** The environment variables that `pulumi` needs when no user is logged in to a backend. */
const pulumiVariables = Object.fromEntries(
  Object.entries(process.env).flatMap(([name, value]) =>
    name.startsWith("PULUMI_") && value !== undefined ? [[name, value]] : [],
  ),
);

const manifest = JSON.parse(readFileSync(path.join(root, "package.json"), "utf8")) as {
  devDependencies: Record<"@pulumi/gcp" | "@pulumi/tls", string>;
};

const mocha = path.join(root, "node_modules", "mocha", "bin", "mocha.js");
const example = (...names: string[]): string => path.join(root, "examples", ...names);
/**
 * Returns the path of a sample program. The files end in .txt so that the compiler and formatter ignore them.
 */
const userProgram = (name: string): string =>
  path.join(root, "test/fixtures/library-programs", `${name}.txt`);

describe("the npm package installed in an empty project", function () {
  // The timeout is generous because the machine may be busy.
  this.timeout(600_000);
  const scratch = useScratch("suite");
  let project: string;

  before(async () => {
    project = scratch.at("project");
    mkdirSync(project);
    const packed = await outside(root, ["npm", "pack", "--silent", "--pack-destination", scratch.path]);
    assert.equal(packed.code, 0, packed.stderr);
    const scripts = { which: "node --print process.execPath" };
    writeFileSync(
      path.join(project, "package.json"),
      JSON.stringify({ name: "foreign", private: true, scripts }),
    );
    const tarball = scratch.at(packed.stdout.trim());
    // Install the package once for all these tests, although each job in the CI examples installs it
    // separately.
    // Pin the SDK, so that a release of Pulumi cannot fail CI. The suite `install` tries both ends of its range.
    const sdk = `@pulumi/pulumi@${(load("core/launch/layout.js") as { versions: { pulumi: string } }).versions.pulumi}`;
    const install = ["npm", "install", "--no-audit", "--no-fund", tarball, sdk, "typescript@5.9.3"];
    await succeeds(outside(project, install));
    const note = path.join(project, "node_modules", "mesos-matrix", "examples", "ci", "gitlab-note.js");
    assert.ok(existsSync(note), "the package has the script that the GitLab example runs");
  });

  it("has every file that its pages link to", () => {
    const cwd = path.join(project, "node_modules", "mesos-matrix");
    const pages = globSync("**/*.md", { cwd }).filter((page) => !page.startsWith("node_modules"));
    assert.ok(pages.includes("docs/library.md"));
    const dead = pages.flatMap((page) =>
      [...withoutCodeBlocks(readFileSync(path.join(cwd, page), "utf8")).matchAll(/\]\((?!https?:)([^)#]+)/g)]
        .filter(([, file = ""]) => !existsSync(path.join(cwd, path.dirname(page), file)))
        .map(([, file = ""]) => `${page}: ${file}`),
    );
    assert.deepEqual(dead, []);
  });

  it("leaves the project's scripts on the project's own Node", async () => {
    const which = ["node", "--print", "process.execPath"];
    const own = await outside(project, which);
    const inScript = await outside(project, ["npm", "run", "-s", "which"]);
    assert.equal(inScript.stdout, own.stdout);
    assert.ok(!existsSync(path.join(project, "node_modules", ".bin", "node")));
  });

  it("declares Google's machines, and names their plugins, without Google's SDK in the project", async () => {
    for (const sdk of ["gcp", "tls"])
      assert.ok(!existsSync(path.join(project, "node_modules", "@pulumi", sdk)));
    const script = `
      const { runtime } = require("@pulumi/pulumi");
      const sdk = require("./node_modules/mesos-matrix/dist/components/hosts/google-sdk");
      runtime.setMocks({ newResource: ({ name }) => ({ id: name, state: {} }) }).then(() => {
        const made = [new sdk.Network("network"), new sdk.PrivateKey("key", { algorithm: "ED25519" })];
        console.log(made.map((resource) => resource.__version).join(" "));
      });`;
    const { stdout, stderr } = await outside(project, ["node", "--eval", script]);
    const pinned = manifest.devDependencies;
    assert.equal(stdout, `${pinned["@pulumi/gcp"]} ${pinned["@pulumi/tls"]}\n`, stderr);
  });

  it("runs a matrix with the commands from the earlier GitHub Actions example @soak", async () => {
    writeFileSync(
      path.join(project, "matrix.yaml"),
      matrixFile({ command: ["env"], versions: ["1.4.3", "1.11.0"], test: { framework: false } }),
    );
    const summary = path.join(project, "summary.md");
    writeFileSync(summary, "");
    const lines = githubLines();
    assert.ok(lines.some((line) => line.startsWith("npx --no -- mesos-matrix run")));
    for (const line of lines) {
      if (line === "npm ci") continue;
      const shell = ["bash", "-euo", "pipefail", "-c", line];
      const { code, stdout, stderr } = await outside(project, shell, { GITHUB_STEP_SUMMARY: summary });
      assert.equal(code, 0, `${line}\n${stderr}\n${stdout}`);
    }
    const merged = path.join(project, ".mesos-matrix", "merged");
    const whole = readRunReport(merged);
    assert.deepEqual(
      whole.cells.map(({ displayName, verdict }) => [displayName, verdict]),
      [
        ["mesos=1.4.3", "passed"],
        ["mesos=1.11.0", "passed"],
      ],
    );
    const [first] = whole.cells;
    const log = readFileSync(path.join(merged, first?.name ?? "", "test.log"), "utf8");
    assert.doesNotMatch(
      log,
      /^PULUMI_BACKEND_URL=|^NODE_COMPILE_CACHE=/m,
      "our own variables do not leak into the test",
    );
    assert.match(readFileSync(summary, "utf8"), /2 of 2 cells passed/);
  });

  /**
   * Runs `pulumi up` in a project subfolder, passes the stack's outputs to `check`, and then destroys the
   * stack.
   */
  async function deploy(
    folder: string,
    stack: string,
    check: (outputs: unknown) => Promise<void>,
  ): Promise<void> {
    // Skip type checking here, because the last test in this file covers it.
    const env = { ...pulumiVariables, CLUSTER_NAME: stack, PULUMI_NODEJS_TRANSPILE_ONLY: "true" };
    const pulumi = async (...args: string[]): Promise<string> => {
      const { code, stdout, stderr } = await outside(folder, ["pulumi", ...args, "--stack", stack], env);
      assert.equal(code, 0, stderr + stdout);
      assert.doesNotMatch(
        stderr + stdout,
        /plugin.*\b(gcp|tls)\b/i,
        "a local cluster needs no plugin of Google's",
      );
      return stdout;
    };
    await pulumi("stack", "init");
    try {
      await pulumi("up", "--yes", "--skip-preview");
      await check(JSON.parse(await pulumi("stack", "output", "--json")));
    } finally {
      await pulumi("destroy", "--yes", "--skip-preview", "--remove");
    }
  }

  needsClusters(2).it("runs the TypeScript example that puts two real clusters in one stack", async () => {
    const folder = path.join(project, "two-clusters");
    cpSync(example("library"), folder, { recursive: true });
    let clusters: string[] = [];
    await deploy(folder, uniqueName("two"), async (outputs) => {
      const { names, masters, zookeeper, leaderContainer } = outputs as Record<
        "zookeeper" | "leaderContainer",
        string
      > & {
        names: string[];
        masters: Record<"oldest" | "newest", string>;
      };
      clusters = names;
      const seen = [masters.oldest, masters.newest].map(async (url) => {
        const state = (await (await fetch(`${url}/state`)).json()) as Record<string, unknown>;
        return [state.cluster, state.version, state.activated_slaves];
      });
      assert.deepEqual(await Promise.all(seen), [
        [names[0], "1.4.3", 1],
        [names[1], "1.11.0", 2],
      ]);
      assert.match(zookeeper, /^zk:\/\/[\d.]+:2181\/mesos$/);
      assert.equal(leaderContainer, `${names[1]}-master-1`);
    });
    for (const name of clusters) assert.deepEqual(await labelled(`mesos-matrix.cluster=${name}`), []);
  });

  /** Copies a script of examples/scripts into the project, and runs it. */
  async function runExample(file: string, ...runner: string[]): Promise<string> {
    for (const folder of ["scripts", "node-framework"])
      cpSync(example(folder), path.join(project, folder), { recursive: true });
    assert.ok(readFileSync(example("scripts", file), "utf8").trimEnd().split("\n").length <= 30);
    const stdout = await succeeds(outside(project, ["node", ...runner, path.join("scripts", file)]));
    return stdout;
  }

  needsClusters(2).it("runs the example of a scripted matrix", async () => {
    assert.match(await runExample("matrix.mjs"), /mesos=1\.4\.3 +passed[^]*mesos=1\.11\.0 +passed/);
    assert.match(readFileSync(path.join(project, "summary.md"), "utf8"), /2 of 2 cells passed/);
  });

  needsClusters(2).it(
    "runs the example that deploys its own resources onto each cell's cluster",
    async () => {
      const folder = path.join(project, "own-resources");
      cpSync(example("scripts"), folder, { recursive: true });
      const run = ["npx", "--no", "--", "mesos-matrix", "run", "own-resources.yaml", "--strict"];
      const { code, stdout, stderr } = await outside(folder, run, {
        PULUMI_HOME: process.env.PULUMI_HOME ?? "",
      });
      assert.equal(code, 0, stderr + stdout);
      assert.match(stdout, /mesos=1\.4\.3 +passed[^]*mesos=1\.11\.0 +passed/);
    },
  );

  it("runs the Mocha example, which starts a cluster for each of two versions @soak", async () => {
    assert.match(await runExample("cluster.test.mjs", mocha), /4 passing/);
  });

  /** Compiles a program that uses both modules, with the options that `pulumi new typescript` writes. */
  async function compileLikeTemplate(...flags: string[]): Promise<void> {
    const folder = path.join(project, "template");
    mkdirSync(folder, { recursive: true });
    const [hooks = ""] = codeBlocks(section(read("docs/library.md"), "Start a cluster for a test"), "ts");
    const program = readFileSync(example("library", "index.ts"), "utf8");
    writeFileSync(
      path.join(folder, "index.ts"),
      `${program}${hooks.replace("\n\n", "\nasync function test() {\n")}}`,
    );
    const compilerOptions = {
      strict: true,
      outDir: "bin",
      target: "es2020",
      module: "nodenext",
      moduleResolution: "nodenext",
      sourceMap: true,
      experimentalDecorators: true,
      noFallthroughCasesInSwitch: true,
      noImplicitReturns: true,
      forceConsistentCasingInFileNames: true,
    };
    writeFileSync(
      path.join(folder, "tsconfig.json"),
      JSON.stringify({ compilerOptions, files: ["index.ts"] }),
    );
    const { code, stdout } = await outside(folder, [
      path.join(project, "node_modules", ".bin", "tsc"),
      ...flags,
    ]);
    assert.deepEqual({ code, stdout }, { code: 0, stdout: "" });
  }

  it("has types for both modules under the tsconfig of pulumi new typescript", async () => {
    await compileLikeTemplate();
    // The template had these modules until 2026. With them, zod's declarations fail, so ours must not reach those.
    await compileLikeTemplate("--module", "commonjs", "--moduleResolution", "node");
  });

  it("provides a temporary cluster for the released Mocha example @soak", async () => {
    cpSync(userProgram("released-mocha.js"), path.join(project, "cluster.test.js"));
    const stdout = await succeeds(outside(project, ["node", mocha, "cluster.test.js"]));
    assert.match(stdout, /1 passing/);
    const left = (await labelled()).filter((name) => name.startsWith("cluster-"));
    assert.deepEqual(left, []);
  });

  it("ships type declarations that accept inputs, settings in a const, and extended stack settings", async () => {
    const folder = path.join(project, "types");
    cpSync(example("library"), folder, { recursive: true });
    const programs = ["cluster.ts", "const.ts"];
    for (const file of programs) cpSync(userProgram(file), path.join(folder, file));
    const config = { extends: "./tsconfig.json", files: ["index.ts", ...programs] };
    writeFileSync(path.join(folder, "all.json"), JSON.stringify(config));
    const tsc = path.join(project, "node_modules", ".bin", "tsc");
    const { code, stdout } = await outside(folder, [tsc, "--noEmit", "--project", "all.json"]);
    assert.deepEqual({ code, stdout }, { code: 0, stdout: "" });
  });
});
