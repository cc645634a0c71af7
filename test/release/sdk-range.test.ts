import assert from "node:assert/strict";
import { cpSync, globSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { read } from "../helpers/docs/pages";
import { labelled, root, Scratch, succeeds, uniqueName } from "../helpers/harness";
import { outside } from "../helpers/outside";
import { pack } from "../soak/install/packages";

const { dependencies } = JSON.parse(read("package.json")) as { dependencies: { "@pulumi/pulumi": string } };
const range = dependencies["@pulumi/pulumi"];

describe("a user's program with the installed package", () => {
  // npm resolves the range to the newest release that its registry has. That changes without a commit of ours,
  // so it is tried every week.
  for (const [end, sdk] of Object.entries({ oldest: range.replace("^", ""), newest: range }))
    it(`is tested, deployed and destroyed with the ${end} @pulumi/pulumi that we accept${end === "newest" ? " @soak" : ""}`, async () => {
      using project = new Scratch();
      const env = {
        PULUMI_HOME: process.env.PULUMI_HOME ?? "",
        PULUMI_BACKEND_URL: `file://${project.path}`,
        PULUMI_CONFIG_PASSPHRASE: "test",
        PULUMI_SKIP_UPDATE_CHECK: "true",
      };
      const run = (...argv: string[]): Promise<string> => succeeds(outside(project.path, argv, env));
      const example = path.join(root, "examples", "unit-test");
      cpSync(example, project.at("program"), { recursive: true });
      project.file("package.json", "{}");
      project.file("Pulumi.yaml", "name: shop\nruntime: { name: nodejs, options: { typescript: false } }\n");
      // The same program on real Mesos, with outputs.
      const name = uniqueName(end);
      const settings = `name: "${name}", mesos: { version: "1.11.0", image: "apache" }, timings: "fast"`;
      const program = readFileSync(path.join(example, "index.js"), "utf8")
        .replace(/mesos: .*\}(?= \}\);)/, settings)
        .replace("exports.weight =", "exports.leaderUrl = cluster.leaderUrl;\n");
      project.file("index.js", program);
      await run(
        "npm",
        "install",
        "--no-audit",
        "--no-fund",
        `@pulumi/pulumi@${sdk}`,
        await pack(project.path),
      );
      assert.equal(globSync("**/node_modules/@pulumi/pulumi", { cwd: project.path }).length, 1);

      await run("node", "--test", "program/index.test.js");
      await run("pulumi", "stack", "init", name);
      try {
        await run("pulumi", "up", "--yes");
        const leaderUrl = (await run("pulumi", "stack", "output", "leaderUrl")).trim();
        assert.deepEqual(await (await fetch(`${leaderUrl}/weights`)).json(), [{ role: "shop", weight: 2 }]);
        await run("pulumi", "preview", "--expect-no-changes");
      } finally {
        await run("pulumi", "destroy", "--yes", "--skip-preview", "--remove");
      }
      assert.deepEqual(await labelled(`mesos-matrix.cluster=${name}`), []);
    }).timeout(900_000);
});
