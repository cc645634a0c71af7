import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import * as path from "node:path";
import { readRunReport } from "../../../automation/runs/results/run-folder";
import { oldestPulumi } from "../../../core/launch/layout";
import { clusterText, labelled, objectsOfRun, root, Scratch, uniqueName } from "../../helpers/harness";
import { verifiedMatrixFile } from "../../helpers/matrix-file";
import { outside } from "../../helpers/outside";
import { copyPulumi } from "../../lab/pulumi-copy";
import { pack } from "../install/packages";

const { oldestPulumiRoot } = createRequire(path.join(root, "package.json"))(
  "./packages/toolchain/rigs/oldest-pulumi.js",
) as { oldestPulumiRoot: () => string | undefined };

/** A cluster whose agent has a Docker proxy, and a command that runs when the agent is deleted. */
const settings = (rack: string): object => ({
  mesos: { version: "1.11.0", image: "apache" },
  timings: "fast",
  agents: [{ resources: "cpus:1;mem:512", containerizers: "docker,mesos", attributes: { rack } }],
});

async function racksOf(leaderUrl: string): Promise<string[]> {
  const { slaves } = (await (await fetch(`${leaderUrl}/slaves`)).json()) as {
    slaves: { active: boolean; attributes: { rack: string } }[];
  };
  return slaves.filter(({ active }) => active).map(({ attributes }) => attributes.rack);
}

describe(`the installed package on Pulumi's CLI and SDK ${oldestPulumi}`, function () {
  this.timeout(900_000);
  let scratch: Scratch;
  let env: Record<string, string>;

  async function run(...argv: string[]): Promise<string> {
    const { code, stdout, stderr } = await outside(scratch.at("project"), argv, env);
    assert.equal(code, 0, `${argv.join(" ")}\n${stderr}\n${stdout}`);
    return stdout;
  }
  const ours = (...args: string[]): Promise<string> => run("node_modules/.bin/mesos-matrix", ...args);

  /** Asserts which CLI wrote a stack's state, so that no test passes on a newer one by mistake. */
  function assertWrittenByOldest(stack: string): void {
    const [file = ""] = globSync(scratch.at("backend/.pulumi/stacks/*", `${stack}.json`));
    const { checkpoint } = JSON.parse(readFileSync(file, "utf8")) as {
      checkpoint: { latest: { manifest: { version: string } } };
    };
    assert.equal(checkpoint.latest.manifest.version, `v${oldestPulumi}`);
  }

  before(async () => {
    scratch = new Scratch();
    const cli =
      oldestPulumiRoot() ?? assert.fail("run: node packages/toolchain/setup.js --only oldest-pulumi");
    env = {
      PATH: [path.join(cli, "bin"), path.dirname(process.execPath), process.env.PATH].join(path.delimiter),
      // In an empty cache, the package cannot find the CLI that the set-up chose.
      XDG_CACHE_HOME: scratch.at("cache"),
      PULUMI_HOME: copyPulumi(scratch.at("downloads")).home,
      PULUMI_BACKEND_URL: `file://${path.dirname(scratch.file("backend/.keep", ""))}`,
      PULUMI_CONFIG_PASSPHRASE: "test",
      PULUMI_SKIP_UPDATE_CHECK: "true",
    };
    scratch.file("project/package.json", "{}");
    const packages = [`@pulumi/pulumi@${oldestPulumi}`, await pack(scratch.path)];
    await run("npm", "install", "--save-exact", "--no-audit", "--no-fund", ...packages);
    assert.equal(globSync(scratch.at("project/**/node_modules/@pulumi/pulumi")).length, 1);
  });
  after(() => scratch[Symbol.dispose]());

  it("deploys, previews, updates and destroys a program", async () => {
    const name = uniqueName("oldest");
    const writeProgram = (rack: string): string =>
      scratch.file(
        "project/index.js",
        `const { Cluster } = require("mesos-matrix");
        exports.leaderUrl = new Cluster("ci", ${JSON.stringify({ ...settings(rack), name })}).leaderUrl;`,
      );
    scratch.file(
      "project/Pulumi.yaml",
      "name: shop\nruntime: { name: nodejs, options: { typescript: false } }\n",
    );
    writeProgram("a");
    await run("pulumi", "stack", "init", name);
    try {
      await run("pulumi", "up", "--yes");
      assertWrittenByOldest(name);
      const leaderUrl = (await run("pulumi", "stack", "output", "leaderUrl")).trim();
      assert.deepEqual(await racksOf(leaderUrl), ["a"]);
      await run("pulumi", "preview", "--expect-no-changes");

      writeProgram("b");
      assert.match(await ours("preview", "--stack", name), /Update the agents .*rack:a -> rack:b/);
      await run("pulumi", "up", "--yes", "--refresh");
      assert.deepEqual(await racksOf(leaderUrl), ["b"]);
    } finally {
      await run("pulumi", "destroy", "--yes", "--remove");
    }
    assert.deepEqual(await labelled(`mesos-matrix.cluster=${name}`), []);
  });

  it("starts, previews, updates and removes a cluster with our commands", async () => {
    const name = uniqueName("oldest");
    const writeFile = (rack: string): string =>
      scratch.file("project/cluster.yaml", clusterText(settings(rack), name));
    try {
      const leaderUrl = /web page +(\S+)/.exec(await ours("up", writeFile("a")))?.[1] ?? "";
      assertWrittenByOldest(name);
      assert.deepEqual(await racksOf(leaderUrl), ["a"]);

      assert.match(await ours("preview", writeFile("b")), /Update the agents .*rack:a -> rack:b/);
      await ours("up", "cluster.yaml", "--yes");
      assert.deepEqual(await racksOf(leaderUrl), ["b"]);
    } finally {
      await ours("down", name);
    }
    assert.deepEqual(await labelled(`mesos-matrix.cluster=${name}`), []);
  });

  it("runs a matrix", async () => {
    const command = ["sh", "-c", 'curl -sSf "http://$MESOS_MATRIX_MASTER/version"'];
    const file = scratch.file(
      "project/matrix.yaml",
      verifiedMatrixFile({ versions: ["1.4.3", "1.11.0"], command }),
    );
    await ours("run", file, "--out", "runs", "--concurrency", "1");
    const report = readRunReport(path.dirname(globSync(scratch.at("project/runs/*/report.json"))[0] ?? ""));
    assert.deepEqual(
      report.cells.map(({ verdict }) => verdict),
      ["passed", "passed"],
    );
    assert.deepEqual(await objectsOfRun(report.run), []);
  });
});
