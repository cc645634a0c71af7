import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import * as command from "@pulumi/command";
import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import type { Stack } from "@pulumi/pulumi/automation";
import type { KnownCluster } from "../../core/inventory/known-clusters";
import { recordedHosts } from "../../core/records/host-record";
import { programPlan } from "../../core/records/program-record";
import { Cluster } from "../../components/index";
import { openStack } from "../../core/pulumi/stack";
import { cli, labelled, uniqueName } from "../helpers/harness";
import { clusterImages } from "../lab/images";
import { Lab } from "../lab/lab";
import { needsClusters, needsLab } from "../helpers/needs";
import { remove, resourcesOf, settings } from "../helpers/library-stack";

needsLab.describe("Cluster with a remote machine", () => {
  const name = uniqueName("lib-hosts");
  const names = [`${name}-a`, `${name}-b`];
  let lab: Lab;
  let stack: Stack | undefined;
  before(async () => {
    lab = await Lab.start([{ images: await clusterImages() }]);
  });
  after(async () => {
    try {
      await remove(stack, ...names, name);
    } finally {
      await lab[Symbol.asyncDispose]();
    }
  });

  it("rejects a remote Docker provider before creating anything", async () => {
    ({ stack } = await openStack(name, () => {
      const sshOpts = ["-i", lab.identity, `-oUserKnownHostsFile=${lab.knownHosts()}`];
      const provider = new docker.Provider("far", { host: `ssh://root@${lab.host(1).address}`, sshOpts });
      new Cluster("ci", { ...settings, name }, { providers: [provider] });
      return Promise.resolve();
    }));
    // Ignore unhandled rejections. Pulumi's runner normally reports them in its own process, but here they
    // would reach Mocha.
    const listeners = process.listeners("unhandledRejection");
    process.removeAllListeners("unhandledRejection").on("unhandledRejection", () => undefined);
    try {
      await assert.rejects(stack.up(), /uses a different engine than the docker client/);
    } finally {
      process.removeAllListeners("unhandledRejection");
      for (const listener of listeners) process.on("unhandledRejection", listener);
    }
    assert.deepEqual(await labelled(`mesos-matrix.cluster=${name}`), []);
    assert.equal(await lab.host(1).must("docker", "ps", "--all", "--quiet"), "");
  });

  needsClusters(2).it(
    "puts two clusters on a host whose address is the output of another resource @soak",
    async () => {
      const { address, hostKey } = lab.host(1);
      const privateKey = readFileSync(lab.identity, "utf8");
      ({ stack } = await openStack(name, () => {
        const machine = new command.local.Command("machine", { create: `echo ${address}` });
        const clusters = names.map((own, i) => {
          const login = i === 0 ? { privateKey } : { identity: lab.identity };
          const hosts = [{ address: machine.stdout, hostKey, ...login }];
          return new Cluster(own, { ...settings, name: own, target: { kind: "ssh", hosts } });
        });
        return Promise.resolve({
          masters: pulumi.all(clusters.map(({ masterUrls }) => masterUrls["master-1"])),
        });
      }));
      assert.match((await stack.preview()).stdout, /this preview omits the cluster's resources/);
      await stack.up();
      const masters = (await resourcesOf(stack))[0]?.outputs?.masters as string[];
      assert.equal(new Set(masters).size, 2);
      for (const url of masters) {
        assert.equal(new URL(url).hostname, address);
        // Query the master from the host, because the host's firewall blocks this machine.
        const { port } = new URL(url);
        const get = `exec 3<>/dev/tcp/${address}/${port}; printf 'GET /state HTTP/1.1\\r\\nConnection: close\\r\\n\\r\\n' >&3; cat <&3`;
        assert.match(await lab.host(1).must("bash", "-c", get), /"activated_slaves":1\b/);
      }
      // Remove the secret values, which a stack export includes in plain text.
      const clear = JSON.stringify(await resourcesOf(stack), (key, value: unknown) =>
        key === "plaintext" ? undefined : value,
      );
      assert.ok(!clear.includes(privateKey.split("\n")[1] ?? ""));
      await stack.preview({ expectNoChanges: true });
      const keys = names.map((own) => recordedHosts(own)[0]?.login.identity ?? "");
      assert.deepEqual(keys.map(existsSync), [true, true]);
      const [first = ""] = names;
      const listed = async (): Promise<string[]> =>
        (JSON.parse((await cli(["ls", "--json"])).stdout) as KnownCluster[])
          .filter((one) => one.name === first)
          .map(({ target, mesos, running, containers }) => `${target} ${mesos} ${running}/${containers}`);
      assert.deepEqual(await listed(), ["ssh 1.11.0 3/3"]);
      assert.match((await cli(["status", first])).stdout, /is ready/);
      const query = 'curl -sS --noproxy "*" "http://$MESOS_MATRIX_MASTER/state"';
      const connected = await cli(["connect", first, "--", "sh", "-c", query]);
      assert.match(connected.stdout, /"activated_slaves":1\b/, connected.stderr);
      const env = await cli(["env", first]);
      assert.match(env.stdout, new RegExp(`^export MESOS_MATRIX_CLUSTER='?${first}'?$`, "m"), env.stderr);
      await stack.destroy();
      assert.deepEqual([await listed(), (await cli(["status", first])).code], [[], 3]);
      assert.equal(await lab.host(1).must("docker", "ps", "--all", "--quiet"), "");
      // The second key is the user's own file.
      assert.deepEqual([keys.map(existsSync), names.flatMap(recordedHosts)], [[false, true], []]);
      assert.deepEqual(names.map(programPlan), [undefined, undefined]);
    },
  );
});
