import assert from "node:assert/strict";
import { runtime } from "@pulumi/pulumi";
import type { EngineEvent, PreviewOptions, Stack, UpOptions } from "@pulumi/pulumi/automation";
import { requireGuardsKept } from "../../../automation/clusters/update/guarded";
import { type ClusterStack, open, updateExisting } from "../../../automation/clusters/update/update-stack";
import { fromRecord } from "../../../core/inventory/find-stack";
import { reconcile } from "../../../core/inventory/reconcile";
import type { ClusterChange } from "../../../core/model/cluster-change";
import { preparedCluster } from "../../helpers/prepared-cluster";
import type { StackState } from "../../../core/pulumi/state";
import { graphOf } from "../../helpers/resource-graph";
import { clusterSpec, planInputs } from "../fixtures";
import { ownId, resource } from "../removal/fixtures";
import { useFakeMachine } from "../fake/machine";

interface Monitor {
  registerResource(
    request: { getName(): string; getProtect(): boolean; getRetainondelete(): boolean },
    done: unknown,
  ): void;
}

const prepared = preparedCluster(clusterSpec({ name: "c" }), planInputs());
const progress = { signal: new AbortController().signal, onProgress: (): void => undefined };
const master = resource("Container", "master-1", { protect: true });
const agent = resource("Container", "agent-1", { retainOnDelete: true });
const command = resource("Command", "ready", { protect: true });

const step = (op: string, { urn, type }: { urn: string; type: string }): EngineEvent =>
  ({ resourcePreEvent: { metadata: { op, urn, type } } }) as EngineEvent;
const diagnostic = (severity: string, message: string): EngineEvent =>
  ({ diagnosticEvent: { severity, message, urn: master.urn } }) as EngineEvent;

/** A stack whose preview reports these events. */
function previewing(events: readonly EngineEvent[], failure?: Error): Stack {
  const preview = ({ onEvent }: PreviewOptions): Promise<unknown> => {
    for (const event of events) onEvent?.(event);
    return failure === undefined ? Promise.resolve({}) : Promise.reject(failure);
  };
  return { name: "c", preview } as Stack;
}

describe("an update of a stack", () => {
  const machine = useFakeMachine();

  it("repeats protect and retainOnDelete for exactly the Docker resources that have them in the state", async () => {
    const resources = [
      master,
      agent,
      command,
      resource("Container", "agent-2"),
      resource("Volume", "zookeeper-1", { protect: true }),
    ];
    const { stack } = await open({ after: prepared } as never, { resources }, progress);
    const guards: string[] = [];
    await graphOf(async () => {
      // Only the engine gets a resource's final options, after all transformations.
      const monitor = runtime.getMonitor() as unknown as Monitor;
      const register = monitor.registerResource.bind(monitor);
      monitor.registerResource = (request, done) => {
        if (request.getProtect()) guards.push(`protect ${request.getName()}`);
        if (request.getRetainondelete()) guards.push(`retain ${request.getName()}`);
        register(request, done);
      };
      await stack.workspace.program?.();
    });
    assert.deepEqual(guards.sort(), ["protect c/master-1", "retain c/agent-1"]);
  });

  describe("with guarded resources", () => {
    const state = { resources: [master, agent, command, resource("Container", "agent-2")] };
    const check = (stack: Stack, stored: StackState = state): Promise<void> =>
      requireGuardsKept(stack, stored, { refresh: false, signal: progress.signal });

    for (const [what, event, refusal] of [
      [
        "replace a protected container",
        step("replace", master),
        /Pulumi protects container master-1\n.*\n.*state unprotect --all/,
      ],
      ["delete a retained container", step("delete", agent), /retainOnDelete is set for container agent-1\n/],
      [
        "fail on a protected container",
        diagnostic("error", "it is protected"),
        /Pulumi protects container master-1\n/,
      ],
    ] as const)
      it(`is refused if it would ${what}`, () =>
        assert.rejects(check(previewing([event], new Error("preview failed"))), refusal));

    it("goes ahead if it only updates them, or replaces commands and other resources", async () => {
      const others = [step("replace", command), step("delete", resource("Container", "agent-2"))];
      const harmless = [diagnostic("warning", "it is protected"), diagnostic("error", "no such image")];
      await assert.doesNotReject(
        check(
          previewing([
            step("update", master),
            step("delete-replaced", master),
            step("read-replace", master),
            ...others,
            ...harmless,
          ]),
        ),
      );
    });

    it("fails with its preview, which an unguarded stack does not need", async () => {
      const broken = previewing([], new Error("preview failed"));
      await assert.rejects(check(broken), /preview failed/);
      await assert.doesNotReject(check(broken, {}));
    });
  });

  describe("that exists", () => {
    const before = {
      ...reconcile(undefined, { plan: prepared.plan, applied: true }),
      ownership: prepared.ownership,
      attempted: undefined,
    };
    const note = (text: string): void => void machine.changes.push(text);
    beforeEach(() => machine.addStack("c", {}));

    /** Returns the order in which things happen. The stack's `up` starts the program, as Pulumi does once it has the lock. */
    async function order(
      more: object,
      state: StackState = {},
      begin = (): Promise<void> => Promise.resolve("begin").then(note),
    ): Promise<string[]> {
      const up = async ({ refresh }: UpOptions): Promise<unknown> => {
        note(refresh === true ? "up --refresh" : "up");
        return opened.first?.();
      };
      const stack = Object.assign(previewing([step("delete", master)]), { up });
      const opened: ClusterStack = { stack, state, leader: () => undefined };
      const change = {
        before,
        after: prepared,
        needsRefresh: false,
        ownIds: { identities: [ownId] },
        ...more,
      } as unknown as ClusterChange;
      await updateExisting(opened, { ...fromRecord("c"), state }, change, { ...progress, begin, errors: [] });
      return machine.changes.map((call) => call.replace(/ --force| --volumes/g, ""));
    }

    const ofTest = { ...prepared, ownership: { ...prepared.ownership, owner: "1.1@here" } };
    for (const [what, more, expected] of [
      ["begins once Pulumi has the lock", {}, ["up", "begin"]],
      [
        "claims the stack and begins before a refresh",
        { needsRefresh: true },
        ["pulumi refresh", "begin", "up --refresh"],
      ],
      ["claims no test's stack", { needsRefresh: true, after: ofTest }, ["begin", "up --refresh"]],
    ] as const)
      it(what, async () => assert.deepEqual(await order(more), expected));

    for (const trouble of [{ attempted: prepared.plan }, { doubts: ["Pulumi was killed"] }])
      it(`first removes the containers that the state lacks, given ${Object.keys(trouble).join()}`, async () => {
        machine.add("c-master-1");
        machine.add("c-new");
        machine.addStack("c", { resources: [resource("Container", "c-master-1")] });
        const calls = await order({ before: { ...before, ...trouble } });
        assert.deepEqual(
          [calls[0], ...calls.slice(-3)],
          ["pulumi refresh", "docker container rm c-new", "begin", "up"],
        );
      });

    it("does not begin if it would delete a protected resource", async () => {
      await assert.rejects(order({}, { resources: [master] }), /Pulumi protects/);
      assert.deepEqual(machine.changes, []);
    });

    it("fails with the reason why it could not begin", async () => {
      await assert.rejects(
        order({}, {}, () => Promise.reject(new Error("no quorum"))),
        /no quorum/,
      );
    });
  });
});
