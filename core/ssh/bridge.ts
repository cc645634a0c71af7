import type { Socket } from "node:net";
import { addAbortSignal, PassThrough } from "node:stream";
import { setImmediate as nextTurn } from "node:timers/promises";
import {
  NodeStream,
  SshAlgorithms,
  type SshChannel,
  SshServerSession,
  SshSessionConfiguration,
} from "@microsoft/dev-tunnels-ssh";
import {
  ChannelCloseMessage,
  ChannelSignalMessage,
} from "@microsoft/dev-tunnels-ssh/messages/connectionMessages";
import { errorMessage } from "../base/errors";

/** The type of a channel's extended data that stands for stderr (RFC 4254, 5.2). */
const stderr = 1;

/** A size that fits into one ssh packet. */
const packetBytes = 16_384;

/**
 * Acts as an ssh server on stdin and stdout, and joins each session to a new socket, whatever its command. It listens on
 * no port, which is why it needs no authentication. Resolves when the client has gone.
 * @param dial opens the socket. If it fails, the session prints the error and exits with 255.
 */
export async function serveSessions(dial: () => Promise<Socket>): Promise<void> {
  const server = new SshServerSession(new SshSessionConfiguration());
  const key = await SshAlgorithms.publicKey.ecdsaSha2Nistp256?.generateKeyPair();
  server.credentials = { publicKeys: key === undefined ? [] : [key] };
  server.onAuthenticating((attempt) => {
    attempt.authenticationPromise = Promise.resolve({});
  });
  // Sending fails if the client has gone in the meantime, and then no process is left to tell.
  server.onChannelOpening(({ channel }) => void serve(channel, dial).catch(() => undefined));
  const gone = new Promise((resolve) => server.onClosed(resolve));
  await server.connect(new NodeStream(process.stdin, process.stdout));
  await gone;
}

async function serve(channel: SshChannel, dial: () => Promise<Socket>): Promise<void> {
  const input = new PassThrough();
  const done = new AbortController();
  channel.onDataReceived((data) => {
    // Copy the data, because the library reuses its buffer.
    input.write(Buffer.from(data), () => done.signal.aborted || channel.adjustWindow(data.length));
  });
  channel.onEof(() => input.end());
  const closed = new Promise<undefined>((resolve) => channel.onClosed(() => resolve(undefined)));
  const started = new Promise<void>((resolve) => {
    channel.onRequest((request) => {
      request.isAuthorized = request.requestType === "exec";
      if (request.isAuthorized) resolve();
    });
  });
  const joined = started.then(async () => join(channel, input, await dial(), done.signal));
  const status = await Promise.race([
    closed,
    joined.then(
      () => 0,
      async (error: unknown) => {
        if (!channel.isClosed)
          await channel.sendExtendedData(stderr, Buffer.from(`${errorMessage(error)}\n`));
        return 255;
      },
    ),
  ]);
  done.abort();
  await close(channel, status);
}

async function join(
  channel: SshChannel,
  input: PassThrough,
  socket: Socket,
  done: AbortSignal,
): Promise<void> {
  addAbortSignal(done, socket);
  input.pipe(socket);
  for await (const data of socket as AsyncIterable<Buffer>) {
    // Send one packet at a time, because ssh disconnects if another follows the end of the session.
    for (let at = 0; at < data.length; at += packetBytes)
      await channel.send(data.subarray(at, at + packetBytes));
  }
}

/**
 * Ends a session. The library's own `close` sends nothing if the client has closed first. ssh then waits for ever and
 * keeps its caller's stderr open, which blocks the Docker provider.
 */
async function close(channel: SshChannel, exitStatus: number | undefined): Promise<void> {
  const to = { recipientChannel: channel.remoteChannelId };
  // Let a packet that is being sent go first.
  await nextTurn();
  if (exitStatus !== undefined)
    await channel.session.sendMessage(Object.assign(new ChannelSignalMessage(), to, { exitStatus }));
  await channel.session.sendMessage(Object.assign(new ChannelCloseMessage(), to));
}
