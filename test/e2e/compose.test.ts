import assert from "node:assert/strict";
import { chmodSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { privateState } from "../../core/pulumi/stack-state";
import { stackFolder } from "../../core/pulumi/stack-folder";
import { docker } from "../../core/engine/docker";
import { inOrder } from "../helpers/in-order";
import { TestScheduler } from "../helpers/scheduler";
import { clusterImages } from "../lab/images";
import { Lab } from "../lab/lab";
import { finish } from "../lab/run";
import { needsClusters, needsLab } from "../helpers/needs";
import {
  apiKey,
  composeProgram,
  password,
  restartedOnce,
  shopFiles,
  withCompose,
  writeFiles,
} from "../helpers/compose-project";
import { assertPassed, debian, runMatrix, textsBelow, type Ran } from "../helpers/containers-example";
import { cli, clusterText, objectsOfRun, patient, root, Scratch, uniqueName } from "../helpers/harness";

const containers = { file: "compose.yaml", profiles: ["seeded"] };
const services = ["app", "db", "migrate", "seed"];

function shop(): Scratch {
  const scratch = new Scratch();
  writeFiles(scratch.path, shopFiles);
  // The app runs as the unprivileged user `nobody`.
  chmodSync(scratch.path, 0o755);
  return scratch;
}

interface Inspected {
  readonly Path: string;
  readonly Args: readonly string[];
  readonly Config: Readonly<Record<string, unknown>> & { Env: string[]; Labels: Record<string, string> };
  readonly HostConfig: Readonly<Record<string, unknown>>;
  readonly Mounts: readonly { Type: string; Source: string; Destination: string; RW: boolean }[];
}

/** Describes what the programs in some containers can notice, apart from what a cluster adds. */
function behaviourOf(inspected: string): object[] {
  return (JSON.parse(inspected) as Inspected[]).map(({ Path, Args, Config, HostConfig, Mounts }, i) => ({
    command: [Path, ...Args],
    env: Config.Env.filter((line) => !/^(?:MESOS_MATRIX_|LIBPROCESS_|MASTER=)/.test(line)).sort(),
    mounts: Mounts.map(({ Type, Source, Destination, RW }) => [
      Destination,
      RW,
      Type === "bind" ? Source : Type,
    ]).sort(),
    config: ["User", "WorkingDir", "StopSignal", "StopTimeout"].map((key) => Config[key] ?? ""),
    ...(services[i] === "app" && {
      names: [Config.Hostname, Config.Labels.team],
      host: ["RestartPolicy", "Init", "Tmpfs", "ExtraHosts", "CapDrop"].map((key) => HostConfig[key]),
    }),
  }));
}

async function underCompose(folder: string): Promise<string> {
  const name = uniqueName("shop");
  const compose = async (...args: string[]): Promise<void> => {
    const options = [
      "--file",
      path.join(folder, "compose.yaml"),
      "--project-name",
      name,
      "--profile",
      "seeded",
    ];
    const { code, stderr } = await finish(["env", `BOX=${name}`, composeProgram(), ...options, ...args], {
      seconds: 200,
    });
    assert.equal(code, 0, stderr);
  };
  // Compose builds only with buildx, which the engine may lack.
  const args = ["--build-arg", `MESOS_MATRIX_DEBIAN=${debian}`, "--build-arg", "CHANNEL=stable"];
  await docker(["build", "--tag", name, ...args, path.join(folder, "box")]);
  try {
    await compose("up", "--detach", "--no-build");
    return await docker(["inspect", ...services.map((service) => `${name}-${service}-1`)]);
  } finally {
    await compose("down", "--volumes", "--timeout", "0");
    await docker(["rmi", name]);
  }
}

needsClusters(2).describe("a team's Compose file, in two cells at once", function () {
  this.timeout(900_000);
  inOrder(this);
  let scratch: Scratch;
  let ran: Ran;
  const textOf = (...names: string[]): string => readFileSync(path.resolve(scratch.path, ...names), "utf8");

  before(async () => {
    scratch = shop();
    // Cells that can write to one folder would take turns.
    writeFiles(scratch.path, {
      "compose.yaml": textOf("compose.yaml").replace('"./src:/src"', '"./src:/src:ro"'),
      "src/cache/.keep": "",
    });
    // Each cell writes its row only once the other is up. The older one then fails, so that it leaves evidence.
    const script = `v=$MESOS_MATRIX_MESOS_VERSION
      docker inspect ${services.map((name) => `$MESOS_MATRIX_CLUSTER-${name}`).join(" ")} > $v.json
      until [ -e 1.4.3.json ] && [ -e 1.11.0.json ]; do sleep 0.2; done
      node test.js; code=$?; touch $v.done; [ $code = 0 ] || exit 1
      until [ -e 1.4.3.done ] && [ -e 1.11.0.done ]; do sleep 0.2; done
      [ $v = 1.11.0 ] || exit 7`;
    const config = { versions: ["1.4.3", "1.11.0"], command: ["sh", scratch.file("test.sh", script)] };
    ran = await runMatrix(
      scratch,
      { ...config, cluster: { containers }, test: { timeout: "5m" } },
      { args: ["--concurrency", "2"], env: withCompose() },
    );
  });
  after(() => scratch[Symbol.dispose]());

  it("gives each cell its own data, and leaves nothing behind", async () => {
    const [old, recent] = ran.report.cells;
    assert.equal(recent?.verdict, "passed", ran.stderr);
    assert.match(old?.reason ?? "", /code 7/);
    assert.deepEqual(await objectsOfRun(ran.report.run), []);
  });

  it("gives the containers the environment, command, user and mounts that Compose gives them", async () => {
    assert.deepEqual(behaviourOf(textOf("1.11.0.json")), behaviourOf(await underCompose(scratch.path)));
  });

  it("reports a restart, without failing the cell for it", () => {
    for (const { warnings } of ran.report.cells) assert.ok(warnings.includes(restartedOnce), warnings.join());
  });

  it("stops the app before its database, and has their last lines in the story", () => {
    const [old] = ran.report.cells;
    const story = textOf(ran.report.out, old?.name ?? "", "story.txt");
    assert.match(
      story,
      /test +the test exits with code 7[^]* app +the app has said goodbye[^]* db +the store closes/,
    );
    assert.notEqual(old?.cause?.id, "container-failed");
  });

  it("hides the values from its env file and its secret", () => {
    const written = [textsBelow(ran.report.out), ran.stdout, ran.stderr].join("\n");
    assert.match(written, /logging in with \[secret\S* and \[secret/);
    assert.doesNotMatch(written, new RegExp(`${password}|${apiKey}`));
  });
});

describe("a team's Compose file @soak", function () {
  this.timeout(1_200_000);
  const command = ["node", "test.js"];

  it("works on a warm cluster with TLS, which stores no value of its env file", async () => {
    using scratch = shop();
    const clusters = new Set<string>();
    const run = async (): Promise<Ran> => {
      const config = { command, cluster: { containers, tls: true }, test: { framework: false } };
      const ran = await runMatrix(scratch, config, { args: ["--reuse"], env: withCompose() });
      for (const { cluster } of ran.report.cells) if (cluster !== undefined) clusters.add(cluster);
      assertPassed(ran);
      return ran;
    };
    try {
      await run();
      const { report, stderr } = await run();
      assert.equal(report.cells[0]?.reused, true);
      assert.doesNotMatch(stderr, /building/);
      const [name = ""] = clusters;
      const stored = JSON.stringify(privateState(name)) + textsBelow(stackFolder(name));
      assert.match(stored, /store\.pl/);
      assert.ok(!stored.includes(password));
    } finally {
      for (const name of clusters) await cli(["down", name]);
    }
  });

  it("previews no change in a running cluster, and then the key that has changed", async () => {
    using scratch = shop();
    const name = uniqueName("shop");
    const limits = { mem_limit: "200m", cpus: 1, ulimits: { nofile: 4000 }, cap_add: ["SYS_PTRACE"] };
    const mesosMatrix = async (app: object, ...args: string[]): Promise<string> => {
      const cluster = { mesos: "1.11.0", containers: { ...containers, app } };
      scratch.file("c.yaml", clusterText(cluster, name));
      const { code, stdout, stderr } = await cli(args, {
        cwd: scratch.path,
        seconds: 600,
        env: withCompose(),
      });
      assert.equal(code, 0, stdout + stderr);
      return stdout;
    };
    const ids = (): Promise<string> => docker(["ps", "--all", "--quiet", "--filter", `name=${name}-`]);
    try {
      await mesosMatrix(limits, "up", "c.yaml");
      assert.match(await mesosMatrix(limits, "status", name), /^seed +exited +finished$/m);
      const before = await ids();
      assert.match(await mesosMatrix(limits, "preview", "c.yaml"), /no change/);
      await mesosMatrix(limits, "up", "c.yaml");
      assert.equal(await ids(), before);
      const changed = { ...limits, mem_limit: "300m" };
      assert.match(await mesosMatrix(changed, "preview", "c.yaml"), /mem_limit changed/);
      await mesosMatrix(changed, "up", "c.yaml");
      const memory = await docker(["inspect", "--format", "{{.HostConfig.Memory}}", `${name}-app`]);
      assert.equal(Number(memory), 300 * 1024 ** 2);
    } finally {
      await cli(["down", name]);
    }
  });

  it("waits for a job, and fails if it does", async () => {
    using scratch = shop();
    const seed = { job: true, command: "sh -c 'sleep 4; echo no such table; exit 3'" };
    const config = { command, cluster: { containers: { ...containers, seed } } };
    const { code, report } = await runMatrix(scratch, config, { env: withCompose() });
    assert.equal(code, 4);
    assert.match(
      report.cells[0]?.cause?.text ?? "",
      /^your container seed exited with code 3.*no such table/,
    );
  });

  it("passes scheduler-dies in the example, whose scheduler has a restart policy", async () => {
    using scratch = new Scratch();
    const example = (name: string): string => path.join(root, "examples", "containers", name);
    const cluster = { containers: example("compose.yaml"), masters: { flags: patient } };
    const drill = { name: "scheduler-dies", when: { call: "ACCEPT" }, waive: ["outcome"] };
    const config = { command: ["node", example("sweep.js")], cluster, test: { drill, timeout: "3m" } };
    const ran = await runMatrix(scratch, config, { env: withCompose() });
    assertPassed(ran);
    assert.ok(ran.report.cells[0]?.drill?.claims.some(({ outcome }) => outcome === "passed"));
    assert.doesNotMatch(ran.stderr, /was restarted/);
  });

  it("lets a Docker task reach a service by its name, in HOST mode and on the cluster's network", async () => {
    using scratch = shop();
    const name = uniqueName("shop");
    const agents = [{ containerizers: "docker,mesos", resources: "cpus:1;mem:256" }];
    const cluster = { mesos: "1.11.0", agents, containers: { file: "compose.yaml", services: ["db"] } };
    scratch.file("c.yaml", clusterText(cluster, name));
    try {
      const up = await cli(["up", "c.yaml", "--json"], {
        cwd: scratch.path,
        seconds: 600,
        env: withCompose(),
      });
      assert.equal(up.code, 0, up.stderr);
      const { leader } = JSON.parse(up.stdout) as { leader: { published: string } };
      using scheduler = await TestScheduler.subscribe({ port: Number(leader.published.split(":")[1]) });
      for (const [network, more] of Object.entries({
        HOST: {},
        USER: { network_infos: [{ name: `${name}-net` }] },
      })) {
        const container = { type: "DOCKER", docker: { image: debian, network }, ...more };
        await scheduler.launch(network, "bash -c 'echo row > /dev/tcp/store/8080'", 0.1, { container });
        await scheduler.reached(network, "TASK_FINISHED");
      }
    } finally {
      await cli(["down", name]);
    }
  });

  needsLab.it("runs on an ssh host, which has none of the project's files", async () => {
    using scratch = shop();
    await using lab = await Lab.start([{ images: await clusterImages() }]);
    const { address, hostKey } = lab.host(1);
    const target = { kind: "ssh", identity: lab.identity, hosts: [{ address, hostKey }] };
    const ran = await runMatrix(
      scratch,
      { command, cluster: { containers, target } },
      { env: withCompose() },
    );
    assertPassed(ran);
    assert.match(ran.stderr, /app: \/src is a copy/);
    assert.ok(ran.report.cells[0]?.warnings.includes(restartedOnce));
  });
});
