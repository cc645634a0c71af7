import assert from "node:assert/strict";
import { agentTraffic } from "../../../automation/observation/recorder/capture/agent-traffic";
import type { Capture } from "../../../automation/observation/recorder/capture/capture";
import { ContactWatch } from "../../../automation/observation/recorder/capture/contact-watch";
import type { ExecOptions } from "../../../automation/observation/recorder/capture/container-execs";
import type { Decoder, PacketSink } from "../../../automation/observation/recorder/capture/decoder";
import { preparedCluster } from "../../helpers/prepared-cluster";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import type { ClusterPlan, ContainerPlan } from "../../../core/model/plan";
import { userAddressesIn } from "../../../core/placement/addresses-and-ports";
import { cluster, clusterFile } from "../config/problems";

function planOf(rest: object): ClusterPlan {
  const containers = {
    app: { image: "app", ports: [8080] },
    db: { image: "db", ports: [5432] },
    proxy: { image: "proxy", ports: [80] },
  };
  const spec = cluster(
    clusterFile(JSON.stringify({ mesos: { version: "1.11.0", image: "apache" }, containers, ...rest })),
  );
  return preparedCluster(spec, unresolvedInputs(spec), undefined).plan;
}

const local = planOf({});
const hosts = [
  { address: "192.0.2.7", roles: ["zookeeper", "master"] },
  { address: "192.0.2.8", roles: ["agent"] },
];
const onHosts = planOf({ target: { kind: "ssh", hosts } });
const first = ({ containers }: ClusterPlan, wanted: string): ContainerPlan =>
  containers.find(({ role }) => role === wanted)!;

/** The start of a connection, and its first data. */
function request(
  from: string,
  to: string,
  port: number,
  data = "GET / HTTP/1.0\r\n\r\n",
  fromPort = 40000,
): Buffer[] {
  const ip = [0x45, ...Buffer.alloc(8), 6, 0, 0, ...`${from}.${to}`.split(".").map(Number)];
  const tcp = (flags: number): number[] => [
    fromPort >> 8,
    fromPort & 255,
    port >> 8,
    port & 255,
    ...Buffer.alloc(8),
    0x50,
    flags,
    ...Buffer.alloc(6),
  ];
  return [Buffer.from([...ip, ...tcp(2)]), Buffer.from([...ip, ...tcp(24), ...Buffer.from(data)])];
}

/** Something that happens in a cluster: packets, or a command that starts in a container. */
type Happening = readonly Buffer[] | { readonly execIn: string };

/** The engine reports the addresses on an ssh host. */
const inBridge = { app: "172.18.0.2", db: "172.18.0.3", proxy: "172.18.0.4" };

/** Replays what happens during the test's command and before it, with stand-ins for the capture and the engine. */
async function replay(plan: ClusterPlan, during: readonly Happening[], early: readonly Happening[] = []) {
  const mark = () => Promise.resolve({ dropped: 0, accepted: 0 });
  const filters: string[] = [];
  const refilter = (filter: string) => Promise.resolve(filters.push(filter));
  const capture = { started: mark(), catchUp: mark, refilter, close: () => undefined };
  let sink: PacketSink | undefined;
  let execs: ExecOptions | undefined;
  const addresses = new Map(Object.entries(plan === local ? userAddressesIn(plan) : inBridge));
  const watch = new ContactWatch(
    plan,
    (_, given) => {
      sink = given;
      return Promise.resolve(capture as unknown as Capture);
    },
    (_, given) => {
      execs = given;
      return Promise.resolve({ addresses, catchUp: () => Promise.resolve(), ended: Promise.resolve() });
    },
  );
  const play = (one: Happening): void =>
    "execIn" in one ? execs?.onExec(one.execIn) : one.forEach((packet) => sink?.add(packet, 0));
  await watch.watch(first(plan, "user").host, { cluster: "test", engine: undefined, image: "" });
  await watch.begin();
  early.forEach(play);
  await watch.beginCommand();
  during.forEach(play);
  return { ...watch.reach, filter: filters[0] ?? "" };
}

describe("requests in a cluster with the user's containers", () => {
  const { app = "", db = "", proxy = "" } = userAddressesIn(local);
  const [master = "", agent = "", zooKeeper = ""] = ["master", "agent", "zookeeper"].map(
    (role) => first(local, role).address,
  );
  const test = local.network!.gateway;
  const subscribes = request(app, master, 5050);
  const toApp = request(test, app, 8080);
  const toDb = request(test, db, 5432);
  const lookup = "\0\0\0\x1b/mesos/json.info_0000000003";

  const scenes: readonly (readonly [string, boolean, during: Happening[], early?: Happening[]])[] = [
    ["a request to a scheduler", true, [toApp], [subscribes]],
    ["a request to a scheduler that subscribes later", true, [toApp, subscribes]],
    ["a request to a scheduler that connected before the capture", true, [toApp, subscribes.slice(1)]],
    ["a request to an idle scheduler", true, [toApp, request(master, app, 40000, "{}", 5050).slice(1)]],
    ["a request through a proxy", true, [request(test, proxy, 80), request(proxy, app, 8080)], [subscribes]],
    ["a command in a container that asks the master", true, [{ execIn: app }, subscribes]],
    ["a command that asks a scheduler", true, [{ execIn: db }, request(db, app, 8080)], [subscribes]],
    [
      "a look-up of the leader",
      true,
      [request(test, zooKeeper, 2181, "hello"), request(test, zooKeeper, 2181, lookup).slice(1)],
    ],
    ["a request from before the command", false, [], [subscribes, toApp]],
    ["a container's own request", false, [subscribes]],
    ["a database", false, [toDb]],
    ["a database that the scheduler uses", false, [toDb, request(app, db, 5432), subscribes]],
    [
      "a database that answers a task",
      false,
      [toDb, request(agent, db, 5432), request(db, agent, 40000).slice(1)],
    ],
    ["a database that uses ZooKeeper", false, [toDb, request(db, zooKeeper, 2181, lookup)]],
    [
      "a database that only waited for the master's port",
      false,
      [toDb],
      [request(db, master, 5050).slice(0, 1)],
    ],
    ["a command in the database", false, [{ execIn: db }], [subscribes]],
    ["ZooKeeper as a database", false, [request(test, zooKeeper, 2181, "/my-framework/state")]],
  ];
  for (const [title, expected, during, early] of scenes)
    it(`${expected ? "counts" : "does not count"} ${title}`, async () => {
      assert.equal((await replay(local, during, early)).seen, expected);
    });

  it("says which containers the test reached, and which contacted Mesos", async () => {
    const { containers } = await replay(local, [toDb], [subscribes]);
    assert.deepEqual(containers, { reached: ["db"], clients: ["app"] });
  });

  it("tells a tunnel from a container on ssh hosts", async () => {
    const own = first(onHosts, "user").address;
    const master = first(onHosts, "master").address;
    const early = [request(inBridge.app, master, 5050)];
    const requests = [
      request(own, inBridge.app, 8080),
      request(master, master, 5050),
      request(own, inBridge.db, 5432),
      request("172.18.0.1", inBridge.app, 8080),
      request(inBridge.db, own, 8080),
      request(own, master, 5050),
    ];
    const results = await Promise.all(requests.map((one) => replay(onHosts, [one], early)));
    assert.deepEqual(
      results.map(({ seen }) => seen),
      [true, true, false, false, false, false],
    );
    for (const target of [`(dst host ${inBridge.app})`, `(dst host ${master} and dst port 5050)`])
      assert.ok(results[0]?.filter.includes(target), target);
  });

  it("records what a container sends to an agent", () => {
    const recorded: Buffer[] = [];
    const decoder = { packetsOf: () => ({ add: (packet: Buffer) => recorded.push(packet) }) };
    const traffic = agentTraffic(local, "local", decoder as unknown as Decoder);
    const [own, master] = ["user", "master"].map((role) =>
      request(first(local, role).address, first(local, "agent").address, 5051),
    );
    for (const packet of [...own!, ...master!]) traffic?.add(packet, 0);
    assert.deepEqual(recorded, own);
  });

  it("has their forwarded ports among those that a host's firewall closes", () => {
    const { host, publish } = first(onHosts, "user");
    const closed = onHosts.setups.find((one) => one.host === host)?.firewall?.ports ?? [];
    assert.deepEqual(
      publish.map(({ at = 0 }) => closed.some(([from, to]) => from <= at && at <= to)),
      [true, true],
    );
  });
});
