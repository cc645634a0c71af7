// Pulumi deletes whatever a program has not declared, once it hears that the program has succeeded. The SDK reports
// success for an inline program that stopped with an error whose code is 1 or 14, such as a failed connection to the
// engine, even if the program never began. So an update's answer passes through us, and needs proof of the program's end.
import { AsyncLocalStorage } from "node:async_hooks";
import { once } from "node:events";
import {
  type ClientHttp2Stream,
  connect,
  createServer,
  type IncomingHttpHeaders,
  type ServerHttp2Stream,
} from "node:http2";
import type { AddressInfo, Socket } from "node:net";
import { buffer } from "node:stream/consumers";
import { setImmediate } from "node:timers/promises";
import { isSecret, output, RunError, runtime } from "@pulumi/pulumi";
import type { PulumiFn, Stack } from "@pulumi/pulumi/automation";
import { unfinishedText } from "./failure";

/** Tracks whether an update's program has finished, failed or got stuck. */
class Update {
  hasFailed = false;
  isFinished = false;
  /** Aborts if the SDK would wait forever. */
  readonly stuck = new AbortController();
}

const updates = new AsyncLocalStorage<Update>();

/** The running updates by the addresses of their engines. The SDK runs a program outside the context of its `up`. */
const byAddress = new Map<string, Update>();

/** gRPC's CANCELLED and UNAVAILABLE. */
const lostCodes = [1, 14];

const loopbackAddress = /127\.0\.0\.1:\d+/g;

/** Makes each `up` of an inline program fail unless the program finishes. Pulumi's CLI must be run by `withCheckedAnswer`. */
export function requireFinishedPrograms(stack: Stack): Stack {
  // The SDK exports these options, but its type declarations omit them.
  const { interceptors = [] } =
    (runtime as { grpcClientOptions?: { interceptors?: unknown[] } }).grpcClientOptions ?? {};
  if (!interceptors.includes(noticeLostCalls)) interceptors.unshift(noticeLostCalls);
  const up = stack.up.bind(stack);
  stack.up = async (options) => {
    const program = options?.program ?? stack.workspace.program;
    if (program === undefined) return up(options);
    const update = new Update();
    const fail = (): void => void (update.hasFailed = true);
    process.on("uncaughtExceptionMonitor", fail).on("unhandledRejection", fail);
    try {
      return await updates.run(update, () => up({ ...options, program: untilFinished(program, update) }));
    } finally {
      process.off("uncaughtExceptionMonitor", fail).off("unhandledRejection", fail);
    }
  };
  return stack;
}

/**
 * Keeps a program from returning until Pulumi has all its resources. As soon as it returns, the SDK lets Pulumi begin to
 * delete, whichever errors were left uncaught.
 */
function untilFinished(program: PulumiFn, update: Update): PulumiFn {
  return async () => {
    const outputs = await program();
    await isSecret(output(outputs));
    // Without a signal for the engine, this only waits for the pending calls.
    await runtime.disconnect(false);
    // Node reports a rejection only after the pending promise callbacks.
    await setImmediate();
    if (update.hasFailed || update.stuck.signal.aborted) throw new RunError(unfinishedText);
    update.isFinished = true;
    return outputs;
  };
}

/** A call in a gRPC client's interceptor. */
interface Call {
  start: (metadata: unknown, listener: { onReceiveStatus: (status: { code: number }) => void }) => void;
}

/** If a call gets no connection to the engine, the SDK raises no error, and may wait forever for its result. */
function noticeLostCalls(options: unknown, next: (options: unknown) => Call): Call {
  const monitor = runtime.getMonitor() as { getChannel?: () => { getTarget: () => string } } | undefined;
  const update = byAddress.get(monitor?.getChannel?.().getTarget().match(loopbackAddress)?.[0] ?? "");
  const call = next(options);
  const start = call.start.bind(call);
  call.start = (metadata, listener) =>
    start(metadata, {
      ...listener,
      onReceiveStatus(status) {
        if (update?.isFinished === false && lostCodes.includes(status.code)) update.stuck.abort();
        listener.onReceiveStatus(status);
      },
    });
  return call;
}

/** Runs Pulumi's CLI. For an update, it puts a relay between the CLI and the SDK's server, which `--client` names. */
export async function withCheckedAnswer<Result>(
  args: readonly string[],
  run: (args: readonly string[]) => Promise<Result>,
): Promise<Result> {
  const update = updates.getStore();
  const client = args.find((arg) => arg.startsWith(clientOption));
  if (update === undefined || client === undefined) return run(args);
  using relay = await startRelay(client.slice(clientOption.length), update);
  return await run(args.map((arg) => (arg === client ? `${clientOption}${relay.address}` : arg)));
}

const clientOption = "--client=";

const grpcHeaders = { "content-type": "application/grpc" };

/** Forwards the calls of gRPC's service `LanguageRuntime`. An update makes only calls with a single answer. */
async function startRelay(
  target: string,
  update: Update,
): Promise<Disposable & { readonly address: string }> {
  const sockets = new Set<Socket>();
  // The pending calls report a failed connection.
  const sdk = connect(`http://${target}`).on("error", () => undefined);
  const server = createServer().on("connection", (socket: Socket) => sockets.add(socket));
  server.on("stream", (call: ServerHttp2Stream, headers: IncomingHttpHeaders) => {
    // Pulumi may be killed at any time.
    call.on("error", () => undefined);
    const answer = async (): Promise<void> => {
      const isRun = headers[":path"]?.endsWith("/Run") === true;
      const request = await buffer(call.iterator({ destroyOnReturn: false }));
      if (isRun)
        for (const [address] of request.toString().matchAll(loopbackAddress)) byAddress.set(address, update);
      const { body, status } = await forward(
        sdk.request(headers, isRun ? { signal: update.stuck.signal } : {}),
        request,
      );
      if (isRun && status["grpc-status"] === "0" && !update.isFinished) throw new Error(unfinishedText);
      call.respond(grpcHeaders, { waitForTrailers: true });
      call.once("wantTrailers", () => call.sendTrailers(status)).end(body);
    };
    answer().catch(() => {
      const unknown = { "grpc-status": "2", "grpc-message": encodeURI(unfinishedText) };
      if (!call.closed && !call.destroyed) call.respond({ ...grpcHeaders, ...unknown }, { endStream: true });
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    [Symbol.dispose]() {
      for (const [address, owner] of byAddress) if (owner === update) byAddress.delete(address);
      sdk.destroy();
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}

async function forward(
  call: ClientHttp2Stream,
  request: Buffer,
): Promise<{ readonly body: Buffer; readonly status: IncomingHttpHeaders }> {
  let last: IncomingHttpHeaders = {};
  // An answer without a message has its status in the headers.
  const keep = (received: IncomingHttpHeaders): void => void (last = received);
  const body = await buffer(call.on("response", keep).on("trailers", keep).end(request));
  const { "grpc-status": code = "2", "grpc-message": message = "" } = last;
  return { body, status: { "grpc-status": code, "grpc-message": message } };
}
