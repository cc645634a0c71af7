// These tests create real stacks with an earlier release, and then update them with the current code. Run
// them with `npm run test:release released-stacks`. They need the git history.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import * as path from "node:path";
import { ownerOf, typeAndName } from "../../../core/model/logical-names";
import { clusterText, labelled, root, start, uniqueName } from "../../helpers/harness";
import { useScratch } from "../../helpers/scratch";
import { clusterImages } from "../../lab/images";
import { Lab } from "../../lab/lab";
import { needsClusters, needsLab } from "../../helpers/needs";
import { checkOut, withOwnState } from "../../helpers/released-tree";

const release = "24683eb";

interface Resource {
  readonly urn: string;
  readonly type: string;
  readonly id?: string;
}

describe(`updating a stack created by release 0.2.0 (${release})`, function () {
  this.timeout(1_200_000);
  const scratch = useScratch("suite");
  let old: string;

  const run = async (tree: string, [program = "", ...args]: string[], cwd = tree): Promise<string> => {
    const argv = [path.relative(root, path.join(tree, "bin", program)), ...args];
    const { code, stdout, stderr } = await start(argv, { cwd, seconds: 600 }).ended;
    assert.equal(code, 0, `${argv.join(" ")}\n${stdout}${stderr}`);
    return stdout;
  };
  const resources = async (stack: string, cwd = root): Promise<Resource[]> => {
    const state = await run(root, ["pulumi", "stack", "export", "--stack", stack], cwd);
    const { deployment } = JSON.parse(state) as { deployment: { resources: Resource[] } };
    return deployment.resources.filter(({ id, urn }) => id !== undefined && !/::default[\d_]*$/.test(urn));
  };
  /** Returns the resources that were replaced or deleted, by comparing ids. */
  const lost = (before: Resource[], after: Resource[]): string[] =>
    before.filter(({ id }) => after.every((now) => now.id !== id)).map(({ urn }) => typeAndName(urn)[1]);

  before(() => {
    old = checkOut(release, scratch);
  });

  /** Adds an agent to the cluster, because `up` does not start Pulumi unless something has changed. */
  async function growWithCli(settings: object, agent: object): Promise<string[]> {
    const name = uniqueName("components-old");
    const file = (count: number): string => {
      const cluster = { ...settings, timings: "fast", agents: [{ count, ...agent }] };
      return scratch.file(`${name}.yaml`, clusterText(cluster));
    };
    try {
      await run(old, ["mesos-matrix", "up", file(1)]);
      const before = await resources(name);
      assert.deepEqual(
        before.flatMap(({ urn }) => ownerOf(urn) ?? []),
        [],
      );
      await run(root, ["mesos-matrix", "preview", file(1), "--detailed-exitcode"]);
      await run(root, ["mesos-matrix", "up", file(2)]);
      const after = await resources(name);
      assert.deepEqual([...new Set(after.map(({ urn }) => ownerOf(urn)))], [name]);
      await run(root, ["mesos-matrix", "preview", file(2), "--detailed-exitcode"]);
      // Pulumi replaces the command `ready` whenever the list of containers changes, and `retired` is no longer needed.
      // A host's check has no effect on the host, and is now a local command.
      return lost(before, after).filter((key) => !/^(ready|retired)(@|$)|-check$/.test(key));
    } finally {
      await run(root, ["mesos-matrix", "down", name]);
    }
  }

  it("keeps the existing containers, volumes, network and apps", async () => {
    const apps = [{ id: "/sleeper", cmd: "sleep 3600", cpus: 0.1, mem: 32 }];
    const marathon = { version: "1.8.222", image: "simulator" };
    // Set readyTimeout explicitly. The default for Marathon clusters has increased since the earlier release,
    // and the difference would show up as a change.
    const settings = { mesos: { version: "1.11.0", image: "apache" }, marathon, apps, readyTimeout: "5m" };
    assert.deepEqual(await growWithCli(settings, { containerizers: "docker,mesos" }), []);
  });

  needsLab.it("does not replace the existing resources on an SSH host @soak", async () => {
    using _state = withOwnState(scratch);
    await using lab = await Lab.start([{ images: await clusterImages() }]);
    const { address, hostKey } = lab.host(1);
    const target = { kind: "ssh", identity: lab.identity, hosts: [{ address, hostKey }] };
    assert.deepEqual(await growWithCli({ mesos: { version: "1.11.0", image: "apache" }, target }, {}), []);
  });

  needsClusters(2).it(
    "keeps the existing cluster when a new cluster is declared earlier in the program",
    async () => {
      const name = uniqueName("components-old");
      const folder = scratch.at("program");
      mkdirSync(folder);
      writeFileSync(
        path.join(folder, "Pulumi.yaml"),
        "name: foreign\nruntime: { name: nodejs, options: { typescript: false } }\n",
      );
      const program = (tree: string, cluster: string, first = ""): void =>
        writeFileSync(
          path.join(folder, "index.js"),
          `const { Cluster, MesosCluster, clusterSpec, prepareCluster } = require(${JSON.stringify(createRequire(path.join(tree, "package.json")).resolve("mesos-matrix"))});
        const docker = require("@pulumi/docker");
        const settings = { mesos: { version: "1.11.0", image: "apache" }, timings: "fast" };
        module.exports = async () => {
          ${first}
          const providers = [new docker.Provider("mine")];
          ${cluster};
        };`,
        );
      const pulumi = (tree: string, ...args: string[]): Promise<string> => {
        execFileSync("ln", ["-sfn", path.join(tree, "node_modules"), path.join(folder, "node_modules")]);
        return run(tree, ["pulumi", ...args, "--stack", name], folder);
      };
      await run(old, ["mesos-matrix", "versions"]);
      await pulumi(old, "stack", "init");
      try {
        program(
          old,
          `new MesosCluster("mesos", await prepareCluster(clusterSpec(settings, "${name}")), { providers })`,
        );
        await pulumi(old, "up", "--yes", "--skip-preview");
        const before = await resources(name, folder);
        program(
          root,
          `new Cluster("mesos", { ...settings, name: "${name}" }, { providers })`,
          `await new Promise((done) => new Cluster("new", { ...settings, name: "${name}-2" }).zookeeper.apply(done));`,
        );
        const output = await pulumi(root, "up", "--yes");
        assert.doesNotMatch(output, /\b(?:to replace|replaced)\b/);
        assert.deepEqual(lost(before, await resources(name, folder)), ["retired"]);
        assert.equal((await labelled(`mesos-matrix.cluster=${name}-2`)).length, 7);
      } finally {
        await pulumi(root, "destroy", "--yes", "--skip-preview", "--remove");
      }
    },
  );
});
