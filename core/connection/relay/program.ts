// The relay program, which runs in a container on a cluster's network. It does not listen on any port. Instead, it
// speaks HTTP/2 on stdin and stdout, so that many connections can share that one stream with flow control. It may
// import only Node's built-in modules, because its compiled text is passed to `node --eval`.
import { createSocket } from "node:dgram";
import { constants, performServerHandshake, type ServerHttp2Stream } from "node:http2";
import { connect } from "node:net";
import { Duplex } from "node:stream";

const datagramTimeout = 2000;

// @ts-expect-error -- Node takes a pair of its own streams too, but its types list only web streams
const pipe = Duplex.from({ readable: process.stdin, writable: process.stdout });
const session = performServerHandshake(pipe, {
  settings: { initialWindowSize: 2 ** 20 },
  maxSessionMemory: 256,
});
session.setLocalWindowSize(2 ** 24);
session.setMaxListeners(0);
session.on("stream", (stream, headers) => {
  stream.on("error", () => undefined);
  const { hostname, port } = new URL(`tcp://${headers[":authority"] ?? ""}`);
  if (headers[":method"] === "CONNECT") forward(stream, hostname, Number(port));
  else exchange(stream, hostname, Number(port)).catch(() => stream.close(constants.NGHTTP2_CONNECT_ERROR));
});
// When mesos-matrix disconnects, destroy the session. That closes every connection, and the process exits.
for (const event of ["end", "error"]) pipe.on(event, () => session.destroy());
session.on("error", () => undefined);
session.on("close", () => process.stdin.destroy());

function forward(stream: ServerHttp2Stream, host: string, port: number): void {
  const socket = connect({ host, port, allowHalfOpen: true, noDelay: true }, () => {
    if (stream.closed) return;
    stream.respond();
    socket.pipe(stream).pipe(socket);
  });
  socket.on("error", () => stream.destroy(new Error("connection failed")));
  stream.on("close", () => (stream.rstCode === 0 && !socket.connecting ? socket.end() : socket.destroy()));
  session.once("close", destroy);
  socket.on("close", () => session.off("close", destroy));
  function destroy(): void {
    socket.destroy();
  }
}

/** Sends the request's body as one datagram, and responds with the datagram that comes back. */
async function exchange(stream: ServerHttp2Stream, host: string, port: number): Promise<void> {
  const chunks: Buffer[] = [];
  for await (const chunk of stream.iterator({ destroyOnReturn: false })) chunks.push(chunk as Buffer);
  const socket = createSocket("udp4");
  try {
    const answer = await new Promise<Buffer>((resolve, reject) => {
      setTimeout(() => reject(new Error("timed out")), datagramTimeout).unref();
      socket.once("message", resolve).once("error", reject).send(Buffer.concat(chunks), port, host);
    });
    stream.respond();
    stream.end(answer);
  } finally {
    socket.close();
  }
}
