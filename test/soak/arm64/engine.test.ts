import assert from "node:assert/strict";
import * as path from "node:path";
import { apacheImage } from "../../../core/images/sources/apache/apache";
import { docker } from "../../../core/engine/docker";
import { cli, quietOptions, reportOf, root, type Ended, succeeds } from "../../helpers/harness";
import { useScratch } from "../../helpers/scratch";
import { stockArm64 } from "./images";
import { VirtualMachine } from "./virtual-machine";

const hour = 3600;

describe("an arm64 engine in a virtual machine", function () {
  this.timeout(2 * hour * 1000);
  let machine: VirtualMachine;
  const scratch = useScratch("suite");

  const mesosMatrix = (...args: string[]): Promise<Ended> =>
    cli(args, {
      env: {
        DOCKER_HOST: machine.address,
        XDG_STATE_HOME: scratch.path,
        // Many users of Macs set this. It must not affect our native images.
        DOCKER_DEFAULT_PLATFORM: "linux/amd64",
      },
      seconds: hour,
    });
  const objects = async (): Promise<string[]> => {
    const kinds = [
      ["container", "ls", "--all"],
      ["network", "ls"],
      ["volume", "ls"],
    ];
    return Promise.all(
      kinds.map((list) => docker([...list, "--quiet"], { engine: machine.address, timeout: 300 })),
    );
  };

  before(async () => {
    machine = new VirtualMachine();
    const { reference } = await apacheImage("1.11.0", quietOptions);
    await machine.start((engine) => stockArm64(reference, engine));
  });
  after(() => machine.stop());

  it("refuses Apache's releases without emulation, and creates nothing", async () => {
    await machine.setEmulation(false);
    const before = await objects();
    const { code, stderr } = await mesosMatrix("up", "--mesos", "1.11.0", "--name", "refused");
    assert.equal(code, 3, stderr);
    assert.match(
      stderr,
      /image: apache needs x86-64 emulation, which this arm64 engine lacks\n.*--install amd64/,
    );
    assert.doesNotMatch(stderr, /building/);
    assert.deepEqual(await objects(), before);
  });

  it("runs tasks on an emulated Mesos, next to a native ZooKeeper", async () => {
    await machine.setEmulation(true);
    // Mesos runs in an emulator inside an emulator, so it needs far more time than on a real arm64 machine.
    const slow = { zk_session_timeout: "40secs" };
    const matrix = {
      apiVersion: "mesos-matrix/v1",
      kind: "Matrix",
      cluster: {
        timings: "default",
        readyTimeout: "30m",
        masters: {
          flags: {
            ...slow,
            agent_ping_timeout: "2mins",
            registry_store_timeout: "5mins",
            registry_fetch_timeout: "10mins",
          },
        },
        agents: [
          {
            count: 1,
            resources: "cpus:1;mem:512",
            flags: { ...slow, executor_registration_timeout: "20mins" },
          },
        ],
      },
      axes: { mesos: ["1.11.0"] },
      test: {
        command: ["node", path.join(root, "examples/node-framework/main.js"), "1", "--patience=1200"],
        record: false,
        timeout: "25m",
      },
    };
    const out = scratch.at("out");
    const file = scratch.file("matrix.yaml", JSON.stringify(matrix));
    const stdout = await succeeds(mesosMatrix("run", file, "--out", out, "--json"));
    const images = reportOf(stdout).cells[0]?.images ?? [];
    const architectureOf = (role: string): Promise<string> =>
      docker(
        ["inspect", "--format", "{{.Architecture}}", images.find((one) => one.role === role)?.id ?? ""],
        { engine: machine.address, timeout: 300 },
      );
    assert.deepEqual(
      [await architectureOf("zookeeper"), await architectureOf("agents[0]")],
      ["arm64\n", "amd64\n"],
    );
  });
});
