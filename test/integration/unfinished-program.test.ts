import assert from "node:assert/strict";
import net from "node:net";
import { mock } from "node:test";
import * as pulumi from "@pulumi/pulumi";
import type { PulumiFn } from "@pulumi/pulumi/automation";
import { localBackend } from "../../core/pulumi/backend-choice";
import { openStack, skipOutputs } from "../../core/pulumi/stack";
import { privateState } from "../../core/pulumi/stack-state";
import { forgetStack } from "../helpers/forget-stack";
import { uniqueName } from "../helpers/harness";
import { useScratch } from "../helpers/scratch";
import { withEnv } from "../helpers/with-env";

describe("an update of an inline program", function () {
  this.timeout(40_000);
  const name = uniqueName("unfinished");
  const scratch = useScratch("suite");
  let environment: Disposable;
  const declare = (): Promise<void> => {
    new pulumi.ComponentResource("test:index:Data", "data");
    return Promise.resolve();
  };
  const hasData = (): boolean =>
    privateState(name)?.resources?.some(({ type }) => type === "test:index:Data") === true;
  const up = async (program: PulumiFn): Promise<void> => {
    const { stack } = await openStack(name, program);
    skipOutputs(stack);
    await stack.up();
  };
  const failsAndKeepsData = async (program: PulumiFn): Promise<void> => {
    await assert.rejects(
      up(program),
      /pulumi up failed: (?:.*program stopped before its end|One or more errors occurred|Unhandled exception)/,
    );
    assert.ok(hasData());
  };
  /** Mocha would take an uncaught error for the test's own, although the SDK handles it. */
  const withoutMochasHandlers = async (work: () => Promise<void>): Promise<void> => {
    const handlers = process.listeners("unhandledRejection");
    process.removeAllListeners("unhandledRejection");
    await work().finally(() => handlers.forEach((handler) => process.on("unhandledRejection", handler)));
  };

  /** The ports of all engines so far, because gRPC may go on dialling an earlier test's. */
  const ports = new Set<number>();
  /** The position among them of the port that cannot be reached. */
  let deadPort: number | undefined;

  before(() => {
    const connect = net.connect.bind(net);
    mock.method(net, "connect", (options: net.TcpNetConnectOpts, connected?: () => void) => {
      if (String(new Error().stack).includes("grpc-js")) ports.add(options.port);
      if (deadPort === undefined || options.port !== [...ports][deadPort]) return connect(options, connected);
      const socket = new net.Socket();
      setImmediate(() => socket.destroy(new Error("connect EADDRNOTAVAIL")));
      return socket;
    });
    environment = withEnv({ XDG_STATE_HOME: scratch.path, PULUMI_BACKEND_URL: undefined });
    process.env.PULUMI_BACKEND_URL = localBackend();
  });
  beforeEach(async () => {
    if (!hasData()) await up(declare);
  });
  afterEach(() => (deadPort = undefined));
  after(async () => {
    mock.restoreAll();
    await forgetStack(name);
    environment[Symbol.dispose]();
  });

  it("deletes nothing if the program fails with a code that gRPC uses too", () =>
    withoutMochasHandlers(() =>
      failsAndKeepsData(() => Promise.reject(Object.assign(new Error("a command has failed"), { code: 1 }))),
    ));

  // The SDK connects once for the log, and once for the resources.
  for (const failing of [1, 2])
    it(`deletes nothing if connection ${failing} to the engine fails`, () => {
      deadPort = ports.size + failing - 1;
      return withoutMochasHandlers(() => failsAndKeepsData(declare));
    });

  it("deletes nothing if the registration of a resource is cut off", () => {
    return withoutMochasHandlers(() =>
      failsAndKeepsData(() => {
        const monitor = pulumi.runtime.getMonitor()!;
        const register = monitor.registerResource.bind(monitor);
        const cancelled = (...args: Parameters<typeof register>): void => register(...args).cancel();
        Object.assign(monitor, { registerResource: cancelled });
        return declare();
      }),
    );
  });

  it("deletes nothing if a part of the program fails that nothing awaits", () =>
    withoutMochasHandlers(() =>
      failsAndKeepsData(() => {
        void Promise.reject(new Error("a step has failed")).then(declare);
        return Promise.resolve();
      }),
    ));

  it("deletes what a finished program no longer declares", async () => {
    await up(() => Promise.resolve());
    assert.ok(!hasData());
  });
});
