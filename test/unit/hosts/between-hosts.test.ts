import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { connect, createServer, type AddressInfo } from "node:net";
import { checkPortsBetweenHosts } from "../../../core/hosts/between-hosts";
import type { SshLink } from "../../../core/ssh/link";
import { needsProgram } from "../../helpers/needs";
import { finish } from "../../lab/run";

describe("the host-to-host connectivity check", () => {
  needsProgram("timeout").it("reports both hosts and the port if a connection is blocked", async () => {
    // Use a suspended server to simulate a firewall. Once two connections have filled the server's backlog, the
    // kernel silently drops new connections.
    const program =
      "require('net').createServer().listen({ port: 0, host: '127.0.0.1', backlog: 1 }, function () { console.log(this.address().port) })";
    const child = spawn(process.execPath, ["-e", program]);
    const [portText] = (await once(child.stdout, "data")) as [Buffer];
    const dropping = Number(portText.toString());
    child.kill("SIGSTOP");
    const fill = [1, 2, 3].map(() => connect(dropping, "127.0.0.1").on("error", () => undefined));
    const open = createServer().listen(0, "127.0.0.1");
    await Promise.all([once(open, "listening"), ...fill.slice(0, 2).map((one) => once(one, "connect"))]);
    const listening = (open.address() as AddressInfo).port;
    try {
      const hosts = [here("h1"), here("h2")].map((link) => ({ link, ip: "127.0.0.1" }));
      const to = (port: number, container: string) => ({ from: "h1", to: "h2", port, container });
      // Nothing listens on port 1, so the connection is refused.
      const traffic = [to(dropping, "master-1"), to(listening, "agent-1"), to(1, "agent-2")];
      const errors = await checkPortsBetweenHosts(hosts, traffic);
      assert.deepEqual(
        errors.map(({ message }) => message.split("\n")[0]),
        [`host h1 (root@192.0.2.1) cannot reach host h2 (root@192.0.2.1) on port ${dropping} (master-1)`],
      );
    } finally {
      for (const one of fill) one.destroy();
      open.close();
      child.kill("SIGKILL");
    }
  });
});

/** A fake connection to a host. It runs commands on this machine. */
function here(key: string): Pick<SshLink, "host" | "try"> {
  const login = { address: "192.0.2.1", port: 22, user: "root", identity: undefined };
  return {
    host: { key, login: { ...login, hostKey: undefined, knownHosts: undefined } },
    try: (...argv) => finish(argv, { seconds: 20 }),
  };
}
