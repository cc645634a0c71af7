import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdirSync, readdirSync } from "node:fs";
import * as path from "node:path";
import { promisify } from "node:util";
import type { ClusterInputs } from "../../../components/index";
import { root, Scratch } from "../../helpers/harness";

interface Result {
  readonly outputs: Record<string, unknown>;
  readonly secrets: string[];
  readonly inputs: ClusterInputs;
}

/**
 * Runs a user's unit test, whose mocks echo their inputs. It has no engine and no programs, and must write nothing.
 * @param program an expression that creates a cluster
 */
async function unitTest(program: string): Promise<Result> {
  using scratch = new Scratch();
  const home = path.join(scratch.path, "home");
  mkdirSync(home);
  const script = `
    const pulumi = require("@pulumi/pulumi");
    const { Cluster, GcpHosts, clusterSpec, readClusterFile } = require("./dist/components/index.js");
    const result = { outputs: {}, secrets: [] };
    const newResource = ({ type, name, inputs }) => {
      if (type.endsWith(":MesosCluster")) result.inputs = inputs;
      return { id: name + "-id", state: inputs };
    };
    process.on("exit", () => console.log(JSON.stringify(result)));
    pulumi.runtime.setMocks({ newResource, call: ({ inputs }) => inputs }, "shop", "unit").then(async () => {
      const cluster = ${program};
      for (const key of ["leader", "masterUrls", "scheme", "caCertificate", "login", "containerAddresses"]) {
        const output = pulumi.output(cluster[key]);
        output.apply((value) => (result.outputs[key] = value));
        if (await pulumi.isSecret(output)) result.secrets.push(key);
      }
    });`;
  const env = { HOME: home, TMPDIR: home, PATH: "", DOCKER_HOST: `unix://${home}/none.sock` };
  const { stdout } = await promisify(execFile)(process.execPath, ["-e", script], { cwd: root, env });
  assert.deepEqual(readdirSync(home), []);
  return JSON.parse(stdout) as Result;
}

describe("a Cluster in a user's unit test", () => {
  it("has all outputs and inputs of a secured cluster, and no secret among the inputs", async () => {
    const { outputs, secrets, inputs } = await unitTest(`new Cluster("ci", {
      mesos: { version: "1.11.0", image: "apache" }, tls: true, authentication: true, ttl: "1h",
      masters: { count: 3, env: { TOKEN: "planted-plain" }, flags: { offer_timeout: "9mins", acls: pulumi.secret('{"planted":1}') } },
      containers: { db: { image: "postgres:16", ports: ["5432"], environment: { KEY: pulumi.secret("planted-key") } } },
    })`);
    const { masterUrls, containerAddresses, ...rest } = outputs;
    assert.match(JSON.stringify(masterUrls), /"master-3":"https:\/\/[\d.]+:5050"/);
    assert.match(JSON.stringify(containerAddresses), /^{"db":{"5432":"[\d.]+:5432"}}$/);
    const login = { principal: "test", secret: "mock-password" };
    assert.deepEqual(rest, { leader: "master-1", scheme: "https", caCertificate: "mock authority", login });
    assert.deepEqual(secrets, ["login"]);
    const flags = { offer_timeout: "9mins", acls: "[secret]" };
    assert.deepEqual(
      [inputs.version, inputs.settings.tls, inputs.settings.masters],
      ["1.11.0", true, { count: 3, version: "1.11.0", image: "apache", flags }],
    );
    assert.doesNotMatch(JSON.stringify(inputs), /planted/);
  });

  it("neither writes a host's key nor logs in", async () => {
    const { outputs, inputs } = await unitTest(`new Cluster("ci", {
      mesos: "1.11.0", target: { kind: "ssh", hosts: [{ address: "127.0.0.1", port: 9, privateKey: "planted" }] },
    })`);
    assert.deepEqual(outputs.masterUrls, { "master-1": "http://127.0.0.1:5050" });
    assert.doesNotMatch(JSON.stringify(inputs), /planted/);
  });

  it("can be created from a spec", async () => {
    const { outputs, inputs } = await unitTest('new Cluster("ci", clusterSpec({ mesos: "1.8.1" }))');
    assert.deepEqual([outputs.scheme, outputs.login, inputs.version], ["http", undefined, "1.8.1"]);
  });

  it("can be read from a cluster file", async () => {
    const { outputs, inputs } = await unitTest(
      'new Cluster("ci", readClusterFile("examples/cluster.yaml", { version: "1.8.1" }))',
    );
    assert.deepEqual([outputs.leader, inputs.version], ["master-1", "1.8.1"]);
  });

  it("refuses an output in a cluster that was read from a file", () =>
    assert.rejects(
      unitTest(
        'new Cluster("ci", { ...readClusterFile("examples/cluster.yaml"), name: pulumi.output("a") })',
      ),
      /name: the result of readClusterFile is already validated/,
    ));

  it("passes the example of a unit test", async () => {
    const args = ["--test", "--test-reporter=tap", "examples/unit-test/index.test.js"];
    const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: root, env: { PATH: "" } });
    assert.match(stdout, /^# pass 1$/m);
  });

  it("can run on a pool of Google Cloud machines", async () => {
    const { outputs } = await unitTest(`new Cluster("ci", {
      mesos: "1.11.0", target: { kind: "ssh", hosts: new GcpHosts("pool", { region: "europe-west1", count: 2 }) },
    })`);
    assert.match(JSON.stringify(outputs.masterUrls), /"master-1":"http:\/\/10\.[\d.]+:5050"/);
  });
});
