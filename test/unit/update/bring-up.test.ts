import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { mock } from "node:test";
import { runtime } from "@pulumi/pulumi";
import type { EngineEvent, PreviewOptions, Stack, UpOptions } from "@pulumi/pulumi/automation";
import * as program from "../../../automation/clusters/update/program";
import { bringUp } from "../../../automation/clusters/update/up";
import { PreconditionError } from "../../../core/base/errors";
import * as apply from "../../../core/change/apply";
import * as planning from "../../../core/change/change";
import * as subnets from "../../../core/checks/subnet";
import { readRecord } from "../../../core/records/cluster-record";
import { lastUpdateFailed } from "../../../core/inventory/deployed";
import { fromRecord } from "../../../core/inventory/find-stack";
import { reconcile } from "../../../core/inventory/reconcile";
import type { ClusterChange } from "../../../core/model/cluster-change";
import { reportVariable } from "../../../core/model/update-variables";
import * as stacks from "../../../core/pulumi/stack";
import { StackLockedError } from "../../../core/pulumi/stack-lock";
import type { StateResource } from "../../../core/pulumi/state";
import { graphOf } from "../../helpers/resource-graph";
import { resource } from "../removal/fixtures";
import { preparedCluster } from "../../helpers/prepared-cluster";
import { replace } from "../../helpers/replace";
import { clusterSpec, planInputs } from "../fixtures";
import { useFakeMachine } from "../fake/machine";

interface Monitor {
  registerResource(
    request: { getName(): string; getProtect(): boolean; getRetainondelete(): boolean },
    done: unknown,
  ): void;
}

interface Update extends Required<Pick<UpOptions, "onEvent" | "signal" | "refresh">> {
  readonly runProgram: () => Promise<void>;
  readonly env: Readonly<Record<string, string>>;
}

const ownership = { run: "0a1b2c3d", cell: "c", owner: "1.1@here", expires: undefined };
const after = preparedCluster(clusterSpec({ name: "c", readyTimeout: 0 }), planInputs(1, { ownership }));
const options = { signal: new AbortController().signal, onProgress: (): void => undefined };
const creation = {
  before: undefined,
  after,
  diff: { operations: [], changes: [] },
  ownIds: { identities: [ownership.run] },
} as unknown as ClusterChange;

const step = (op: string, { urn, type }: StateResource): EngineEvent =>
  ({ resourcePreEvent: { metadata: { op, urn, type } } }) as EngineEvent;
const diagnostic = (message: string, urn = "", severity = "error"): EngineEvent =>
  ({ diagnosticEvent: { severity, message, urn } }) as EngineEvent;

/** Takes the place of Pulumi's update, and of a preview that reports these events and perhaps fails. */
function onUp(up: (update: Update) => unknown, events: readonly EngineEvent[] = [], failure?: Error): void {
  const preview = ({ onEvent }: PreviewOptions): Promise<unknown> => {
    for (const event of events) onEvent?.(event);
    return failure === undefined ? Promise.resolve({}) : Promise.reject(failure);
  };
  replace(stacks, "openStack", (name, runProgram, env) => {
    const update = async (given: UpOptions): Promise<unknown> =>
      await up({ ...given, runProgram, env } as Update);
    return { stack: { name, preview, up: update } as Stack };
  });
}

function failWith(error: Error, ...reported: string[]): void {
  onUp(({ onEvent }) => {
    for (const message of reported) onEvent(diagnostic(message));
    throw error;
  });
}

describe("bringing up a test's cluster", () => {
  const machine = useFakeMachine();

  const updateExisting = (): ReturnType<typeof bringUp> => {
    machine.addStack("c", {});
    return bringUp(
      { ...creation, before: { ...reconcile(undefined, undefined), ownership } },
      { ...options, found: { ...fromRecord("c"), state: {} } },
    );
  };

  it("records the stack and the applied plan once Pulumi has succeeded", async () => {
    assert.equal((await bringUp(creation, options)).kind, "ready");
    assert.deepEqual([readRecord("c")?.hasStack, lastUpdateFailed("c")], [true, false]);
  });

  it("records an update that fails as unfinished", async () => {
    machine.fail(/^pulumi up/, "error: no such image");
    assert.match(JSON.stringify(await bringUp(creation, options)), /"kind":"error".*no such image/);
    assert.equal(lastUpdateFailed("c"), true);
  });

  for (const [error, moves] of [
    ["Pool overlaps with other one", true],
    ["networks have overlapping IPv4", true],
    ["subnet 10.1.0.0/20 is already used", true],
    ["port is already used", false],
  ] as const)
    it(`${moves ? "changes" : "keeps"} its subnet if the engine says "${error}"`, async () => {
      failWith(new Error("update failed"), "update failed", error);
      replace(planning, "planChange", () => creation);
      const avoided = replace(subnets, "avoidSubnet", () => undefined);
      await bringUp(creation, options);
      assert.equal(avoided.length > 0, moves);
    });

  for (const [what, error, reported, kind, message] of [
    ["a lock", new StackLockedError("jane has it"), ["other"], "locked", "jane has it"],
    ["a missing prerequisite", new PreconditionError("no Docker"), ["other"], "precondition", "no Docker"],
    [
      "Pulumi's errors, each once",
      new Error("up failed"),
      ["a", "b", "a", "update canceled"],
      "error",
      "a\nb",
    ],
    ["its own error, if Pulumi has none", new Error("up failed"), [], "error", "up failed"],
  ] as const)
    it(`reports ${what}`, async () => {
      failWith(error, ...reported);
      assert.deepEqual(await bringUp(creation, options), { kind, message });
    });

  it("prefers the readiness check's report", async () => {
    onUp(({ env }) => {
      const report = { kind: "not-ready", message: "not ready after 9 s", needsSubject: true };
      writeFileSync(env[reportVariable]!, JSON.stringify(report));
      throw new Error("up failed");
    });
    assert.deepEqual(await bringUp(creation, options), {
      kind: "not-ready",
      message: "c is not ready after 9 s",
    });
  });

  for (const [seconds, outcome] of [
    [9, { kind: "ready", leader: undefined }],
    [10, { kind: "error", message: "no such type\nready: context canceled" }],
  ] as const)
    it(`is ${outcome.kind} if Pulumi goes on for ${seconds} s after an uncaught error of the program`, async () => {
      onUp(({ signal, onEvent }) => {
        mock.timers.enable({ apis: ["setTimeout"] });
        (process as NodeJS.EventEmitter).emit("uncaughtExceptionMonitor", new Error("no such type"));
        mock.timers.tick(seconds * 1000);
        mock.timers.reset();
        onEvent(diagnostic("ready: context canceled"));
        signal.throwIfAborted();
      });
      assert.deepEqual(await bringUp(creation, options), outcome);
      assert.equal(process.listenerCount("uncaughtExceptionMonitor"), 0);
    });

  it("counts a replaced container once, and ends at the total", async () => {
    onUp(({ onEvent }) => {
      const take = (key: string, op: string, result = op): void => {
        const container = resource("Container", key);
        onEvent(step(op, container));
        onEvent({ resOutputsEvent: { metadata: { urn: container.urn, op: result } } } as EngineEvent);
      };
      for (const { key } of after.plan.containers) take(key, "refresh", "update");
      for (const key of ["zookeeper-1", "master-1"]) take(key, "same");
      for (const op of ["delete-replaced", "replace", "create-replacement"]) take("agent-1", op);
      take("agent-2", "same");
    });
    const lines: string[] = [];
    await bringUp(creation, { ...options, onProgress: (_phase, text) => void lines.push(text) });
    assert.deepEqual(lines, ["3/4 containers", "4/4 containers"]);
  });

  it("records nothing, and has the caller leave the cluster alone, if Pulumi refuses an existing stack", async () => {
    machine.fail(/^pulumi up/, "error: incorrect passphrase");
    assert.deepEqual([(await updateExisting()).kind, machine.remains()], ["locked", ["stack"]]);
  });

  it("checks an existing cluster itself, because Pulumi may have had nothing to do", async () => {
    assert.match(JSON.stringify(await updateExisting()), /"kind":"not-ready"/);
  });
});

describe("updating a lasting cluster", () => {
  const machine = useFakeMachine();
  const lasting = { ...after, ownership: { ...ownership, owner: undefined } };
  const before = { ...reconcile(undefined, undefined), plan: after.plan, ownership: lasting.ownership };
  const master = resource("Container", "master-1", { protect: true });
  const agent = resource("Container", "agent-1", { retainOnDelete: true });
  const command = resource("Command", "ready", { protect: true });
  const unguarded = resource("Container", "agent-2");
  const guarded = [master, agent, command, unguarded];
  const note = (text: string): void => void machine.changes.push(text);
  beforeEach(() => replace(apply, "beginUpdate", () => (note("begin"), [])));

  /** Pulumi starts the program once it has the lock. Declaring a cluster's resources would only take time. */
  async function startProgram({ refresh, runProgram }: Update): Promise<void> {
    note(refresh ? "up --refresh" : "up");
    replace(program, "clusterProgram", () => ({ leader: { apply: () => undefined as never } }));
    await graphOf(runProgram);
  }

  async function update(resources: StateResource[], more: object = {}): Promise<string> {
    machine.addStack("c", { resources });
    const change = { ...creation, before, after: lasting, needsRefresh: false, ...more };
    const outcome = await bringUp(change, {
      ...options,
      found: { ...fromRecord("c"), state: { resources } },
    });
    return "message" in outcome ? outcome.message : "";
  }

  it("repeats protect and retainOnDelete for exactly the Docker resources that have them in the state", async () => {
    const guards: string[] = [];
    onUp(({ runProgram }) =>
      graphOf(async () => {
        // Only the engine gets a resource's final options, after all transformations.
        const monitor = runtime.getMonitor() as unknown as Monitor;
        const register = monitor.registerResource.bind(monitor);
        monitor.registerResource = (request, done) => {
          if (request.getProtect()) guards.push(`protect ${request.getName()}`);
          if (request.getRetainondelete()) guards.push(`retain ${request.getName()}`);
          register(request, done);
        };
        await runProgram();
      }),
    );
    await update([...guarded, resource("Volume", "zookeeper-1", { protect: true })]);
    assert.deepEqual(guards.sort(), ["protect c/master-1", "retain c/agent-1"]);
  });

  for (const [what, event, refusal] of [
    [
      "replace a protected container",
      step("replace", master),
      /Pulumi protects container master-1\n.*\n.*state unprotect --all/,
    ],
    ["delete a retained container", step("delete", agent), /retainOnDelete is set for container agent-1\n/],
    [
      "fail on a protected container",
      diagnostic("it is protected", master.urn),
      /Pulumi protects container master-1\n/,
    ],
    ["fail for another reason", diagnostic("no such image"), /^preview failed$/],
  ] as const)
    it(`does not begin if the preview shows that it would ${what}`, async () => {
      onUp(startProgram, [event], new Error("preview failed"));
      assert.match(await update(guarded), refusal);
      assert.deepEqual(machine.changes, []);
    });

  it("goes ahead if it only updates guarded resources, or replaces commands and other resources", async () => {
    onUp(startProgram, [
      ...["update", "delete-replaced", "read-replace"].map((op) => step(op, master)),
      ...[step("replace", command), step("delete", unguarded)],
      ...[diagnostic("it is protected", master.urn, "warning"), diagnostic("no such image", master.urn)],
    ]);
    await update(guarded);
    assert.deepEqual(machine.changes, ["up", "begin"]);
  });

  const recovery = /^pulumi refresh, .*docker container rm [^,]* c-new, begin, up$/;
  for (const [what, more, expected] of [
    ["begins once Pulumi has the lock, and needs no preview", {}, /^up, begin$/],
    [
      "claims the stack and begins before a refresh",
      { needsRefresh: true },
      /^pulumi refresh, begin, up --refresh$/,
    ],
    ["claims no test's stack", { needsRefresh: true, after }, /^begin, up --refresh$/],
    [
      "first removes what a failed update has left outside the state",
      { before: { ...before, attempted: after.plan } },
      recovery,
    ],
    [
      "does so after an interrupted update too",
      { before: { ...before, doubts: ["Pulumi was killed"] } },
      recovery,
    ],
  ] as const)
    it(what, async () => {
      for (const name of ["c-master-1", "c-new"]) machine.add(name);
      onUp(startProgram, [], new Error("preview failed"));
      await update([resource("Container", "c-master-1")], more);
      assert.match(machine.changes.join(", "), expected);
      assert.ok(machine.namesOn("local").includes("c-master-1"));
    });

  it("fails with the reason why it could not begin", async () => {
    onUp(startProgram);
    replace(apply, "beginUpdate", () => Promise.reject(new Error("no quorum")));
    assert.equal(await update([]), "no quorum");
  });
});
