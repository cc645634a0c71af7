import { once } from "node:events";
import * as http from "node:http";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { pipeline } from "node:stream/promises";
import { readSocksRequest, sendSocksRequest, socksReply, speaksSocks } from "../../../core/system/socks";
import { proxyScript, type Routes } from "./routes";

/** A browser's way into a cluster. */
export interface Gateway extends Disposable {
  readonly port: number;
  readonly pageUrl: string;
  readonly proxyScriptUrl: string;
}

const scriptPath = "/proxy.pac";

/**
 * Serves a start page, a proxy auto-configuration file and the SOCKS proxy that it names. They share one loopback
 * port, so that a single `ssh -L` brings them to a browser on another machine.
 */
export async function openGateway(
  routes: Routes,
  page: (proxyScriptUrl: string) => string,
): Promise<Gateway> {
  const web = http.createServer(({ url, headers: { host = "" } }, response) => {
    const send = (status: number, type: string, body: string): void =>
      void response.writeHead(status, { "Content-Type": type, "Cache-Control": "no-store" }).end(body);
    // A web site could otherwise read these pages by pointing its own name at 127.0.0.1.
    if (!/^(?:127\.0\.0\.1|localhost):\d+$/.test(host)) send(403, "text/plain", "use 127.0.0.1\n");
    else if (url === "/") send(200, "text/html; charset=utf-8", page(`http://${host}${scriptPath}`));
    else if (url === scriptPath) send(200, "application/x-ns-proxy-autoconfig", proxyScript(routes, host));
    else send(404, "text/plain", `there are / and ${scriptPath}\n`);
  });
  const serve = async (client: Socket): Promise<void> => {
    if (await speaksSocks(client)) await forward(client, routes);
    else web.emit("connection", client);
  };
  const clients = new Set<Socket>();
  const server = createServer({ allowHalfOpen: true, noDelay: true }, (client) => {
    clients.add(client);
    client.on("error", () => undefined).once("close", () => clients.delete(client));
    serve(client).catch(() => client.destroy());
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  return {
    port,
    pageUrl: `http://127.0.0.1:${port}/`,
    proxyScriptUrl: `http://127.0.0.1:${port}${scriptPath}`,
    [Symbol.dispose]: () => {
      server.close();
      for (const client of clients) client.destroy();
    },
  };
}

async function forward(client: Socket, routes: Routes): Promise<void> {
  const remote = await openRemote(client, routes).catch(() => undefined);
  if (remote === undefined) client.end(socksReply("refused")).resume();
  else await Promise.all([pipeline(client, remote), pipeline(remote, client)]);
}

async function openRemote(client: Socket, routes: Routes): Promise<Socket | undefined> {
  const wanted = await readSocksRequest(client);
  const hop = routes.to(wanted.host, wanted.port);
  if (hop === undefined) return undefined;
  const [host, port] = hop.address.split(":");
  const remote = connect({ host, port: Number(port), allowHalfOpen: true, noDelay: true });
  remote.on("error", () => undefined);
  client.once("close", () => remote.destroy());
  await once(remote, "connect");
  // The next proxy's reply goes straight to the client.
  if (hop.isProxy) await sendSocksRequest(remote, wanted);
  else client.write(socksReply("connected"));
  return remote;
}
