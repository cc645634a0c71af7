import assert from "node:assert/strict";
import { agentTraffic } from "../../../automation/exchange/capture/agent-traffic";
import type { Capture } from "../../../automation/exchange/capture/capture";
import { ContactWatch } from "../../../automation/exchange/capture/contact-watch";
import type { Decoder, PacketSink } from "../../../automation/exchange/capture/decoder";
import { preparedCluster } from "../../../plan/prepared-cluster";
import { unresolvedInputs } from "../../../plan/sample-inputs";
import type { ClusterPlan, ContainerPlan } from "../../../plan/types";
import { cluster, clusterFile } from "../config/problems";

function planOf(rest: object): ClusterPlan {
  const containers = { app: { image: "app", ports: [8080] } };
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
function request(from: string, to: string, port: number): Buffer[] {
  const ip = [0x45, ...Buffer.alloc(8), 6, 0, 0, ...`${from}.${to}`.split(".").map(Number)];
  const tcp = (flags: number): number[] => [
    0x9c,
    0x40,
    port >> 8,
    port & 255,
    ...Buffer.alloc(8),
    0x50,
    flags,
    ...Buffer.alloc(6),
  ];
  return [
    Buffer.from([...ip, ...tcp(2)]),
    Buffer.from([...ip, ...tcp(24), ...Buffer.from("GET / HTTP/1.0\r\n\r\n")]),
  ];
}

describe("requests in a cluster with the user's containers", () => {
  const inBridge = "172.18.0.2";

  async function isSeen(plan: ClusterPlan, packets: readonly Buffer[], early = false): Promise<boolean> {
    const mark = () => Promise.resolve({ dropped: 0, accepted: 0 });
    const filters: string[] = [];
    const refilter = (filter: string) => Promise.resolve(filters.push(filter));
    const capture = { started: mark(), catchUp: mark, refilter, close: () => undefined };
    let sink: PacketSink | undefined;
    const watch = new ContactWatch(plan, (_, given) => {
      sink = given;
      return Promise.resolve(capture as unknown as Capture);
    });
    const { host } = first(plan, "user");
    await watch.watch(host, { cluster: "test", engine: undefined, image: "" });
    await watch.begin();
    for (const one of early ? packets : []) sink?.add(one, 0);
    await watch.beginCommand(plan === local ? [] : [{ host, address: inBridge, port: 8080 }]);
    assert.equal(filters.join().includes(`(dst host ${inBridge} and dst port 8080)`), plan !== local);
    for (const one of early ? [] : packets) sink?.add(one, 0);
    return watch.reach.seen;
  }

  it("counts the command's request to a container, but nothing earlier and none from a container", async () => {
    const { address } = first(local, "user");
    const ofTest = request(local.network!.gateway, address, 8080);
    assert.equal(await isSeen(local, ofTest), true);
    assert.equal(await isSeen(local, ofTest, true), false);
    assert.equal(await isSeen(local, request(address, first(local, "master").address, 5050)), false);
  });

  it("tells a tunnel from a container on ssh hosts", async () => {
    const [own, master] = [first(onHosts, "user").address, first(onHosts, "master").address];
    const ends = [
      [own, inBridge],
      [master, master],
      ["172.18.0.1", inBridge],
      [inBridge, own],
      [own, master],
    ] as const;
    const seen = await Promise.all(ends.map(([from, to]) => isSeen(onHosts, request(from, to, 8080))));
    assert.deepEqual(seen, [true, true, false, false, false]);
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
