import assert from "node:assert/strict";
import { inOrder } from "../helpers/in-order";
import { TestStack } from "../helpers/stack";
import { Lab } from "../lab/lab";
import { needsLab } from "../helpers/needs";
import { browse } from "../helpers/cluster-browser";
import { appName, appRequests, fullStack, greeting } from "../helpers/full-stack";
import { cli, succeeds } from "../helpers/harness";
import { eventually } from "../helpers/mesos";

interface Outputs {
  readonly connect: string;
  readonly masters: Record<string, string>;
  readonly agents: Record<string, string>;
  readonly marathons: Record<string, string>;
  readonly mesosDns: string;
  readonly loadBalancer: string;
}

interface State {
  readonly version: string;
  readonly slaves: readonly { version: string }[];
  readonly frameworks: readonly { tasks: readonly { id: string; state: string }[] }[];
}

needsLab.describe("Pulumi.full.yaml on three SSH hosts", function () {
  this.timeout(1_500_000);
  inOrder(this);
  const started = new AsyncDisposableStack();
  let lab: Lab;
  let stack: TestStack;
  let target: object;
  let outputs: Outputs;

  const connected = (command: readonly string[]): Promise<string> =>
    succeeds(cli(["connect", stack.name, "--", ...command]));
  const onHosts = async (script: string): Promise<string[]> => {
    const texts = await Promise.all(lab.hosts.map((host) => host.must("sh", "-ec", script)));
    return texts.flatMap((text) => text.split("\n").filter(Boolean));
  };
  const running = async (): Promise<Record<"versions" | "tasks" | "containers", string[]>> => {
    const text = await connected(["curl", "-sSf", "http://${MESOS_MATRIX_MASTER}/state"]);
    const { version, slaves, frameworks } = JSON.parse(text) as State;
    return {
      versions: [version, ...slaves.map((agent) => agent.version)],
      tasks: frameworks.flatMap(({ tasks }) => tasks.map(({ id, state }) => `${id} ${state}`)).sort(),
      containers: await onHosts("docker ps --quiet --filter name=^/?mesos-"),
    };
  };

  before(async () => {
    lab = started.use(await Lab.start([{}, {}, {}]));
    stack = started.use(new TestStack(1200));
    const hosts = lab.hosts.map(({ address, hostKey }) => ({ address, hostKey }));
    target = { kind: "ssh", identity: lab.identity, hosts };
    stack.configureText(fullStack(target, "1.7.3"));
    await stack.init();
  });
  after(() => started.disposeAsync());

  it("comes up on hosts without images, and prints the command that opens its addresses", async () => {
    const printed = await stack.must("up", "--yes");
    assert.match(printed, new RegExp(`connect *: "mesos-matrix connect ${stack.name} --open"`));
    assert.match(printed, /Marathon.*simulated|simulated Marathon/);
    outputs = JSON.parse(await stack.must("stack", "output", "--json")) as Outputs;
    const status = await succeeds(cli(["status", stack.name]));
    assert.ok(status.includes(outputs.connect), status);
  });

  it("serves the Docker app by its DNS name and through the load balancer", async () => {
    for (const request of Object.values(appRequests)) assert.match(await connected(request), greeting);
  });

  it("leads a browser to every page, while the firewall stays closed", async () => {
    await using browser = await browse(outputs.connect);
    const { masters, agents, marathons, mesosDns, loadBalancer } = outputs;
    const urls = [...Object.values({ ...masters, ...agents, ...marathons }), mesosDns, loadBalancer];
    const startPage = await browser.shows(/simulated Marathon/);
    for (const url of urls) assert.ok(startPage.includes(url), url);
    const servicePort = `http://${new URL(loadBalancer).hostname}:60001/`;
    await Promise.all(
      [...urls, servicePort].map((url) =>
        assert.rejects(fetch(url, { signal: AbortSignal.timeout(3000) }), { name: "TimeoutError" }),
      ),
    );

    await browser.click(/^master-/, "standby");
    await browser.shows(/not the leader; the data shown comes from the leader/);
    await browser.click(/^files$/, "TASK_RUNNING");
    await browser.click(/^stdout$/);
    await browser.shows(greeting);

    for (const [row, content] of [
      ["leader", /elected [^.]+\.\n[^]*Running tasks \(2\)/],
      ["marathon-1", /Its API is at \/v2/],
      ["health and routes", /up to date[^]*last error\s+none/],
      [appName, greeting],
      ["mesos-dns", /"Domain": *"mesos"/],
      ["agent-1", /"containerizers":"docker,mesos"/],
    ] as const) {
      await browser.go();
      await browser.click(/./, row);
      await browser.shows(content);
    }
    // The app's service port has no tunnel of its own.
    await browser.go(servicePort);
    await browser.shows(greeting);
  });

  it("previews and applies a new Mesos version, and keeps its tasks alive", async () => {
    const before = await running();
    assert.equal(before.containers.length, 2);
    stack.configureText(fullStack(target, "1.8.1"));
    assert.match(await stack.must("preview", "--diff"), /"1\.7\.3" => "1\.8\.1"/);
    assert.deepEqual(await running(), before);
    await stack.must("up", "--yes", "--skip-preview");
    assert.deepEqual(await running(), { ...before, versions: Array(4).fill("1.8.1") });
    assert.match(await connected(appRequests.balanced), greeting);
  });

  it("gives a name to a task that starts after the upgrade, which the older tasks resolve", async () => {
    const app = JSON.stringify({ id: "/late", cmd: "sleep 600", cpus: 0.1, mem: 32 });
    const post = `curl -sSf --retry 9 -H 'Content-Type: application/json' -d '${app}' "$MESOS_MATRIX_MARATHON/v2/apps"`;
    await connected(["sh", "-c", post]);
    const lookUp =
      "for task in $(docker ps -q -f name=^/?mesos-); do docker exec $task getent hosts late.marathon.mesos || true; done";
    await eventually("the new task's name in both older tasks", 120, async () =>
      (await onHosts(lookUp)).length === 2 ? true : undefined,
    );
  });

  it("leaves nothing on the hosts after destroy", async () => {
    await stack.must("destroy", "--yes", "--skip-preview");
    const left = await onHosts(
      "docker ps -aq; docker volume ls -q; docker network ls -q --filter type=custom; find /etc -path '/etc/mesos-matrix/*'",
    );
    assert.doesNotMatch((await onHosts("iptables-save")).join("\n"), /mesos-/);
    assert.deepEqual(left, []);
  });
});
