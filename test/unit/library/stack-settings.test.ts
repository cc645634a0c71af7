import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdirSync } from "node:fs";
import * as path from "node:path";
import { promisify } from "node:util";
import { root, Scratch } from "../../helpers/harness";

const cluster = `
    mesos: 1.11.0
    zookeeper: 3.6
    masters: { env: { SINCE: 2020-01-31 }, flags: { acls: { file: acls.json }, credentials: { secret: { file: logins } } } }
    agents: [{ mounts: [{ source: "./acls.json", target: "/acls.json" }] }]`;
/** The same cluster as Pulumi passes it to a program. */
const given = {
  mesos: "1.11.0",
  zookeeper: 3.6,
  masters: {
    env: { SINCE: "2020-01-31T00:00:00Z" },
    flags: { acls: { file: "acls.json" }, credentials: { secret: { file: "logins" } } },
  },
  agents: [{ mounts: [{ source: "./acls.json", target: "/acls.json" }] }],
};
const expires = "2030-01-01T00:00:00Z";

interface Declared {
  readonly settings: { name: string; ownership: object; mesos: unknown; zookeeper: unknown };
  /** The inputs of the resources, as JSON, for each expression. */
  readonly clusters: string[];
  readonly hasDebugLog: boolean;
}

/** Declares a mocked cluster for each expression, in which `settings` is the result of `readStackSettings`. */
async function declare(scratch: Scratch, file: string, expressions: string[]): Promise<Declared> {
  mkdirSync(path.join(scratch.path, path.dirname(file)), { recursive: true });
  scratch.file(path.join(path.dirname(file), "acls.json"), "{}");
  scratch.file(path.join(path.dirname(file), "logins"), "tester password");
  const configFile = scratch.file(file, `config:\n  mesos-matrix:cluster:${cluster}\n`);
  const config = { "mesos-matrix:cluster": JSON.stringify(given), "mesos-matrix:expires": expires };
  const script = `
    const pulumi = require(${JSON.stringify(require.resolve("@pulumi/pulumi"))});
    const { debug } = pulumi.log;
    const { Cluster, readStackSettings } = require(${JSON.stringify(path.join(root, "dist/components/index.js"))});
    (async () => {
      const clusters = [];
      let settings;
      for (const copy of [${expressions.map((one) => `() => (${one})`).join()}]) {
        const seen = [];
        const newResource = ({ name, inputs }) => (seen.push(JSON.stringify([name, inputs])), { id: name, state: inputs });
        await pulumi.runtime.setMocks({ newResource, call: ({ inputs }) => inputs }, "shop", "dev");
        settings = readStackSettings();
        await new Promise((done) => new Cluster("mesos", copy()).leader.apply(done));
        await pulumi.runtime.waitForRPCs();
        clusters.push(seen.filter((one) => !one.startsWith('["shop-dev"')).sort().join());
      }
      console.log(JSON.stringify({ settings, clusters, hasDebugLog: pulumi.log.debug === debug }));
    })();`;
  const env = {
    HOME: scratch.path,
    PULUMI_CONFIG: JSON.stringify(config),
    MESOS_MATRIX_CONFIG_FILE: configFile,
  };
  const { stdout } = await promisify(execFile)(process.execPath, ["-e", script], { cwd: scratch.path, env });
  return JSON.parse(stdout) as Declared;
}

describe("readStackSettings", () => {
  it("returns plain values, whose copy declares the same cluster, and leaves the debug log on", async () => {
    using scratch = new Scratch();
    const copies = ["settings", "JSON.parse(JSON.stringify(settings))"];
    const { settings, clusters, hasDebugLog } = await declare(scratch, "elsewhere/dev.yaml", copies);
    assert.deepEqual([settings.name, settings.ownership, hasDebugLog], ["dev", { expires }, true]);
    assert.match(clusters[0] ?? "", /"SINCE=2020-01-31"/);
    assert.match(clusters[0] ?? "", /elsewhere\/acls\.json/);
    assert.equal(clusters[1], clusters[0]);
  });

  it("returns every section as an object, which declares the same cluster and can be extended", async () => {
    using scratch = new Scratch();
    const { settings, clusters } = await declare(scratch, "Pulumi.dev.yaml", [
      "settings",
      '{ ...settings, mesos: "1.11.0", zookeeper: "3.6" }',
      "{ ...settings, agents: [...settings.agents, { count: 2 }] }",
    ]);
    assert.deepEqual([settings.mesos, settings.zookeeper], [{ version: "1.11.0" }, { version: "3.6" }]);
    assert.equal(clusters[1], clusters[0]);
    assert.equal(clusters[2]?.match(/"mesos-agent"/g)?.length, 3);
  });

  it("declares the same resources whether relative paths start at the file or at the working directory", async () => {
    using scratch = new Scratch();
    const forms = ["settings", "{ ...settings, configFile: process.env.MESOS_MATRIX_CONFIG_FILE }"];
    const { clusters } = await declare(scratch, "Pulumi.dev.yaml", forms);
    assert.equal(clusters[1], clusters[0]);
  });
});
