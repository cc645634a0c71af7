// Passes each connection, unread, to the master that leads at that moment. Usage: leader-proxy.cjs SETTINGS_FILE
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { connect, createServer, type Socket } from "node:net";
import { setTimeout as pause } from "node:timers/promises";
import { Election } from "./election";
import type { Settings } from "./settings";

/** How long a client waits for an election. A dead leader's session expires after ten seconds by default. */
const electionSeconds = 30;

/** A killed container's address does not even refuse a connection. */
const connectMilliseconds = 1000;

const settings = JSON.parse(readFileSync(process.argv[2] ?? "", "utf8")) as Settings;
const election = new Election(settings);

createServer({ allowHalfOpen: true, noDelay: true }, (client) => {
  client.on("error", () => undefined);
  serve(client).catch(() => client.destroy());
}).listen(settings.port, settings.address);

// Process 1 ignores a signal that it has no handler for.
// eslint-disable-next-line no-restricted-properties -- the connections that are open would hold it up
process.once("SIGTERM", () => process.exit(143));

async function serve(client: Socket): Promise<void> {
  await once(client, "readable");
  const first = client.read() as Buffer | null;
  if (first === null) return void client.end();
  if (first.toString("latin1", 0, 64).startsWith(`GET ${settings.statusPath} `)) {
    const status = election.leader === undefined ? "503 Service Unavailable" : "200 OK";
    return void client.resume().end(`HTTP/1.1 ${status}\r\nContent-Length: 0\r\nConnection: close\r\n\r\n`);
  }
  const master = await connectToLeader(AbortSignal.timeout(electionSeconds * 1000));
  master.on("error", () => client.resetAndDestroy());
  if (client.destroyed) return void master.destroy();
  client.on("error", () => master.resetAndDestroy());
  master.write(first);
  client.pipe(master).pipe(client);
}

async function connectToLeader(signal: AbortSignal): Promise<Socket> {
  for (;;) {
    const { host, port } = await election.nextLeader(signal);
    const master = connect({ host, port, allowHalfOpen: true, noDelay: true });
    try {
      await once(master, "connect", { signal: AbortSignal.timeout(connectMilliseconds) });
      return master;
    } catch {
      master.destroy();
      await pause(200, undefined, { signal });
    }
  }
}
