import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { buffer } from "node:stream/consumers";
import { chooseSubnet } from "../../core/checks/subnet";
import { relayImage } from "../../core/images/sources/helper-images";
import { removeLeftovers } from "../../core/inventory/engine-labels";
import { docker } from "../../core/engine/docker";
import { Relay, type ClusterNetwork } from "../../core/connection/relay/relay";
import { RelayTunnels } from "../../core/connection/relay/tunnels";
import { Addresses } from "../../core/model/subnet";
import { labelled, quietOptions, uniqueName } from "../helpers/harness";
import { finish } from "../lab/run";
import { until } from "../helpers/until";

const servers = `
  const net = require("net");
  net.createServer({ allowHalfOpen: true }, (s) => s.on("error", () => {}).pipe(s)).listen(7);
  net.createServer((s) => s.once("data", () => s.resetAndDestroy()).write("partial")).listen(8);
  require("http").createServer((q, r) => r.end(q.socket.remoteAddress)).listen(80);
  const udp = require("dgram").createSocket("udp4");
  udp.on("message", (m, from) => udp.send(m.reverse(), from.port, from.address)).bind(53, () => console.log("up"));`;

const dial = (address: string): Socket =>
  connect({ host: "127.0.0.1", port: Number(address.split(":")[1]), allowHalfOpen: true });

describe("the cluster network relay", function () {
  this.timeout(120_000);
  const cluster = uniqueName("relay");
  const label = `mesos-matrix.cluster=${cluster}`;
  let network: ClusterNetwork;
  let image: string;
  let server: string;
  let tunnels: RelayTunnels;

  before(async () => {
    image = (await relayImage(quietOptions)).id;
    const addresses = new Addresses(await chooseSubnet({ name: cluster, target: { kind: "local" } }));
    network = { cluster, name: `${cluster}-net`, gateway: addresses.gateway() };
    server = addresses.master(1);
    await docker(["network", "create", "--label", label, "--subnet", addresses.subnet, network.name]);
    const place = ["--network", network.name, "--ip", server, "--network-alias", "server"];
    await docker([
      "run",
      "--detach",
      "--name",
      cluster,
      "--label",
      label,
      ...place,
      image,
      "node",
      "-e",
      servers,
    ]);
    await until(
      "the servers listen",
      async () => (await docker(["logs", cluster])).includes("up") || undefined,
    );
    tunnels = new RelayTunnels(await Relay.open(network, image));
  });

  after(async () => {
    await tunnels.close();
    assert.deepEqual(await labelled(label), [cluster, network.name]);
    await removeLeftovers(cluster);
  });

  it("keeps handling large transfers while another client is stalled", async () => {
    const echo = await tunnels.publish(server, 7);
    const stalled = dial(echo).pause();
    stalled.write(Buffer.alloc(20e6));
    const sent = [1, 2, 3].map(() => randomBytes(3e6));
    const received = await Promise.all(sent.map((bytes) => buffer(dial(echo).end(bytes))));
    assert.deepEqual(
      received.map((bytes, i) => bytes.equals(sent[i]!)),
      [true, true, true],
    );
    stalled.destroy();
  });

  it("resets the client connection if the server refuses or resets its connection", async () => {
    await assert.rejects(buffer(dial(await tunnels.publish(server, 9))), /ECONNRESET/);
    const client = dial(await tunnels.publish(server, 8));
    assert.equal(String((await once(client, "data"))[0]), "partial");
    client.write("reset now");
    await assert.rejects(buffer(client), /ECONNRESET/);
  });

  it("offers a SOCKS proxy for the cluster's addresses and names", async () => {
    const proxy = await tunnels.proxy((host) => (host === "forbidden" ? undefined : host));
    const curl = (url: string) =>
      finish(["curl", "-sS", "--noproxy", "", "--proxy", `socks5h://${proxy}`, url]);
    for (const host of [server, "server"])
      assert.match((await curl(`http://${host}/`)).stdout, /\.[12]\d\d$/);
    assert.equal((await curl(`http://${server}:9/`)).code, 97);
    assert.match((await curl("http://forbidden/")).stderr, /SOCKS5 connection to forbidden\. \(2\)/);
    await assert.rejects(buffer(dial(proxy).end("GET / HTTP/1.0\r\n\r\n")), /ECONNRESET/);
  });

  it("keeps no log of the traffic, which may hold credentials", async () => {
    const [relay = ""] = (await labelled(label)).filter((name) => name.startsWith(`${cluster}-relay-`));
    await assert.rejects(docker(["logs", relay]), /does not support reading/);
  });

  it("relays UDP datagrams and their responses", async () => {
    for (let i = 0; i < 200; i++)
      assert.equal(
        String(await tunnels.relay.exchange(server, 53, Buffer.from(`ab${i % 10}`))),
        `${i % 10}ba`,
      );
    await assert.rejects(tunnels.relay.exchange(server, 54, Buffer.from("abc")), /no answer over UDP/);
  });

  it("stops when its owner process is killed, even with an open connection", async () => {
    const before = await labelled(label);
    const script = `require(${JSON.stringify(require.resolve("../../core/connection/relay/relay"))})
      .Relay.open(${JSON.stringify(network)}, "${image}")
      .then((relay) => relay.connect("${server}", 7)).then(() => console.log("open"))`;
    const owner = spawn(process.execPath, ["-e", script], { stdio: ["ignore", "pipe", "inherit"] });
    await once(owner.stdout, "data");
    assert.equal((await labelled(label)).length, before.length + 1);
    owner.kill("SIGKILL");
    await until(
      "the relay's container is removed",
      async () => (await labelled(label)).length === before.length || undefined,
    );
  });

  it("resets client connections if the relay's container is killed", async () => {
    const before = await labelled(label);
    const other = new RelayTunnels(await Relay.open(network, image));
    try {
      const client = dial(await other.publish(server, 8));
      await once(client, "data");
      const outcome = assert.rejects(buffer(client), /ECONNRESET/);
      await docker(["kill", ...(await labelled(label)).filter((name) => !before.includes(name))]);
      await Promise.all([outcome, other.relay.ended]);
    } finally {
      await other.close();
    }
  });

  it("waits only as long as its caller allows, and leaves no container", async () => {
    const before = await labelled(label);
    await assert.rejects(Relay.open(network, image, 0.001), /did not start: timed out after 0\.001 s/);
    const interrupted = AbortSignal.abort(new Error("interrupted"));
    await assert.rejects(Relay.open(network, image, Infinity, interrupted), { message: "interrupted" });
    assert.deepEqual(await labelled(label), before);
  });

  it("reports why it failed to start", async () => {
    await assert.rejects(Relay.open({ ...network, name: `${cluster}-gone` }, image), {
      name: "PreconditionError",
      message: /^the relay into relay-\w+ did not start: .*-gone/,
    });
  });
});
