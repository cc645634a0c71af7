import assert from "node:assert/strict";
import type { Capture } from "../../../automation/observation/recorder/capture/capture";
import { ContactWatch } from "../../../automation/observation/recorder/capture/contact-watch";
import type { PacketSink } from "../../../automation/observation/recorder/capture/decoder";
import { TestRequests } from "../../../automation/observation/recorder/capture/test-requests";
import { planCluster } from "../../../core/plan/cluster";
import { Addresses } from "../../../core/model/subnet";
import type { ClusterPlan } from "../../../core/model/plan";
import { clusterSpec, planInputs } from "../fixtures";

const local = planCluster(clusterSpec(), planInputs());
/** The same nodes, as if they shared their addresses with their hosts. */
const onHosts: ClusterPlan = { ...local, network: undefined };
const addressOf = (role: string): string => local.containers.find((one) => one.role === role)!.address;
const master = addressOf("master");
const agent = addressOf("agent");
const outside = local.network!.gateway;

function packet(protocol: number, from: string, segment: Buffer): Buffer {
  const addresses = [from, master].flatMap((address) => address.split(".").map(Number));
  return Buffer.from([0x45, ...Buffer.alloc(8), protocol, 0, 0, ...addresses, ...segment]);
}

function tcp(from: string, flags: number, data = ""): Buffer {
  const header = [0x9c, 0x40, 0x13, 0xba, ...Buffer.alloc(8), 0x50, flags, ...Buffer.alloc(6)];
  return packet(6, from, Buffer.from([...header, ...Buffer.from(data, "latin1")]));
}

const connection = (from: string, ...data: string[]): Buffer[] => [
  tcp(from, 2),
  ...data.map((text) => tcp(from, 24, text)),
];
const http = (header: string): string => `POST /api/v1 HTTP/1.1\r\n${header}\r\n\r\n`;
/** Builds the start of a TLS ClientHello with one cipher suite. */
const hello = (suite: string, serverName = ""): string =>
  `\x16\x03\x01\x00\x00\x01${"\x13".repeat(37)}\x00\x00\x02${suite}\x01\x00${serverName}`;
const tls13 = "\x13\x01";
const tls12 = "\xc0\x13";
const dns = (from: string, flags: number): Buffer[] => [
  packet(17, from, Buffer.from([...Buffer.alloc(8), 0x12, 0x34, flags, 0, 0, 1, ...Buffer.alloc(6), 0])),
];

describe("TestRequests", () => {
  const counts = (plan: ClusterPlan, packets: readonly Buffer[]): boolean => {
    const requests = new TestRequests(plan);
    return packets.some((one) => requests.add(one));
  };
  const scenes: readonly (readonly [string, Buffer[], locally: boolean, onHosts: boolean])[] = [
    ["a request from outside", connection(outside, http("User-Agent: curl")), true, true],
    ["a protocol that is not HTTP", connection(outside, "srvr"), true, true],
    ["a connection without data", connection(outside), false, false],
    [
      "the body of our own request",
      connection(outside, http("User-Agent: mesos-matrix"), "{}"),
      false,
      false,
    ],
    ["a connection that was open before", [tcp(outside, 24, "{}")], false, false],
    [
      "a request from a node's address, as from a tunnel",
      connection(agent, http("User-Agent: curl")),
      false,
      true,
    ],
    ["an agent's message", connection(agent, http(`Libprocess-From: slave(1)@${agent}:5051`)), false, false],
    ["a scheduler driver's message", connection(outside, http("Libprocess-From: scheduler@h:1")), true, true],
    ["a TLS connection from outside", connection(outside, hello(tls12)), true, true],
    ["our own TLS connection", connection(outside, hello(tls13, "mesos-matrix.invalid")), false, false],
    ["a TLS connection through a tunnel", connection(agent, hello(tls13)), false, true],
    ["an agent's TLS connection", connection(agent, hello(tls12)), false, false],
    ["a resolver's query", dns(outside, 1), true, true],
    ["a query of another mesos-matrix process", dns(outside, 0), false, false],
    ["a query of a task", dns(agent, 1), false, false],
  ];
  it("does not count a BRIDGE task's request, or a query to the resolver, which may be for any name", () => {
    const task = new Addresses(local.network!.subnet).agent(15, 254);
    assert.equal(counts(local, connection(task, http("User-Agent: curl"))), false);
    const containers = local.containers.map((one) =>
      one.role === "master" ? { ...one, role: "resolver" as const } : one,
    );
    assert.equal(counts({ ...local, containers }, dns(outside, 1)), false);
  });
  for (const [title, packets, ...expected] of scenes) {
    const where = expected[0] ? "counts" : expected[1] ? "counts only on ssh hosts" : "does not count";
    it(`${where}: ${title}`, () => {
      assert.deepEqual([counts(local, packets), counts(onHosts, packets)], expected);
    });
  }
});

describe("ContactWatch, with a stand-in for the capture", () => {
  const own = connection(outside, http("User-Agent: mesos-matrix"));

  async function reachAfter(
    packets: readonly Buffer[],
    meanwhile: (capture: { dropped: number; isOver: boolean }, watch: ContactWatch) => void = () => undefined,
  ): Promise<string> {
    const state = { dropped: 0, isOver: false };
    const mark = () => Promise.resolve(state.isOver ? undefined : { dropped: state.dropped, accepted: 0 });
    const capture = {
      started: mark(),
      catchUp: mark,
      ended: Promise.resolve("killed"),
      close: () => undefined,
    };
    let sink: PacketSink | undefined;
    const watch = new ContactWatch(local, (_, given) => {
      sink = given;
      return Promise.resolve(capture as unknown as Capture);
    });
    await watch.watch("local", { cluster: "test", engine: undefined, image: "" });
    await watch.begin();
    meanwhile(state, watch);
    for (const one of packets) sink?.add(one, 0);
    await watch.catchUp();
    return watch.reach.gap ?? (watch.reach.seen ? "seen" : "none");
  }

  it("reports that there was no request only if it saw our own", async () => {
    assert.equal(await reachAfter(own), "none");
    assert.equal(await reachAfter([]), "the capture cannot see the cluster's network");
  });

  it("does not report that there was none if it may have missed one", async () => {
    assert.match(await reachAfter(own, (capture) => (capture.dropped = 1)), /lost packets$/);
    assert.match(await reachAfter(own, (capture) => (capture.isOver = true)), /stopped \(killed\)$/);
    assert.equal(await reachAfter(own, (_, watch) => watch.miss("it was late")), "it was late");
  });

  it("needs no complete capture once it has seen a request", async () => {
    assert.equal(
      await reachAfter(connection(outside, "srvr"), (_, watch) => watch.miss("it was late")),
      "seen",
    );
  });
});
