import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { debian } from "../helpers/containers-example";
import { cli, succeeds, uniqueName } from "../helpers/harness";
import { inOrder } from "../helpers/in-order";
import { matrixFile } from "../helpers/matrix-file";
import { eventually } from "../helpers/mesos";
import { needsLab } from "../helpers/needs";
import { useScratch } from "../helpers/scratch";
import { now, targetIn, writeProgram } from "../helpers/team";
import type { LabHost } from "../lab/host";
import { clusterImages } from "../lab/images";
import { Lab } from "../lab/lab";
import { runOn, startMachines } from "../lab/machines";
import { closedPorts, openPorts } from "../lab/ports";
import { run } from "../lab/run";
import { Workstation } from "../lab/workstation";
import type { RunReport } from "../../automation/report/run-report";

/** Variables that a shell may still have from another engine. */
const dockerVariables = {
  DOCKER_CONTEXT: "default",
  DOCKER_CERT_PATH: "/nonexistent",
  DOCKER_TLS_VERIFY: "1",
};

/** Prints the exit code with which curl asks for each argument. It is 97 if the proxy refuses. */
const throughProxy = `for to; do
  curl -s -m 10 -o /dev/null --noproxy "" --proxy "$MESOS_MATRIX_PROXY" "http://$to/health"; echo "$to $?"
done`;

/** Returns the address of a container on the first host, to which the second host gets a route. */
async function routeTo(lab: Lab, container: string): Promise<string> {
  const format = "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}";
  const address = (await lab.host(1).must("docker", "inspect", "-f", format, container)).trim();
  run(
    "ip",
    "-n",
    lab.network.hostNamespace(2),
    "route",
    "replace",
    `${address}/32`,
    "via",
    lab.host(1).address,
  );
  return address;
}

/** Waits until a port on the first host is served, and returns whether the second host reaches it. */
async function neighbourReaches(lab: Lab, address: string, port: number): Promise<boolean> {
  assert.deepEqual(await closedPorts(lab.network.hostNamespace(1), address, [port]), []);
  return (await openPorts(lab.network.hostNamespace(2), address, [port])).length > 0;
}

async function reboot(host: LabHost, container: string): Promise<void> {
  await host.reboot();
  await eventually(`${container} runs again`, 120, async () => {
    const { stdout } = await host.exec(["docker", "ps", "--format", "{{.Names}}"]);
    return stdout.split("\n").includes(container) || undefined;
  });
}

const traces = async (host: LabHost): Promise<string> =>
  host.must("sh", "-c", "docker ps -aq; iptables-save -t mangle | grep '^-A'; true");

needsLab.describe("a cell on a machine whose Docker is older than 28", function () {
  this.timeout(600_000);
  inOrder(this);
  const project = useScratch("suite");
  let lab: Lab;
  let cluster: string;
  const env = dockerVariables;
  before(async () => void (lab = await startMachines(2)));
  after(() => lab[Symbol.asyncDispose]());

  it("gets a proxy that leads to its cluster, and nowhere else", async () => {
    const others = ["127.0.0.1:22", "localhost:22", ...lab.hosts.map(({ address }) => `${address}:22`)];
    const command = [
      "sh",
      "-c",
      `{ ${throughProxy}; } >"$MESOS_MATRIX_OUT/codes"`,
      "sh",
      "master-1:5050",
      ...others,
    ];
    const file = project.file("matrix.yaml", matrixFile({ command, test: { record: false } }));
    const args = ["run", file, "--json", "--keep=always", "--on", JSON.stringify(runOn(lab, [lab.host(1)]))];
    const { out, cells } = JSON.parse(
      await succeeds(cli(args, { cwd: project.path, env, seconds: 500 })),
    ) as RunReport;
    cluster = cells[0]!.name;
    assert.deepEqual(readFileSync(`${out}/${cluster}/codes`, "utf8").trim().split("\n"), [
      "master-1:5050 0",
      ...others.map((one) => `${one} 97`),
    ]);
  });

  it("is out of a neighbour's reach, also after a reboot, and still reaches that neighbour", async () => {
    const master = `${cluster}-master-1`;
    const address = await routeTo(lab, master);
    assert.equal(await neighbourReaches(lab, address, 5050), false);
    await lab
      .host(1)
      .must("docker", "exec", master, "bash", "-c", `exec 3<>/dev/tcp/${lab.host(2).address}/22`);
    await reboot(lab.host(1), master);
    assert.equal(await neighbourReaches(lab, address, 5050), false);
  });

  it("leaves neither a rule nor a container", async () => {
    await succeeds(cli(["down", cluster], { env }));
    assert.equal(await traces(lab.host(1)), "");
  });
});

needsLab.describe("a program's cluster on an ssh host without systemd @long", function () {
  this.timeout(900_000);
  inOrder(this);
  const name = uniqueName("closed");
  const serve = [
    "perl",
    "-MIO::Socket::INET",
    "-e",
    "@s = IO::Socket::INET->new(LocalPort => 80, Listen => 99); sleep",
  ];
  let lab: Lab;
  let user: Workstation;
  before(async () => {
    lab = await Lab.start([{ images: await clusterImages() }, { docker: false }]);
    user = new Workstation(dockerVariables);
    const db = {
      image: debian,
      command: serve,
      ports: [80],
      restart: "always",
    };
    writeProgram(user, {
      name,
      target: targetIn(lab, [lab.host(1)]),
      containers: { db },
      agents: [{ containerizers: "docker,mesos" }],
    });
    await succeeds(user.pulumi(["stack", "init"]));
    await succeeds(user.pulumi(["up", ...now]));
  });
  after(async () => {
    for (const one of [user, lab]) await one[Symbol.asyncDispose]();
  });

  it("has only the path of its identity in the state", async () => {
    const state = await succeeds(user.export());
    assert.ok(state.includes(lab.identity));
    assert.ok(!state.includes(readFileSync(lab.identity, "utf8").split("\n")[3]!));
  });

  it("has a proxy that leads to the cluster's ports, and not to the host's others", async () => {
    const { address } = lab.host(1);
    const others = [`${address}:22`, "127.0.0.1:22", `${lab.host(2).address}:22`];
    const codes = await succeeds(
      user.cli(["connect", name, "--", "sh", "-c", throughProxy, "sh", `${address}:5051`, ...others]),
    );
    assert.deepEqual(codes.trim().split("\n"), [`${address}:5051 0`, ...others.map((one) => `${one} 97`)]);
  });

  it("keeps a neighbour from its master, the user's container and the default bridge, also after a reboot", async () => {
    const image = await lab.host(1).must("docker", "inspect", "--format={{.Image}}", `${name}-db`);
    await lab
      .host(1)
      .must("docker", "run", "--detach", "--name=task", "--restart=always", image.trim(), ...serve);
    const reached = async (): Promise<boolean[]> => [
      await neighbourReaches(lab, lab.host(1).address, 5050),
      await neighbourReaches(lab, await routeTo(lab, `${name}-db`), 80),
      await neighbourReaches(lab, await routeTo(lab, "task"), 80),
    ];
    assert.deepEqual(await reached(), [false, false, false]);
    await reboot(lab.host(1), `${name}-db`);
    assert.deepEqual(await reached(), [false, false, false]);
    await lab.host(1).must("docker", "rm", "--force", "task");
  });

  it("is destroyed on that host, whatever Docker's variables say, and leaves nothing", async () => {
    user.disconnect();
    await succeeds(user.pulumi(["destroy", ...now]));
    assert.equal(await traces(lab.host(1)), "");
  });
});
