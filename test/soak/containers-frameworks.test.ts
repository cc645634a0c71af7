import assert from "node:assert/strict";
import { cpSync } from "node:fs";
import * as path from "node:path";
import { apacheImage } from "../../core/images/sources/apache/apache";
import { withJava } from "../../core/images/sources/java";
import { clusterImages } from "../lab/images";
import { Lab } from "../lab/lab";
import { finish } from "../lab/run";
import { needsClusters, needsLab } from "../helpers/needs";
import {
  askGreeter,
  assertPassed,
  callsOf,
  debian,
  exampleContainers,
  exampleTest,
  greeter,
  runMatrix,
} from "../helpers/containers-example";
import { quietOptions, root, Scratch, start, succeeds } from "../helpers/harness";
import { addPortableNode } from "../helpers/portable-node";

const finished = { condition: "service_completed_successfully" };

/**
 * Returns a container that runs one task through Mesos' Java driver, and then exits.
 * @param hasLibrary whether it uses the libmesos of its image, and not the one that the cluster provides
 */
async function javaScheduler(scratch: Scratch, hasLibrary: boolean): Promise<object> {
  await succeeds(start(["test/soak/libmesos/build.sh"]).ended);
  const { reference, env } = await withJava(
    { ...(await apacheImage("1.11.0", quietOptions)), env: {}, keeper: true },
    quietOptions,
  );
  cpSync(path.join(root, "test/soak/libmesos/target"), scratch.at("java/target"), {
    recursive: true,
  });
  scratch.file("java/Dockerfile", `FROM ${reference}\nCOPY target /target\n`);
  return {
    build: "java",
    entrypoint: "java -cp /target:/target/* RunTask ${MESOS_MATRIX_ZK} true",
    environment: hasLibrary ? env : {},
  };
}

/** The user's containers run beside the agent, so they reach the master from another host. */
function masterAndAgentHosts(lab: Lab): object[] {
  return [["zookeeper", "master"], ["agent"]].map((roles, i) => {
    const { address, hostKey } = lab.host(i + 1);
    return { address, hostKey, roles };
  });
}

describe("a scheduler in a container", function () {
  this.timeout(1_200_000);

  it("may use libmesos, or the published client mesos-framework", async () => {
    using scratch = new Scratch();
    const client = scratch.at("client");
    cpSync(path.join(root, "examples/frameworks/mesos-framework"), client, { recursive: true });
    await succeeds(finish(["npm", "ci", "--prefix", client, "--ignore-scripts"], { seconds: 300 }));
    addPortableNode(client);
    const containers = {
      java: await javaScheduler(scratch, false),
      client: {
        image: debian,
        command: "/client/node /client/framework.js",
        volumes: ["./client:/client"],
        environment: ["MESOS_MATRIX_OUT=/tmp"],
        depends_on: { java: finished },
      },
      last: { image: debian, command: "sleep 600", depends_on: { client: finished } },
    };
    const agents = [{ resources: "cpus:1;mem:512;disk:1024" }];
    const ran = await runMatrix(scratch, {
      command: ["node", "-e", 'fetch("http://" + process.env.MESOS_MATRIX_MASTER + "/health")'],
      cluster: { containers, agents, libmesos: true },
    });
    assertPassed(ran);
    const calls = ran.report.cells.flatMap((cell) => callsOf(ran.report, cell));
    assert.ok(calls.filter((type) => type === "TEARDOWN").length >= 2, calls.join());
  });

  needsLab.and(needsClusters(2)).it("runs on ssh hosts, with two cells' databases on one host", async () => {
    using scratch = new Scratch();
    const { db, scheduler } = exampleContainers();
    const java = await javaScheduler(scratch, true);
    const containers = {
      db,
      java,
      scheduler: { ...scheduler, depends_on: { db: { condition: "service_healthy" }, java: finished } },
    };
    const images = await clusterImages();
    await using lab = await Lab.start([{ images }, { images }]);
    const hosts = masterAndAgentHosts(lab);
    const cluster = { containers, target: { kind: "ssh", identity: lab.identity, hosts } };
    const config = { versions: ["1.7.3", "1.11.0"], command: exampleTest, cluster };
    const ran = await runMatrix(scratch, config, { args: ["--concurrency", "2"] });
    assertPassed(ran);
    for (const cell of ran.report.cells) assert.equal(callsOf(ran.report, cell)[0], "SUBSCRIBE");
    for (const kind of [
      ["container", "ls", "--all"],
      ["volume", "ls"],
      ["network", "ls", "--filter", "type=custom"],
    ])
      assert.equal((await lab.host(2).must("docker", ...kind, "--quiet")).trim(), "");
  });
});

describe("a request to a container on an ssh host", function () {
  this.timeout(1_200_000);

  needsLab.it("counts as contact if the test sends it, but not if another container does", async () => {
    using scratch = new Scratch();
    const ask =
      "echo hi > /dev/tcp/${MESOS_MATRIX_GREETER_HOST}/${MESOS_MATRIX_GREETER_PORT} && echo hi > /dev/tcp/greeter/80";
    const client = {
      image: debian,
      command: ["bash", "-c", `while ${ask}; do sleep 0.2; done; exit 1`],
      depends_on: ["greeter"],
    };
    const images = await clusterImages();
    await using lab = await Lab.start([{ images }, { images }]);
    const target = { kind: "ssh", identity: lab.identity, hosts: masterAndAgentHosts(lab) };
    const run = (script: string): ReturnType<typeof runMatrix> =>
      runMatrix(scratch, {
        command: ["sh", scratch.file("test.sh", script)],
        cluster: { containers: { greeter, client }, target },
      });

    assertPassed(await run(askGreeter));
    const { code, report } = await run("sleep 3");
    assert.deepEqual([code, report.cells[0]?.untested], [5, true]);
    assert.match(report.cells[0]?.reason ?? "", /^the test reached no node/);
  });
});
