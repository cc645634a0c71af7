import assert from "node:assert/strict";
import { once } from "node:events";
import { connect } from "node:net";
import { setTimeout as pause } from "node:timers/promises";
import { connectionsOf } from "../../../automation/drills/connections";
import { setSocketsBlocked, runHelperContainer } from "../../../automation/drills/network-tools";
import { drillToolsImage } from "../../../core/images/sources/helper-images";
import { docker } from "../../../core/engine/docker";
import { withHosts } from "../../../core/connection/host-links";
import type { ReadinessNode } from "../../../core/model/plan";
import { quietOptions, uniqueName } from "../../helpers/harness";
import { until } from "../../helpers/until";

const echoServer = `use IO::Socket::INET; $| = 1;
  my $server = IO::Socket::INET->new(LocalPort => 5050, Listen => 1); print "listening\\n";
  my $client = $server->accept; print $client $_ while <$client>;`;

describe("the connection-cut fault on a host network", () => {
  it("blocks a connection temporarily without closing it or losing data", async () => {
    const { id } = await drillToolsImage(quietOptions);
    const container = uniqueName("drills-echo");
    const node = { container, host: "local", role: "master", port: 5050 } as ReadinessNode;
    await docker(["run", "-d", "--name", container, "-p", "127.0.0.1::5050", id, "perl", "-e", echoServer]);
    try {
      await until("the server listens", async () => (await docker(["logs", container])) !== "" || undefined);
      const socket = connect(Number((await docker(["port", container])).split(":").at(-1)), "127.0.0.1");
      let received = "";
      socket.on("data", (chunk: Buffer) => (received += chunk.toString())).write("before\n");
      await once(socket, "data");
      await withHosts([{ kind: "local", key: "local" }], async (links) => {
        const site = { cluster: container, links, tools: { local: id } };
        const listing = await runHelperContainer(
          node,
          ["--network", `container:${container}`, id, "ss", "-Htan4"],
          site,
        );
        await setSocketsBlocked(node, connectionsOf(node, listing), "on", site);
        socket.write("during\n");
        // Wait a fixed time to confirm that no response arrives. A working connection would respond within
        // milliseconds.
        await pause(2000);
        assert.deepEqual([received, socket.readyState], ["before\n", "open"]);
        await setSocketsBlocked(node, connectionsOf(node, listing), "off", site);
      });
      await until("the echo arrives", () => received === "before\nduring\n" || undefined);
      socket.destroy();
    } finally {
      await docker(["rm", "--force", container]);
    }
  });
});
