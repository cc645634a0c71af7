import assert from "node:assert/strict";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { askGreeter, greeter } from "../../helpers/containers-example";
import { appRequests, fullStack, greeting } from "../../helpers/full-stack";
import { root, Scratch, succeeds, uniqueName } from "../../helpers/harness";
import { inOrder } from "../../helpers/in-order";
import { changes } from "../../helpers/stack";
import { Workstation } from "../../lab/workstation";
import { deleteInstance } from "./api/instances";
import { pathOf } from "./api/project";
import { exits, externalAddress, probe, Rig, target } from "./rig";
import { addresses } from "./vpc";

/** Queries the master from inside the first machine. */
async function mesosState(rig: Rig): Promise<{ version: string; agents: string[] }> {
  const host = rig.api.project.machines.get(pathOf(rig.instances[0]?.selfLink))?.host;
  const text = (await host?.must("curl", "--silent", "http://10.201.0.11:5050/state")) ?? "";
  const { version, slaves } = JSON.parse(text) as {
    version: string;
    slaves: { pid: string; active: boolean }[];
  };
  return {
    version,
    agents: slaves.flatMap(({ pid, active }) => (active ? (/@(.*):/.exec(pid)?.[1] ?? []) : [])).sort(),
  };
}

describe("pulumi up with target: gcp", function () {
  inOrder(this);
  // This hook comes before the rig's check for leftovers, because --grep may leave out the last test.
  after(() => rig.instances.length > 0 && pulumi(0, "destroy", ...now));
  const rig = new Rig();
  const user = rig.user();
  const stack = uniqueName("it");
  const file = path.join(root, `Pulumi.${stack}.yaml`);
  const configure = (count: number): void =>
    writeFileSync(
      file,
      JSON.stringify({
        config: { "mesos-matrix:cluster": { mesos: "1.11.0", target, agents: [{ count }] } },
      }),
    );
  const pulumi = (code: number, ...args: string[]): Promise<string> =>
    exits(code, user.start(["bin/pulumi", ...args, "--stack", stack, "--non-interactive"]).ended);
  const now = ["--yes", "--skip-preview"];

  before(async () => {
    configure(3);
    await pulumi(0, "stack", "init");
  });
  after(() => rmSync(file, { force: true }));

  it("reports all quota and policy problems together in the preview", async () => {
    rig.api.project.restrictions = { cpuQuota: 4, constraints: ["compute.requireOsLogin"] };
    const { code, stdout } = await user.start(["bin/pulumi", "preview", "--stack", stack]).ended;
    rig.api.project.restrictions = {};
    assert.notEqual(code, 0);
    assert.match(
      stdout,
      /CPUS quota of 4 in europe-west1, and would need 6\.[^]*reset compute\.requireOsLogin/,
    );
    assert.doesNotMatch(stdout, /^\s+at /m);
  });

  it("shows the billable resources in the preview without creating anything", async () => {
    assert.match(
      await pulumi(0, "preview"),
      /Google bills 3 e2-standard-2 machines, each with a 30 GB pd-balanced disk and an external address, until you remove the cluster/,
    );
    assert.deepEqual(rig.api.writes, []);
  });

  it("starts a working Mesos cluster on three machines", async () => {
    await pulumi(0, "up", ...now);
    assert.deepEqual(await mesosState(rig), {
      version: "1.11.0",
      agents: ["10.201.0.11", "10.201.0.12", "10.201.0.13"],
    });
  });

  it("does not reboot the machines if the cluster can run on cgroup v2", async () => {
    assert.equal(rig.api.project.machines.size, 3);
    for (const { host } of rig.api.project.machines.values())
      assert.equal((await host.exec(["test", "-e", "/var/lib/mesos-matrix-rebooted"])).code, 1);
  });

  it("accepts only SSH connections from the address ranges in sshFrom", async () => {
    const [address = ""] = rig.instances.map(externalAddress);
    const { user: own, stranger } = addresses;
    assert.deepEqual(
      await Promise.all([
        probe(address, 22, own),
        probe(address, 22, stranger),
        probe(address, 5050, own),
        probe(address, 80, own),
      ]),
      ["open", "dropped", "dropped", "dropped"],
    );
  });

  it('changes nothing on a second "up", even after a refresh', async () => {
    rig.api.writes.splice(0);
    await pulumi(0, "refresh", ...now);
    const events = await pulumi(0, "up", ...now, "--json");
    assert.deepEqual(Object.keys(changes(events)), ["same"]);
    assert.ok(!events.includes("dummy-token"), "Google's access token is in the log");
    assert.deepEqual(rig.api.writes, []);
  });

  it("adds one machine when an agent is added", async () => {
    configure(4);
    await pulumi(0, "up", ...now);
    assert.deepEqual(rig.api.writes, [
      `compute.instances.insert ${rig.instances[0]?.name.replace(/1$/, "4") ?? ""}`,
    ]);
    assert.equal((await mesosState(rig)).agents.length, 4);
  });

  it("leaves nothing behind after destroy", async () => {
    assert.equal(
      (await rig.inventory()).length,
      13,
      "4 machines, 4 disks, a network, a subnetwork, 2 rules, an account",
    );
    await pulumi(0, "destroy", ...now);
    assert.deepEqual(await rig.inventory(), []);
  });
});

describe("three masters on Google's machines", () => {
  const rig = new Rig();
  const user = rig.user();

  it("keep a quota through a preempted machine and a lower count", async () => {
    const name = uniqueName("it");
    const file = path.join(root, `Pulumi.${name}.yaml`);
    const pulumi = (...args: string[]): Promise<string> =>
      exits(0, user.start(["bin/pulumi", ...args, "--stack", name, "--non-interactive"]).ended);
    const three = { count: 3 };
    const configure = (count: number): void => {
      const cluster = {
        mesos: "1.11.0",
        target: { ...target, count },
        zookeeper: three,
        masters: three,
        agents: [three],
      };
      writeFileSync(file, JSON.stringify({ config: { "mesos-matrix:cluster": cluster } }));
    };
    const quota = async (...post: string[]): Promise<string | undefined> => {
      const machine = rig.api.project.machines.get(
        pathOf(rig.instances.find(({ name }) => name.endsWith("h1"))?.selfLink),
      );
      return machine?.host.must("curl", "-sSfL", ...post, "http://10.201.0.11:5050/quota");
    };
    configure(3);
    try {
      await pulumi("stack", "init");
      await pulumi("up", "--yes", "--skip-preview");
      const guarantee = [{ name: "disk", type: "SCALAR", scalar: { value: 1 } }];
      await quota("-d", JSON.stringify({ role: "kept", guarantee }));
      assert.match(await exits(3, user.cli("forget-host", name, "h2")), /Google still has the machine h2/);
      await deleteInstance(rig.api.project, pathOf(rig.instances[1]?.selfLink));
      assert.match(await exits(4, user.cli("status", name)), new RegExp(`forget-host ${name} h2`));
      await exits(0, user.cli("forget-host", name, "h2"));
      for (const count of [3, 2]) {
        configure(count);
        await pulumi("up", "--yes", "--skip-preview");
        assert.equal(rig.instances.length, count);
        await exits(0, user.cli("status", name));
        assert.match((await quota()) ?? "", /"role":"kept"/);
      }
    } finally {
      await pulumi("destroy", "--yes", "--skip-preview").finally(() => rmSync(file));
    }
    assert.deepEqual(await rig.inventory(), []);
  }).timeout(1_800_000);
});

describe("Pulumi.full.yaml with target: gcp", () => {
  const rig = new Rig();
  const user = rig.user();

  it("serves its Docker app through connect, and leaves nothing after destroy", async () => {
    const name = uniqueName("full");
    const file = path.join(root, `Pulumi.${name}.yaml`);
    const pulumi = (...args: string[]): Promise<string> =>
      exits(0, user.start(["bin/pulumi", ...args, "--stack", name, "--non-interactive"]).ended);
    writeFileSync(file, fullStack(target));
    try {
      await pulumi("stack", "init");
      const printed = await pulumi("up", "--yes");
      assert.ok(printed.includes(`mesos-matrix connect ${name} --open`), printed);
      assert.equal(rig.instances.length, 3);
      for (const request of Object.values(appRequests))
        assert.match(await exits(0, user.cli("connect", name, "--", ...request)), greeting);
    } finally {
      await pulumi("destroy", "--yes", "--skip-preview").finally(() => rmSync(file));
    }
    assert.deepEqual(await rig.inventory(), []);
  }).timeout(1_800_000);
});

describe("a program's cluster on Google Cloud, from a machine that has only the state", function () {
  inOrder(this);
  let backend: Scratch;
  let first: Workstation;
  let second: Workstation;
  const now = ["--yes", "--skip-preview"];
  const settings = (count: number): object => ({ target, agents: [{ count }] });
  // This hook comes before the rig's check for leftovers, because --grep may leave out the last test.
  after(async () => {
    if (rig.instances.length > 0) await second.pulumi(["destroy", ...now]);
    for (const machine of [first, second]) await machine[Symbol.asyncDispose]();
    backend[Symbol.dispose]();
  });
  const rig = new Rig();
  const user = rig.user();

  before(async () => {
    backend = new Scratch();
    const shared = {
      PULUMI_BACKEND_URL: `file://${backend.path}?metadata=skip`,
      PULUMI_CONFIG_PASSPHRASE: "shared",
    };
    const machine = (): Workstation => new Workstation(shared, (argv, options) => user.start(argv, options));
    first = machine();
    second = machine();
    await second.startEngine();
  });

  it("is stored without a path of the first machine, and without a key in clear text", async () => {
    first.program(settings(1));
    await succeeds(first.pulumi(["stack", "init"]));
    await succeeds(first.pulumi(["up", ...now]));
    assert.doesNotMatch(await succeeds(first.pulumi(["stack", "export"])), /PRIVATE KEY/);
    first.assertNotIn(await succeeds(first.export()));
    second.file("Pulumi.dev.yaml", readFileSync(path.join(first.project, "Pulumi.dev.yaml"), "utf8"));
    await first[Symbol.asyncDispose]();
  });

  it("is refreshed and previewed without a change", async () => {
    second.program(settings(1));
    await succeeds(second.pulumi(["refresh", ...now]));
    await succeeds(second.pulumi(["preview", "--expect-no-changes"]));
  });

  it("gets another agent on a new machine, which takes its image from the first", async () => {
    second.program(settings(2));
    const output = await succeeds(second.pulumi(["up", ...now]));
    assert.equal(rig.instances.length, 2);
    assert.match(output, /Container \S+agent-2\S* created/);
    assert.doesNotMatch(output, /Container .*(?:replaced|deleted)/);
  });

  it("leaves nothing behind after destroy", async () => {
    await succeeds(second.pulumi(["destroy", ...now]));
    assert.deepEqual(await rig.inventory(), []);
  });
});

describe("mesos-matrix up with target: gcp", function () {
  inOrder(this);
  after(() => rig.instances.length > 0 && exits(0, user.cli("down", "single")));
  const rig = new Rig();
  const user = rig.user();
  const file = (change: object): string => user.clusterFile("single", { spot: true, ...change });
  const larger = { disk: { size: 40 }, machineType: "e2-standard-4" };

  before(() => exits(0, user.cli("up", file({}))));

  for (const [what, change] of [
    ["disk size", { disk: larger.disk }],
    ["machine type", larger],
  ] as const) {
    it(`replaces the machine when the ${what} changes`, async () => {
      rig.api.writes.splice(0);
      const preview = await exits(11, user.cli("preview", file(change), "--detailed-exitcode", "--verbose"));
      assert.match(preview, /other machines in place of h1/);
      assert.match(preview, /^ {2}± gcp:compute\/instance:Instance h1/m);
      assert.match(preview, /Google bills 1 e2-standard-\d spot machine with a 40 GB/);
      await exits(0, user.cli("up", file(change), "--yes"));
      assert.deepEqual(
        rig.api.writes.map((write) => write.split(" ")[0]),
        ["compute.instances.delete", "compute.instances.insert"],
      );
      assert.equal(rig.api.project.all("disks")[0]?.sizeGb, "40");
      assert.deepEqual((await mesosState(rig)).agents, ["10.201.0.11"]);
    });
  }

  it("recreates a machine that Google has reclaimed", async () => {
    await deleteInstance(rig.api.project, pathOf(rig.instances[0]?.selfLink));
    assert.match(await exits(0, user.cli("up", file(larger))), /Google has deleted h1; creating it again/);
    assert.deepEqual((await mesosState(rig)).agents, ["10.201.0.11"]);
  });

  it("removes the remaining resources after Google has deleted an expired machine", async () => {
    await deleteInstance(rig.api.project, pathOf(rig.instances[0]?.selfLink));
    await exits(0, user.cli("down", "single"));
    assert.deepEqual(await rig.inventory(), []);
  });
});

describe("a matrix with target: gcp", () => {
  const rig = new Rig();
  const user = rig.user();

  it("runs two Mesos versions on one machine and then deletes the machine", async () => {
    const check =
      'curl --silent --fail "http://$MESOS_MATRIX_MASTER/version" | grep -F "\\"$MESOS_MATRIX_MESOS_VERSION\\""';
    const file = user.file("matrix.yaml", {
      ...{ apiVersion: "mesos-matrix/v1", kind: "Matrix", cluster: { target, agents: [{ count: 1 }] } },
      ...{ axes: { mesos: ["1.8.1", "1.11.0"] }, test: { command: ["sh", user.file("check.sh", check)] } },
    });
    const output = await exits(0, user.start(["bin/mesos-matrix", "run", file], { cwd: user.folder }).ended);
    const page = readFileSync(/^report: (.+)$/m.exec(output)?.[1] ?? assert.fail(output), "utf8");
    assert.match(page, /2 of 2 cells ran a real Mesos/);
    assert.match(output, /Google bills 1 e2-standard-2 machine/);
    assert.equal(rig.api.writes.filter((write) => write.startsWith("compute.instances.insert")).length, 1);
    assert.deepEqual(await rig.inventory(), []);
  });

  it("lets the test reach a container of the user's", async () => {
    const file = user.file("containers.yaml", {
      ...{ apiVersion: "mesos-matrix/v1", kind: "Matrix", axes: { mesos: ["1.11.0"] } },
      cluster: { target, agents: [{ count: 1 }], containers: { greeter } },
      test: { command: ["sh", user.file("ask.sh", askGreeter)], timeout: "2m" },
    });
    await exits(0, user.start(["bin/mesos-matrix", "run", file, "--strict"], { cwd: user.folder }).ended);
    assert.deepEqual(await rig.inventory(), []);
  });
});
