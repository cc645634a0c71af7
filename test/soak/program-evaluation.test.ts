// Programs of many shapes, in a preview with --against and in a matrix. None needs Docker, but each takes seconds.
import assert from "node:assert/strict";
import { textPreview } from "../../automation/preview/formats/text";
import { previewExitCode } from "../../automation/preview/report";
import { loadClusterOrStack } from "../../components/program/cluster-spec";
import { loadMatrixFile } from "../../core/config/files/load";
import { evaluateProgram } from "../../core/config/stack/evaluation";
import type { ClusterSpec } from "../../core/model/spec/spec";
import { read } from "../helpers/docs/pages";
import { withEnv } from "../helpers/with-env";
import { appText, configNames, configText, programRepository, programText } from "../unit/preview/repository";

const { stack } = configNames;
const noCluster = { [stack]: "config: {}\n" };
const agents = (count: number | string): string => `{ mesos: "1.11.0", agents: [{ count: ${count} }] }`;

/** Replaces a program's code, and returns the preview. */
async function edited(before: string, after: string, files = noCluster): Promise<string> {
  using repository = programRepository(before, files);
  repository.write("index.js", programText(after));
  return textPreview(await repository.preview(stack));
}

describe("a preview that evaluates a stack's programs", () => {
  it("finds no change after an edit that only rearranges the program", async () => {
    const resource =
      'new (require("@pulumi/command").local.Command)("w", { create: "true", dir: __dirname });';
    const after = `const count = pulumi.output(Promise.resolve(2));\nnew Cluster("ci", ${agents("count")});`;
    assert.match(
      await edited(`new Cluster("ci", ${agents(2)});${resource}`, after + resource),
      /: no change\n$/,
    );
  });

  it("names the clusters that are changed, added and removed", async () => {
    const text = await edited(
      `for (const name of ["a", "b"]) new Cluster(name, { name, ...${agents(2)} });`,
      `for (const name of ["c", "a"]) new Cluster(name, { name, ...${agents(1)} });`,
    );
    assert.match(text, /^stack dev: 3 changes; 1 deletes data.*\n! b: Remove the cluster b\n/);
    assert.match(text, /! a: Remove agent-2/);
    assert.match(text, /c: Create/);
  });

  it("loads TypeScript from another folder, with the project's defaults and the program's own files", async () => {
    using repository = programRepository("", {
      "Pulumi.yaml":
        "name: shop\nruntime: nodejs\nmain: src/main.ts\nconfig: { agents: { type: integer, default: 2 } }",
      "src/main.ts": `import { Config } from "@pulumi/pulumi";
        import { Cluster, type ClusterArgs } from "mesos-matrix";
        const count: number = new Config().requireNumber("agents");
        const args: ClusterArgs = { ...${agents("count")}, marathon: "1.11.30", apps: [{ file: "web.json" }] };
        export const url = new Cluster("ci", args).leaderUrl;`,
      "src/web.json": appText(32),
      ...noCluster,
    });
    repository.write(stack, "config: { shop:agents: 3 }\n");
    repository.write("src/web.json", appText(64));
    assert.match(textPreview(await repository.preview(stack)), /^stack dev: 2 changes;.*\/web.*agent-3/s);
  });

  it("loads an ES module that awaits its settings", async () => {
    const code = (count: number): string =>
      `import { Cluster } from "mesos-matrix";\nnew Cluster("ci", await Promise.resolve(${agents(count)}));`;
    using repository = programRepository("", { "package.json": '{ "type": "module" }', "index.js": code(2) });
    repository.write("index.js", code(1));
    assert.match(textPreview(await repository.preview(stack)), /^! Remove agent-2/m);
  });

  it("notices a changed secret without its passphrase, and shows no secret", async () => {
    const config = (text: string): string => `config: { shop:token: { secure: "v1:${text}" } }\n`;
    using repository = programRepository(
      `if (process.env.PULUMI_CONFIG_PASSPHRASE || process.env.MY_TOKEN === "hunter22") throw new Error("a secret");
      const environment = { TOKEN: new pulumi.Config().requireSecret("token"), OTHER: pulumi.secret("in-the-code") };
      new Cluster("ci", { mesos: "1.11.0", containers: { db: { image: "db", environment } } });`,
      { [stack]: config("first-cipher") },
    );
    using _env = withEnv({ PULUMI_CONFIG_PASSPHRASE: "open sesame", MY_TOKEN: "hunter22" });
    repository.write(stack, config("second-cipher"));
    const report = await repository.preview(stack);
    assert.match(textPreview(report), /^stack dev: 1 change;.*\n.*container db.*TOKEN/);
    assert.doesNotMatch(JSON.stringify(report), /cipher|in-the-code/);
  });

  it("compares the known settings, and names those that only an update knows", async () => {
    const code = (count: number): string =>
      `const A = new (require("@pulumi/command").local.Command)("w", { create: "true" }).stdout;
      const B = new pulumi.StackReference("acme/db/dev").getOutputValue("address");
      new Cluster("ci", { ...${agents(count)}, masters: { env: { A, B } } }, { transformations: [() => undefined] });`;
    const text = await edited(code(1), code(2));
    assert.match(text, /^stack dev: 1 change; losses cannot be ruled out\n/);
    assert.match(text, /not compared: masters\.env\.A .*masters\.env\.B .*transforms.*acme\/db\/dev/s);
  });

  it("compares the specs of prepareCluster and readClusterFile", async () => {
    const code = (count: number): string =>
      `const masters = { flags: { credentials: { secret: { env: "NOT_SET" } } } };
      void prepareCluster(clusterSpec({ ...${agents(count)}, masters }, "by-hand"));
      new Cluster("ci", readClusterFile("cluster.yaml"));`;
    const files = {
      "cluster.yaml": configText("cluster", { apps: [{ file: "web.json" }] }),
      "web.json": appText(32),
    };
    const text = await edited(code(2), code(1), { ...noCluster, ...files });
    assert.match(text, /^stack dev: 1 change; it ends tasks.*\n! Remove agent-2.*only by-hand changes/s);
  });

  it("does not rule out a loss if the machines of a GcpHosts change", async () => {
    const code = (region: string): string =>
      `const hosts = new GcpHosts("pool", { project: "shop-test", region: "${region}", count: 2 });
      new Cluster("ci", { mesos: "1.11.0", target: { kind: "ssh", hosts } });`;
    assert.match(await edited(code("us-east1"), code("us-east1")), /: no change\n$/);
    assert.match(
      await edited(code("us-east1"), code("us-west1")),
      /^stack dev: 1 change; it may lose tasks or data/,
    );
  });

  it("gives a copy of the config to the same stack, and a renamed config to another", async () => {
    using repository = programRepository('new Cluster("ci", readStackSettings());');
    repository.write("Pulumi.old.yaml", configText("stack", {}));
    assert.match(textPreview(await repository.preview(stack, "Pulumi.old.yaml")), /: no change\n$/);
    repository.remove("Pulumi.old.yaml");
    repository.git("mv", stack, "Pulumi.live.yaml");
    assert.match(
      textPreview(await repository.preview(stack)),
      /: 1 change; it deletes data.*Rename the cluster/s,
    );
  });

  it("reports invalid settings as problems", async () => {
    using repository = programRepository(`new Cluster("ci", ${agents(1)});`, noCluster);
    repository.write("index.js", programText(`new Cluster("ci", ${agents(-1)});`));
    const report = await repository.preview(stack);
    assert.match(report.problems.join(), /^Cluster "ci": agents\[0\]\.count/);
    assert.equal(previewExitCode(report, false), 2);
  });

  it("says that both programs ran with the same packages if the lock file has changed", async () => {
    using repository = programRepository('new Cluster("ci", readStackSettings());', {
      "package-lock.json": "1",
    });
    repository.write("package-lock.json", "2");
    assert.match(
      textPreview(await repository.preview(stack)),
      /changes cannot be ruled out\n.*package-lock\.json/,
    );
  });

  it("does not run the earlier program with files that were built from the later one", async () => {
    using repository = programRepository('new Cluster("ci", require("./built"));', {
      ".gitignore": "node_modules\nbuilt.js",
    });
    repository.write("built.js", `module.exports = ${agents(1)};`);
    assert.match(
      (await repository.preview(stack)).notEvaluated ?? "",
      /^in HEAD .*Cannot find module '\.\/built'$/,
    );
  });

  const failures = {
    "process.exit(0);": /exited early, with code 0/,
    "": /declares no cluster/,
    'pulumi.runtime.invoke("a:b:c", {}).then((settings) => new Cluster("ci", settings));': /it needs a:b:c/,
    'new Cluster("ci", { mesos: "1.11.0", tls: pulumi.runtime.invoke("a:b:c", {}) });':
      /only an update knows tls/,
    'new pulumi.ComponentResource("mesos:cluster:MesosCluster", "ci");': /older than/,
  };
  for (const [code, reason] of Object.entries(failures))
    it(`rules nothing out after ${String(reason)}`, async () => {
      const text = await edited(code, code);
      assert.match(text, /^stack dev: program not evaluated; losses cannot be ruled out\n/);
      assert.match(text, reason);
    });

  it("ends a program that hangs", () => {
    using repository = programRepository("for (;;);");
    const project = { file: repository.at("Pulumi.yaml"), text: "runtime: nodejs" };
    const config = { file: repository.at(stack), text: "{}" };
    assert.throws(
      () => evaluateProgram({ stack: "dev", project, config }, { reveal: String, timeoutSeconds: 2 }),
      /timed out after 2 s/,
    );
  });
});

describe("a matrix of a stack that has a program", () => {
  const matrix = { "matrix.yaml": configText("matrix", {}, { cluster: stack }) };
  const clusterOf = (code: string, files = {}): ClusterSpec | undefined => {
    using repository = programRepository(code, { ...matrix, ...files });
    return loadMatrixFile(repository.at("matrix.yaml")).cells[0]?.cluster;
  };

  it("takes the cluster that has the config's name, with the program's secrets", () => {
    const cluster = clusterOf(`new Cluster("other", ${agents(3)});
      new Cluster("ci", { ...readStackSettings(), masters: { flags: { credentials: pulumi.secret("me in-the-code") } } });`);
    assert.equal(cluster?.agents[0]?.count, 1);
    assert.deepEqual(cluster.masters.flags.credentials, { secret: { value: "me in-the-code" } });
  });

  it("decrypts the secrets that the program reads from its config", () => {
    using _env = withEnv({ PULUMI_CONFIG_PASSPHRASE: "test-passphrase" });
    const files = { [stack]: read("test/fixtures/encrypted-stack.yaml") };
    const cluster = clusterOf('new Cluster("ci", readStackSettings());', files);
    assert.match(JSON.stringify(cluster?.masters.flags.credentials), /^\{"secret":.*planted-Zq81xK2v/);
  });

  it("needs the passphrase only if the cluster has a secret", () => {
    const files = {
      [stack]: 'encryptionsalt: v1:YQ==:v1:YQ==:YQ==\nconfig: { token: { secure: "v1:YQ==:YQ==" } }\n',
    };
    assert.equal(clusterOf(`new Cluster("ci", ${agents(2)});`, files)?.agents[0]?.count, 2);
    const env = '{ A: new pulumi.Config().requireSecret("token").apply(btoa) }';
    assert.throws(
      () => clusterOf(`new Cluster("ci", { mesos: "1.11.0", masters: { env: ${env} } });`, files),
      /passphrase/,
    );
  });

  it("refuses to run on the config alone", () => {
    assert.throws(() => clusterOf('throw new Error("no luck");'), /cannot be evaluated: no luck/);
    const code = 'new Cluster("ci", { mesos: "1.11.0", tls: pulumi.runtime.invoke("a:b:c", {}) });';
    assert.throws(() => clusterOf(code), /only an update knows tls/);
  });

  it("is compared with the earlier program in a preview, and starts the same cluster from a script", async () => {
    using repository = programRepository(`new Cluster("ci", ${agents(1)});`, { ...matrix, ...noCluster });
    repository.write("index.js", programText(`new Cluster("ci", ${agents(2)});`));
    assert.match(textPreview(await repository.preview("matrix.yaml")), /1 cell changed.*count.*1 -> 2/s);
    assert.equal(loadClusterOrStack(repository.at(stack)).agents[0]?.count, 2);
  });
});
