import assert from "node:assert/strict";
import { mkdirSync, rmSync } from "node:fs";
import * as path from "node:path";
import { labelled, root, Scratch, succeeds, uniqueName } from "../helpers/harness";
import { settings } from "../helpers/library-stack";
import { outside } from "../helpers/outside";
import { withImages } from "../helpers/with-images";

const modules = { pulumi: "@pulumi/pulumi", program: "mesos-matrix", automation: "mesos-matrix/automation" };
const required = Object.entries(modules).map(([name, from]) => `const ${name} = require("${from}");`);
const imported = Object.entries(modules).map(([name, from]) => `import * as ${name} from "${from}";`);

/** Each runner's command, and how its tests begin. `slow` declares a test with a longer timeout. */
const runners = {
  jest: {
    command: ["node_modules/jest/bin/jest.js"],
    head: [...required, "const slow = (title, body) => test(title, body, 300_000);"],
  },
  vitest: {
    command: ["node_modules/vitest/vitest.mjs", "run"],
    head: [
      ...imported,
      'import { test } from "vitest";',
      "const slow = (title, body) => test(title, body, 300_000);",
    ],
  },
  mocha: {
    command: [path.join(root, "node_modules/mocha/bin/mocha.js")],
    head: [...required, "const slow = (title, body) => it(title, body).timeout(300_000);"],
  },
  "node:test": { command: ["--test"], head: [...required, 'const slow = require("node:test");'] },
};

const tests = (cluster: string): string => `
  const settings = ${JSON.stringify(settings)};
  const expectText = (found, wanted) => {
    if (found !== wanted) throw new Error(found + " is not " + wanted);
  };
  slow("declares a mocked cluster", async () => {
    await pulumi.runtime.setMocks({ newResource: ({ name, inputs }) => ({ id: name, state: inputs }) });
    const { leader } = new program.Cluster("ci", settings);
    expectText(await new Promise((done) => leader.apply(done)), "master-1");
  });
  slow("starts a cluster", async () => {
    const cluster = await automation.startCluster({ ...settings, name: "${cluster}" });
    try {
      expectText((await (await fetch(cluster.leaderUrl + "/version")).json()).version, "1.11.0");
      expectText(typeof (await cluster.logs("master-1")), "string");
    } finally {
      await cluster.stop();
    }
  });`;

describe("the installed library", function () {
  this.timeout(600_000);
  const project = new Scratch();
  const must = async (command: string[], cwd = project.path, env = {}): Promise<string> => {
    const stdout = await succeeds(outside(cwd, command, env));
    return stdout;
  };
  withImages();
  before(async () => {
    const tarball = (
      await must(["npm", "pack", "--silent", "--pack-destination", project.path], root)
    ).trim();
    project.file("package.json", "{}");
    const packages = [`./${tarball}`, "@pulumi/pulumi@3.280.0", "jest@30.5.2", "vitest@5.1.2"];
    await must(["npm", "install", "--ignore-scripts", "--no-audit", "--no-fund", ...packages]);
    mkdirSync(project.at("test"));
  });
  after(() => project[Symbol.dispose]());

  for (const [runner, { command, head }] of Object.entries(runners)) {
    it(`declares a mocked cluster and starts a real one under ${runner}, with its default settings`, async () => {
      const name = uniqueName("runner");
      project.file("test/cluster.test.js", head.join("\n") + tests(name));
      await must([process.execPath, ...command]);
      assert.deepEqual(
        (await labelled()).filter((one) => one.startsWith(name)),
        [],
      );
    });
  }

  it("destroys an inline program's cluster on a machine where that program has never run", async () => {
    using state = new Scratch();
    const name = uniqueName("inline");
    project.file(
      "inline.js",
      `const { LocalWorkspace } = require("@pulumi/pulumi/automation");
      const { Cluster } = require("mesos-matrix");
      const program = async () => void new Cluster("ci", ${JSON.stringify({ ...settings, name })});
      LocalWorkspace.createOrSelectStack({ projectName: "shop", stackName: "dev", program }).then((stack) => stack[process.argv[2]]());`,
    );
    const env = {
      PULUMI_HOME: process.env.PULUMI_HOME ?? "",
      PULUMI_BACKEND_URL: `file://${state.path}`,
      PULUMI_CONFIG_PASSPHRASE: "test",
      XDG_STATE_HOME: state.at("ours"),
    };
    const objects = (): Promise<string[]> => labelled(`mesos-matrix.cluster=${name}`);
    await must([process.execPath, "inline.js", "up"], project.path, env);
    assert.ok((await objects()).includes(`${name}-master-1`));
    rmSync(env.XDG_STATE_HOME, { recursive: true });
    await must([process.execPath, "inline.js", "destroy"], project.path, env);
    assert.deepEqual(await objects(), []);
  });
});
