// These tests pull schema 1 images from a real registry as a non-root user, on Docker versions that reject
// that format.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { parse } from "yaml";
import { apacheImage } from "../../../core/images/sources/apache/apache";
import { simulatorImage } from "../../../core/images/sources/simulator";
import { mesosDnsImage } from "../../../core/images/sources/mesos-dns";
import { packagedZookeeper } from "../../../core/images/sources/zookeeper";
import { docker } from "../../../core/engine/docker";
import type { PlanInputs } from "../../../core/model/inputs";
import { clusterText, quietOptions, reportOf, root, Scratch, uniqueName } from "../../helpers/harness";
import { matrixFile } from "../../helpers/matrix-file";
import { LocalRegistry, tinyImage } from "../../helpers/registry";
import type { CurrentMachine } from "../../lab/current-machine";
import { inProject, startWithProject } from "../../lab/project";
import { needsLab } from "../../helpers/needs";

const cli = `${inProject} node dist/automation/cli/main.js`;

for (const release of ["stable", "testing"] as const) {
  needsLab.describe(`mesos-matrix with schema 1 images on Debian ${release}'s Docker`, function () {
    this.timeout(1_800_000);
    const cleanUp = new AsyncDisposableStack();
    let registry: LocalRegistry;
    let machine: CurrentMachine;

    before(async () => {
      registry = cleanUp.use(await LocalRegistry.start());
      machine = cleanUp.use(await startWithProject(release));
      // Serve the same registry on the lab machine's loopback address, for which Docker accepts plain HTTP.
      cleanUp.use(await registry.serveIn(machine.host.network.hostNamespace(machine.host.n)));
    });
    after(() => cleanUp.disposeAsync());

    async function pushOld(name: string, image: string): Promise<void> {
      await registry.push(name, image);
      await registry.downgrade(name);
    }

    async function pushTiny(name: string, push = pushOld): Promise<void> {
      const content = uniqueName("old");
      await push(name, await tinyImage(content));
      await docker(["rmi", `mesos-matrix-test/${content}`]);
    }

    /** Resolves the images of a cluster whose nodes all use this repository. */
    function resolve(repository: string, kept = "{}"): ReturnType<CurrentMachine["shell"]> {
      const image = { custom: { repository, tag: "1" } };
      const cluster = {
        registry: registry.address,
        mesos: { version: "0.22.1", image },
        zookeeper: { image },
      };
      writeFileSync(machine.file("project/tiny.json"), clusterText(cluster));
      writeFileSync(machine.file("project/kept.json"), kept);
      return machine.shell(
        `${inProject} node dist/test/soak/old-images/resolve-main.js tiny.json "$(cat kept.json)"`,
        900,
      );
    }

    it("converts an image that the Docker engine rejects", async () => {
      await pushTiny("my/moving:1");
      const refused = await machine.shell(`docker pull ${registry.address}/my/moving:1`);
      assert.match(refused.stderr, /schema 1|prettyjws/);
      const first = await resolve("my/moving");
      assert.equal(first.code, 0, first.stdout);
      assert.match(
        first.stderr,
        /^converting .*my\/moving:1: this Docker engine refuses its schema 1 manifest$/m,
      );
      assert.doesNotMatch((await resolve("my/moving")).stderr, /pulling|converting/);

      const { masters } = JSON.parse(first.stdout) as PlanInputs["images"];
      await pushTiny("my/moving:1");
      await machine.must(`docker rmi --force ${masters?.id}`);
      const again = await resolve("my/moving", first.stdout);
      assert.equal(again.stdout, first.stdout);
      assert.equal(await machine.must(`docker image inspect --format '{{.Id}}' ${masters?.id}`), masters?.id);
    });

    for (const schema of [1, 2]) {
      it(`rejects a schema ${schema} image that has a truncated layer`, async () => {
        const name = `my/cut-${schema}`;
        await pushTiny(`${name}:1`, schema === 1 ? pushOld : (...args) => registry.push(...args));
        const layer = await registry.layerFile(`${name}:1`);
        writeFileSync(layer, readFileSync(layer).subarray(0, -20));
        for (const attempt of ["first", "second"]) {
          const { stdout } = await resolve(name);
          assert.match(
            stdout,
            /^a layer of \S+ is truncated or does not match its digest, .*\nTry again.*$/,
            `${attempt} attempt: ${stdout}`,
          );
        }
      });
    }

    if (release === "stable") return;

    it("runs Docker tasks on cgroup v2 using Mesos images pulled from a registry", async () => {
      const { id } = await apacheImage("1.11.0", quietOptions);
      for (const role of ["master", "slave"])
        await pushOld(`mesosphere/mesos-${role}:1.11.0-2.0.1.debian`, id);
      await registry.push("my/mesos:1.11.0", id);
      await registry.push("library/zookeeper:3.8", (await packagedZookeeper(quietOptions)).id);
      for (const image of ["mesosphere", { custom: { repository: "my/mesos", tag: "{version}" } }]) {
        const matrix = matrixFile({
          // The registry has only the final 1.11.0 image, so this also tests that a release candidate falls
          // back to the release with the same commit.
          versions: ["1.11.0-rc1"],
          cluster: {
            registry: registry.address,
            mesos: { image },
            zookeeper: { version: "3.8" },
            agents: [{ containerizers: "docker,mesos", resources: "cpus:2;mem:256;ports:[31000-31009]" }],
            timings: "default",
          },
          command: ["node", "dist/test/lab/docker-task.js", "debian:bookworm-slim"],
          test: { timeout: "3m" },
        });
        writeFileSync(machine.file("project/matrix.json"), matrix);
        const [cell] = reportOf(await machine.must(`${cli} run matrix.json --json`, 900)).cells;
        const agent = cell?.images.find(({ role }) => role === "agents[0]");
        assert.equal(cell?.verdict, "passed");
        assert.ok(agent?.reference.startsWith(`${registry.address}/`));
        assert.deepEqual(agent?.sameCommit, { version: "1.11.0-rc1", as: "1.11.0" });
      }
    });

    // Tests cannot pull the published images, so this test uses substitutes with the same names and the same
    // schema 1 format. They contain the Mesos simulator, Debian's ZooKeeper 3.8 and the real Mesos-DNS 0.6.0.
    // Like the original, the Mesos-DNS image has no /tmp. The Marathon image is checked but not started,
    // because the simulated Marathon needs the HTTP scheduler API, which Mesos 0.22.1 lacks.
    it("starts the cluster in examples/google-cloud.yaml using substitute images", async () => {
      using scratch = new Scratch();
      const dns = await mesosDnsImage({ version: "0.6.0", image: { kind: "go" } }, "1.7.3", quietOptions);
      const simulator = `FROM ${(await simulatorImage("0.22.1", quietOptions)).reference}`;
      const dockerfiles = {
        "mesosphere/mesos-master:0.22.1-1.0.ubuntu1404": `${simulator}\nENV SIMULATED_MESOS=0.22.1`,
        "mesosphere/mesos-slave:0.22.1-1.0.ubuntu1404": `${simulator}\nENV SIMULATED_MESOS=0.22.1`,
        "mesosphere/mesos-dns:v0.6.0": `FROM scratch\nCOPY --from=${dns.reference} /mesos-dns /usr/bin/`,
      };
      for (const [name, dockerfile] of Object.entries(dockerfiles)) {
        const tag = `mesos-matrix-test/${uniqueName("shape")}`;
        scratch.file("Dockerfile", dockerfile);
        await docker(["build", "--quiet", "--tag", tag, scratch.path], { timeout: 300 });
        await pushOld(name, tag);
        await docker(["rmi", tag]);
      }
      await registry.push("library/zookeeper:3.5", (await packagedZookeeper(quietOptions)).id);

      const example = readFileSync(path.join(root, "examples", "google-cloud.yaml"), "utf8");
      const { cluster } = parse(example) as { cluster: { agents: object[] } };
      // Use only one node of each role. Before Mesos 0.23, agents that share a Docker engine cannot all run
      // Docker tasks.
      const small = {
        zookeeper: { version: "3.5" },
        masters: { count: 1 },
        agents: [{ ...cluster.agents[0], count: 1 }],
      };
      const whole = { ...cluster, ...small, target: "local", registry: registry.address };
      writeFileSync(machine.file("project/whole.json"), clusterText(whole));
      await machine.must(`${cli} check whole.json`);
      const withoutMarathon = { ...whole, marathon: undefined, loadBalancer: undefined, apps: undefined };
      writeFileSync(machine.file("project/old.json"), clusterText(withoutMarathon));
      const { code, stderr } = await machine.shell(`${cli} up old.json --name old`, 1200);
      assert.equal(code, 0, stderr);
      for (const name of Object.keys(dockerfiles))
        assert.ok(stderr.includes(`converting ${registry.address}/${name}`), name);
      assert.equal(await machine.must("docker inspect --format '{{.RestartCount}}' old-mesos-dns"), "0");
      await machine.must(`${cli} down old`, 300);
    });
  });
}
