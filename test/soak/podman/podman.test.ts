import assert from "node:assert/strict";
import { chownSync, mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import type { DoctorFinding } from "../../../automation/doctor/finding";
import { localBase } from "../../../core/images/debian-base";
import type { CellResult } from "../../../automation/report/run-report";
import { drillCluster } from "../../helpers/drills/scenes";
import { composeProgram, restartedOnce, shopFiles } from "../../helpers/compose-project";
import { exampleContainers } from "../../helpers/containers-example";
import { patient, reportOf } from "../../helpers/harness";
import { verifiedMatrixFile } from "../../helpers/matrix-file";
import type { CurrentMachine } from "../../lab/current-machine";
import { podmanHosts } from "../../lab/podman";
import { inProject, loadSlowImages, startWithClone } from "../../lab/project";
import type { Finished } from "../../lab/run";
import { closedPorts, listeners, openPorts } from "../../lab/ports";
import { needsLab } from "../../helpers/needs";

const version = "1.11.0";
const framework = ["node", "examples/node-framework/main.js"];

const drills: readonly ({ readonly name: string } & Record<string, unknown>)[] = [
  { name: "leader-dies" },
  { name: "leader-freezes" },
  { name: "agent-restarts" },
  { name: "agent-lost" },
  { name: "agent-partitioned" },
  { name: "zookeeper-quorum-lost" },
  { name: "connection-cut" },
  { name: "message-lost", when: { call: "ACCEPT" }, waive: ["outcome"] },
];

needsLab.describe("Podman", function () {
  this.timeout(1_800_000);
  let machine: CurrentMachine;

  before(async () => {
    machine = await startWithClone("podman");
    await machine.must(`${inProject} node -e 'require("./core/launch/build").markBuilt()'`);
    // Only the rootless Podman builds Mesos and ZooKeeper. It builds the smaller images too, and so does root's.
    await loadSlowImages(machine, version);
    await machine.must(`docker save ${localBase} | docker --host ${podmanHosts.rootless} load`, 600);
  });
  after(() => (machine as CurrentMachine | undefined)?.[Symbol.asyncDispose]());

  function write(name: string, text: string | Buffer): void {
    const file = machine.file(`project/${name}`);
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, text, { mode: 0o755 });
    const { uid, gid } = statSync(machine.file("project"));
    chownSync(file, uid, gid);
  }

  for (const [mode, host] of Object.entries(podmanHosts)) {
    const rootless = mode === "rootless";
    const prefix = `export DOCKER_HOST=${host}; ${inProject} PATH=$PWD/bin:$PATH &&`;
    const shell = (script: string): Promise<Finished> => machine.shell(`${prefix} ${script}`, 1500);
    const must = (script: string): Promise<string> => machine.must(`${prefix} ${script}`, 1500);

    const run = (matrix: Parameters<typeof verifiedMatrixFile>[0], flags = ""): Promise<Finished> => {
      write(`${mode}.json`, verifiedMatrixFile({ ...matrix, test: { timeout: "5m", ...matrix.test } }));
      return shell(`mesos-matrix run ${mode}.json ${flags}`);
    };

    /** Runs a matrix, all of whose cells must pass with complete evidence. */
    const passed = async (
      matrix: Parameters<typeof verifiedMatrixFile>[0],
      flags = "",
    ): Promise<readonly CellResult[]> => {
      const { code, stdout, stderr } = await run(matrix, `--strict --json ${flags}`);
      assert.notEqual(stdout, "", stderr);
      const { cells } = reportOf(stdout);
      assert.equal(code, 0, `${cells.map(({ reason }) => reason).join("\n")}\n${stderr}`);
      return cells;
    };

    const objects = (): Promise<string> =>
      must(
        "docker ps --all --quiet; docker volume ls --quiet; docker network ls -q -f label=mesos-matrix.cluster",
      );

    const running = async (): Promise<string[]> =>
      (await must("docker ps --format '{{.Names}} {{.ID}}'")).split("\n").sort();

    const configure = (cluster: object): void => {
      const config = { "mesos-matrix:cluster": { mesos: { version, image: "apache" }, ...cluster } };
      write(`Pulumi.${mode}.yaml`, JSON.stringify({ config }));
    };
    const pulumi = (words: string): Promise<string> => must(`pulumi ${words} --stack ${mode}`);
    const masterUrl = async (): Promise<string> => {
      const { masters } = JSON.parse(await pulumi("stack output --json")) as {
        masters: Record<string, string>;
      };
      return masters["master-1"] ?? "";
    };

    // The lab's rootless Podman has no cgroups, so it refuses Docker tasks.
    const privilegedAgent = {
      containerizers: rootless ? "mesos" : "docker,mesos",
      resources: "cpus:1;mem:256",
      flags: { isolation: "posix/cpu,posix/mem,posix/rlimits" },
    };
    const tasks = ["node", "dist/test/soak/podman/tasks.js", ...(rootless ? [] : [localBase])];

    describe(mode, () => {
      afterEach("nothing is left", async () => {
        await must("mesos-matrix down --warm");
        assert.equal(await objects(), "");
      });

      it("passes doctor, which builds the images", async () => {
        const findings = JSON.parse(await must("mesos-matrix doctor --json")) as DoctorFinding[];
        const of = (check: string): DoctorFinding | undefined => findings.find((one) => one.check === check);
        assert.match(of("docker-engine")?.what ?? "", rootless ? /^rootless Podman \d/ : /^Podman \d/);
        assert.equal(of("podman-systemd")?.level, "warn");
        assert.equal(of("podman-rootless")?.level, rootless ? "warn" : undefined);
        assert.equal(of("default-images")?.level, "ok", of("default-images")?.why);
        assert.match(of("container-addresses")?.what ?? "", rootless ? /a relay/ : /its own address/);
        assert.equal((await must("docker image ls --quiet mesos-matrix/relay")) !== "", rootless);
      });

      // Podman sets a container's network up when the client attaches, and `--rm` does not cover a failure there.
      it("leaves no container if its network cannot be set up", async () => {
        const program = rootless ? "/usr/bin/pasta" : "/usr/lib/podman/netavark";
        await machine.host.must("mount", "--bind", "/usr/bin/false", program);
        try {
          // Building 1.10.0 needs a container. So does the probe of root's bridge, for a cell that has its image.
          const versions = rootless ? ["1.10.0"] : ["1.10.0", version];
          const { code, stdout, stderr } = await run({ versions, command: ["true"] });
          assert.equal(code, 3, stdout + stderr);
          assert.match(stdout + stderr, /could not start a container[^]*mesos-matrix doctor/);
        } finally {
          await machine.host.must("umount", program);
        }
        assert.equal(await objects(), "");
      });

      it("runs a matrix of two cells at once", async () => {
        const cells = await passed(
          { versions: [version, `${version}-rc1`], command: framework },
          "--concurrency 2",
        );
        assert.deepEqual(
          cells.map(({ verdict }) => verdict),
          ["passed", "passed"],
        );
      });

      if (!rootless)
        it("keeps a neighbour from a cluster's nodes, and leaves no rule", async () => {
          const { network } = machine.lab;
          const neighbour = network.outsider();
          await using _server = await listeners(neighbour, [80]);
          const up = `mesos-matrix up --mesos ${version} --image apache --name closed`;
          try {
            await must(`MESOS_MATRIX_FIREWALL=off ${up}`);
            const format = "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}";
            const master = await must(`docker inspect --format '${format}' closed-master-1`);
            network.route(master, 1);
            assert.deepEqual(await closedPorts(neighbour, master, [5050]), []);
            await must(up);
            assert.deepEqual(await closedPorts(network.hostNamespace(1), master, [5050]), []);
            assert.deepEqual(await openPorts(neighbour, master, [5050]), []);
            await must(`docker exec closed-master-1 bash -c 'exec 3<>/dev/tcp/10.78.${network.n}.2/80'`);
          } finally {
            await must("mesos-matrix down closed");
          }
          assert.doesNotMatch(await machine.host.must("nft", "list", "tables"), /mesos-matrix/);
        });

      it("changes a stack in place with pulumi up", async () => {
        const resize = (count: number, flags: object): void =>
          configure({
            masters: { flags },
            agents: [{ count, resources: "cpus:1;mem:256" }],
            containers: { db: { image: localBase, command: ["sleep", "3600"], ports: ["5432"] } },
          });
        resize(1, {});
        await must(`pulumi stack select --create ${mode}`);
        try {
          await pulumi("up --yes --skip-preview");
          await pulumi("preview --refresh --expect-no-changes");
          const before = await running();
          resize(2, { max_completed_frameworks: 7 });
          await pulumi("up --yes --skip-preview");
          const after = await running();
          assert.deepEqual(
            after.filter((line) => !line.includes("agent-2")),
            before,
          );
          const fetched = `fetch("${await masterUrl()}/state").then((a) => a.text()).then(console.log)`;
          const state = JSON.parse(await must(`node -e '${fetched}'`)) as {
            flags: Record<string, string>;
            activated_slaves: number;
          };
          assert.deepEqual([state.flags.max_completed_frameworks, state.activated_slaves], ["7", 2]);
        } finally {
          await pulumi("destroy --yes --skip-preview");
        }
      });

      it("keeps a privileged agent and its tasks through pulumi up --refresh", async () => {
        configure({ agents: [privilegedAgent] });
        await must(`pulumi stack select --create ${mode}`);
        try {
          await pulumi("up --yes --skip-preview");
          await must(`MESOS_MATRIX_MASTER=${new URL(await masterUrl()).host} ${tasks.join(" ")}`);
          const before = await running();
          await pulumi("up --yes --skip-preview --refresh");
          assert.deepEqual(await running(), before);
        } finally {
          await pulumi("destroy --yes --skip-preview");
        }
      });

      it("resets a warm cluster for the next run", async () => {
        const matrix = { cluster: { agents: [privilegedAgent] }, command: tasks };
        const [first] = await passed(matrix, "--reuse");
        const [second] = await passed(matrix, "--reuse");
        assert.deepEqual([first?.reused, second?.reused, second?.cluster], [false, true, first?.cluster]);
      });

      it("runs a test in an image that it builds", async () => {
        write("tester/Dockerfile", `FROM ${localBase}\nRUN touch /built\n`);
        const ask = String.raw`exec 3<>/dev/tcp/master-1/5050; printf 'GET /version HTTP/1.1\r\nHost: a\r\n\r\n' >&3`;
        const command = [
          "bash",
          "-ec",
          `test -e /built; test -e package.json; ${ask}; head -1 <&3 | grep 200`,
        ];
        await passed({ command, test: { image: { build: "tester" }, framework: false } });
      });

      it("names the step at which a build fails", async () => {
        write("broken/Dockerfile", `FROM ${localBase}\nRUN echo no luck && exit 7\n`);
        const { stdout, stderr } = await run({ command: ["true"], test: { image: { build: "broken" } } });
        assert.match(stdout + stderr, /step 2\/2 failed with exit code 7: RUN echo .*\n +no luck/);
      });

      for (const drill of drills.filter(({ name }) => !rootless || name !== "leader-freezes")) {
        it(`passes the drill ${drill.name}`, async () => {
          const cluster = { ...drillCluster(version, 1), mesos: { image: "apache" } };
          const masters = drill.name.startsWith("leader") ? {} : { axes: { "masters.count": [1] } };
          const [cell] = await passed({ cluster, ...masters, command: [...framework, "1"], test: { drill } });
          assert.ok(cell?.drill?.claims.some(({ outcome }) => outcome === "passed"));
        });
      }

      it("passes the drill scheduler-dies", async () => {
        const { db, scheduler } = exampleContainers();
        // Health checks are refused here, so the scheduler itself waits for its database.
        const wait = `until python3 -c 'import psycopg2; psycopg2.connect("")'; do sleep 1; done`;
        const command = ["sh", "-c", `${wait}; exec python3 -u /app/scheduler.py`];
        const unchecked = { healthcheck: undefined, depends_on: undefined };
        const containers = {
          db: { ...db, ...unchecked, build: "examples/containers/db" },
          scheduler: { ...scheduler, ...unchecked, build: "examples/containers/scheduler", command },
        };
        const drill = { name: "scheduler-dies", when: { call: "ACCEPT" }, waive: ["outcome"] };
        const [cell] = await passed({
          cluster: { containers, masters: { flags: patient } },
          command: ["node", "examples/containers/sweep.js"],
          // This command only talks to the scheduler, which a rootless Podman does not let us observe.
          test: { drill, ...(rootless ? { framework: false } : {}) },
        });
        assert.ok(cell?.drill?.claims.some(({ outcome }) => outcome === "passed"));
      });

      it("runs the services of a Compose file", async () => {
        for (const [name, text] of Object.entries(shopFiles)) write(`shop/${name}`, text);
        write("bin/docker-compose", readFileSync(composeProgram()));
        await machine.handOver();
        const [cell] = await passed({
          // Podman needs catatonit for `init`, and the lab does not have it.
          cluster: { containers: { file: "shop/compose.yaml", profiles: ["seeded"], app: { init: false } } },
          command: ["node", "shop/test.js"],
          test: rootless ? { framework: false } : {},
        });
        assert.deepEqual(
          cell?.warnings.filter((text) => text.includes("restarted")),
          [restartedOnce],
        );
      });

      it("refuses what this Podman cannot do", async () => {
        const refusal = async (
          matrix: Omit<Parameters<typeof verifiedMatrixFile>[0], "command">,
        ): Promise<string> => {
          const { code, stdout, stderr } = await run({ ...matrix, command: ["true"] });
          assert.notEqual(code, 0);
          return stdout + stderr;
        };
        const containers = { db: { image: localBase, healthcheck: { test: "true" } } };
        assert.match(await refusal({ cluster: { containers } }), /never runs a health check/);
        if (!rootless) return;
        const agents = [{ containerizers: "docker,mesos" }];
        assert.match(
          await refusal({ cluster: { agents } }),
          /Docker tasks .* rootless engine without cgroups/,
        );
        const freeze = { cluster: { masters: { count: 3 } }, test: { drill: "leader-freezes" } };
        assert.match(await refusal(freeze), /rootless engine without cgroups/);
      });
    });
  }

  it("refuses Podman's own client as the docker command", async () => {
    write("shim/docker", '#!/bin/sh\nexec podman --remote "$@"\n');
    for (const command of ["doctor", "up"]) {
      const shim = "XDG_RUNTIME_DIR=/run/user/1000 PATH=$PWD/shim:$PATH";
      const { code, stdout, stderr } = await machine.shell(
        `${inProject} ${shim} bin/mesos-matrix ${command}`,
      );
      assert.match(stdout + stderr, /the docker command is Podman's own client/);
      assert.equal(code, 3);
    }
  });
});
