import { createServer, request, type IncomingMessage, type Server } from "node:http";
import { connect } from "node:net";
import { text } from "node:stream/consumers";

/**
 * The oldest and newest API versions that Docker Engine 29.0 supports. A request that names no version gets
 * the newest.
 */
const oldest = "1.44";
const newest = "1.52";
/** The API version used with the real engine. Every engine since 20.10 supports it. */
const below = "1.41";

/**
 * Creates a proxy that makes this machine's engine behave like Docker Engine 29.0: it refuses old clients,
 * and omits the image and container fields that 29.0 omits. Source: moby/moby api/docs/CHANGELOG.md,
 * daemon/server/router/image/image_routes.go.
 */
export function engine29(real: string): Server {
  const server = createServer((incoming, answer) => {
    const { url = "", method = "", headers } = incoming;
    const [, version] = /^\/v(1\.\d+)\//.exec(url) ?? [];
    if (version !== undefined && Number(version.slice(2)) < Number(oldest.slice(2))) {
      const message = `client version ${version} is too old. Minimum supported API version is ${oldest}`;
      answer.writeHead(400, { "Content-Type": "application/json" }).end(JSON.stringify({ message }));
      return;
    }
    const call = request({ socketPath: real, method, path: inOld(url), headers }, (upstream) => {
      const head = { ...upstream.headers, "api-version": newest };
      const change = changeOf(url);
      if (change === undefined || upstream.statusCode !== 200) {
        answer.writeHead(upstream.statusCode ?? 500, head);
        answer.flushHeaders();
        upstream.pipe(answer);
        return;
      }
      void changed(upstream, change).then((body) =>
        answer.writeHead(200, { "Content-Type": "application/json" }).end(body),
      );
    });
    call.on("error", () => answer.destroy());
    answer.on("close", () => call.destroy());
    incoming.pipe(call);
  });
  // Forward upgraded connections, which carry a container's standard streams.
  server.on("upgrade", (incoming: IncomingMessage, client, head: Buffer) => {
    const engine = connect({ path: real, allowHalfOpen: true });
    const lines = incoming.rawHeaders.flatMap((name, i, all) =>
      i % 2 === 0 ? [`${name}: ${all[i + 1] ?? ""}`] : [],
    );
    engine.write(
      [`${incoming.method ?? ""} ${inOld(incoming.url ?? "")} HTTP/1.1`, ...lines, "", ""].join("\r\n"),
    );
    engine.write(head);
    engine.pipe(client);
    client.pipe(engine);
    for (const socket of [engine, client]) socket.on("error", () => engine.destroy());
    // Unreference upgraded connections so that they cannot keep the test process alive. The server does not
    // track them.
    engine.unref();
    incoming.socket.unref();
  });
  server.requestTimeout = 0;
  return server;
}

function inOld(url: string): string {
  return url.replace(/^\/v1\.\d+\//, `/v${below}/`);
}

type Json = Record<string, unknown>;

async function changed(upstream: IncomingMessage, change: (body: Json) => Json): Promise<string> {
  return JSON.stringify(change(JSON.parse(await text(upstream)) as Json));
}

function changeOf(url: string): ((body: Json) => Json) | undefined {
  if (/\/images\/[^?]+\/json/.test(url)) {
    return ({ Config, ...image }) => {
      delete image.ContainerConfig;
      return { ...image, Config: filled(Config as Json) };
    };
  }
  if (/\/containers\/[^/?]+\/json/.test(url)) {
    return ({ NetworkSettings, ...container }) => {
      const { Ports, Networks, SandboxID, SandboxKey } = NetworkSettings as Json;
      return { ...container, NetworkSettings: { Ports, Networks, SandboxID, SandboxKey } };
    };
  }
  if (url.endsWith("/version")) {
    return (version) => ({ ...version, Version: "29.0.0", ApiVersion: newest, MinAPIVersion: oldest });
  }
  return undefined;
}

/** Returns the config without its null and empty-string values. */
function filled(config: Json): Json {
  return Object.fromEntries(Object.entries(config).filter(([, value]) => value !== null && value !== ""));
}
