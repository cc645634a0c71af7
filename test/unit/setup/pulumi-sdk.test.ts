import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { packageRoot } from "../../../core/system/paths";
import { Scratch } from "../../helpers/harness";

describe("loading of the Pulumi SDK", () => {
  const run = (code: string): string =>
    execFileSync(process.execPath, ["-e", `require("./core/launch/patches"); ${code}`], {
      cwd: packageRoot,
      encoding: "utf8",
      stdio: "pipe",
    }).trim();

  it("does not load the SDK at startup, except for the preview command", () => {
    const folders = ["cluster", "matrix", "info"].map((folder) => `dist/automation/cli/${folder}`);
    const commands = folders.flatMap((folder) =>
      readdirSync(path.join(packageRoot, folder))
        .filter((file) => file.endsWith(".js") && file !== "preview.js")
        .map((file) => `./${folder}/${file}`),
    );
    const first = run(`
      const isLoaded = () => Object.keys(require.cache).some((file) => file.includes("/@pulumi/"));
      const files = ${JSON.stringify([...commands, "./dist/automation/clusters/removal/remove-cluster.js", "@pulumi/pulumi"])};
      console.log(files.find((file) => (require(file), isLoaded())));`);
    assert.equal(first, "@pulumi/pulumi");
  });

  it("loads no schema in the programs that only carry out a plan", () => {
    const files = [
      "./dist/core/plan/cluster.js",
      "./dist/components/infrastructure.js",
      "./dist/core/readiness/prove.js",
      "zod",
    ];
    const first = run(`
      const isLoaded = () => Object.keys(require.cache).some((file) => file.includes("/node_modules/zod/"));
      console.log(${JSON.stringify(files)}.find((file) => (require(file), isLoaded())));`);
    assert.equal(first, "zod");
  });

  for (const [who, files, unused] of [
    [
      "a worker",
      ["automation/runs/cell/run", "automation/clusters/update/up"],
      ["core/config/cluster/cluster-schema", "core/change/change", "components/hosts/project/check"],
    ],
    [
      "a cell",
      ["automation/runs/cell/run"],
      [
        "core/plan/cluster",
        "core/readiness/rollout/rollout",
        ...readdirSync(path.join(packageRoot, "core/images/copies")).map(
          (file) => `core/images/copies/${path.parse(file).name}`,
        ),
      ],
    ],
    ["a removal", ["automation/worker-main"], ["automation/runs/cell/judge", "../node_modules/zod"]],
    ["the judge", ["automation/runs/cell/judge"], ["../node_modules/zod"]],
    ["a run", ["automation/cli/matrix/run"], ["automation/observation/evidence/keep", "core/hosts/prepare"]],
    [
      "the library",
      ["components/index"],
      ["core/change/change", "core/images/resolve", "core/readiness/rollout/rollout"],
    ],
  ])
    it(`loads in ${String(who)} no large part that it may never use`, () => {
      const loaded = run(`
        for (const file of ${JSON.stringify(files)}) require("./dist/" + file);
        console.log(${JSON.stringify(unused)}.filter((file) => require.resolve("./dist/" + file) in require.cache).join());`);
      assert.equal(loaded, "");
    });

  it("loads neither schemas nor compatibility rules to parse a command line, or to wait for a cluster", () => {
    const files = [
      "./dist/automation/cli/program.js",
      "./dist/core/readiness/prove.js",
      "./dist/core/config/compatibility/rules.js",
    ];
    const first = run(`
      const isLoaded = () => Object.keys(require.cache).some((file) => /node_modules.zod|compatibility.rules/.test(file));
      console.log(${JSON.stringify(files)}.find((file) => (require(file), isLoaded())));`);
    assert.equal(first, files.at(-1));
  });

  it("loads TypeScript and npm only once a function is serialized", () => {
    const output = run(`
      const loaded = () => ["typescript.js", "/arborist/"].map((name) => Object.keys(require.cache).some((file) => file.includes(name)));
      const { runtime } = require("@pulumi/pulumi");
      const before = loaded();
      runtime.serializeFunction(() => 6 * 7).then(({ text }) => {
        const exported = {};
        new Function("exports", text)(exported);
        console.log(JSON.stringify([before, loaded(), exported.handler()]));
      });`);
    assert.deepEqual(JSON.parse(output), [[false, false], [true, false], 42]);
  });

  it("still finds a leaked promise, and records where it began only on request", () => {
    const leak = (debug: string): string =>
      run(`
        process.env.PULUMI_DEBUG_PROMISE_LEAKS = "${debug}";
        const sdk = require("@pulumi/pulumi/runtime/debuggable");
        (function culprit() { sdk.debuggablePromise(new Promise(() => {}), "test"); })();
        const [leaked] = sdk.leakedPromises()[0];
        console.log(sdk.promiseDebugString(leaked).includes("culprit"), Error.stackTraceLimit);`);
    assert.deepEqual([leak(""), leak("true")], ["false 10", "true 10"]);
  });

  it("loads a single copy of the SDK even if npm installed one for each provider", () => {
    using scratch = new Scratch();
    const provider = scratch.at("node_modules", "@pulumi", "docker");
    const copy = path.join(provider, "node_modules", "@pulumi", "pulumi");
    mkdirSync(copy, { recursive: true });
    writeFileSync(path.join(copy, "index.js"), 'module.exports = "another copy";');
    writeFileSync(path.join(provider, "index.js"), 'module.exports = require("@pulumi/pulumi");');
    const code = `console.log(require(${JSON.stringify(provider)}) === require("@pulumi/pulumi"));`;
    assert.equal(run(code), "true");
    assert.equal(
      execFileSync(process.execPath, ["-p", `require(${JSON.stringify(provider)})`], { encoding: "utf8" }),
      "another copy\n",
    );
  });
});
