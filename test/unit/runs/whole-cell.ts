// Runs a cell as its worker does. Its cluster, its recorder and its test's command are scripted.
import { mkdirSync } from "node:fs";
import { mock } from "node:test";
import * as access from "../../../automation/clusters/access/access";
import * as removal from "../../../automation/clusters/removal/remove-cluster";
import * as proofs from "../../../automation/clusters/update/prove-again";
import * as updates from "../../../automation/clusters/update/up";
import * as blueprints from "../../../automation/clusters/warm/blueprint";
import * as signatures from "../../../automation/clusters/warm/signature";
import * as evidence from "../../../automation/observation/evidence/keep";
import * as crashes from "../../../automation/observation/evidence/own-crashes";
import type { Json } from "../../../automation/observation/exchange/message";
import * as recordings from "../../../automation/observation/recorder/recording";
import { runCell } from "../../../automation/runs/cell/run";
import * as testStart from "../../../automation/runs/test/test-start";
import * as containers from "../../../automation/runs/test/user-containers";
import type { CellOutcome } from "../../../automation/worker/protocol";
import type { JobContext } from "../../../automation/worker/serve";
import { NoEngineError } from "../../../core/engine/docker";
import * as queries from "../../../core/engine/docker-queries";
import * as leases from "../../../core/lifetime/lease";
import * as ask from "../../../core/observation/ask";
import * as observations from "../../../core/observation/observe";
import * as children from "../../../core/system/child-process";
import { replace } from "../../helpers/replace";
import { useScratch } from "../../helpers/scratch";
import { plain } from "./attempt-facts";
import { bare, recordingWith } from "./cell-scene";

/** A cell in which everything works, except as these say. */
export interface Scene {
  readonly cluster?: typeof bare;
  readonly job?: object;
  readonly test?: object;
  readonly worker?: Partial<JobContext>;
  /** How the cluster's start ends. */
  readonly up?: object;
  /** Called while the test's command runs. */
  readonly during?: (command: children.ChildOptions) => unknown;
  readonly code?: number;
  /** Changes to the recording, or false for `test.record: false`. */
  readonly recording?: object | false;
  /** Set if no framework subscribes. */
  readonly isLonely?: boolean;
  readonly engine?: "stopped" | "restarted";
  /** Answers a request to a node, or returns undefined if that is down. */
  readonly answer?: (key: string, request: string) => Json | undefined;
  /** The version that the agents report. */
  readonly agents?: string;
}

export const interrupted: Scene = { worker: { signal: AbortSignal.abort() } };

/** @param hasMachine whether the fake machine answers for the engine and the nodes */
export function useWholeCell({ hasMachine = false } = {}) {
  const scratch = useScratch();
  let scene: Scene = {};
  let subscriptions = 0;
  const note = <T>(what: string, result: T): Promise<T> => (cell.done.push(what), Promise.resolve(result));
  const started = (what: string) => () => note(what, (scene.up ?? { kind: "ready" }) as never);
  const cell = {
    run,
    note,
    scratch,
    /** The steps so far, in order. */
    done: [] as string[],
    /** Lists those that match. */
    did: (pattern = /./): string => cell.done.filter((what) => pattern.test(what)).join(", "),
    recording: recordingWith(),
    out: (): string => scratch.at("results/cell"),
    evidence: [] as Parameters<typeof evidence.keepEvidence>[],
  };

  beforeEach(() => {
    replace(updates, "bringUp", started("create"));
    replace(proofs, "startApps", started("apps"));
    replace(signatures, "awaitSignature", () => ({ signature: "new" }));
    replace(blueprints, "saveBlueprint", () => note("blueprint", undefined));
    replace(access, "withAccess", (_plan, _options, work) => work({ env: {} } as never));
    replace(children, "runChild", async (command) => {
      cell.done.push("test");
      if (scene.isLonely !== true) subscriptions++;
      await scene.during?.(command);
      return { code: scene.code ?? 0, timedOut: false };
    });
    replace(recordings, "recordExchange", () => (cell.done.push("record"), cell.recording as never));
    replace(crashes, "crashesInSandboxes", () => Promise.resolve([]));
    replace(crashes, "crashedProxies", () => Promise.resolve([]));
    replace(testStart, "startTest", () => ({
      contact: () => Promise.resolve(scene.isLonely === true ? "none" : "framework"),
      [Symbol.dispose]: () => undefined,
    }));
    replace(containers, "observeAfterTest", () => ({ restarts: [] }));
    replace(containers, "stopContainersOf", () => note("stop containers", undefined));
    cell.evidence = replace(evidence, "keepEvidence", async ({ stopContainers }) => {
      cell.done.push("evidence");
      await stopContainers?.();
      return {};
    });
    replace(removal, "removeCluster", () => note("remove", []));
    replace(leases, "keepCluster", (_, env) => note(["keep", ...Object.keys(env)].join(" "), undefined));
    if (!hasMachine) replaceMachine();
  });
  afterEach(() => mock.reset());

  function replaceMachine(): void {
    replace(queries, "inspectNetworks", () => {
      if (scene.engine === "stopped") throw new NoEngineError("no socket");
      return scene.engine === "restarted" ? [{ Created: "2026-01-02" }] : [];
    });
    replace(queries, "inspectContainers", () => [{ Created: "2026-01-01" }]);
    replace(queries, "containerProcesses", () => Promise.resolve([]));
    replace(observations, "observe", ({ nodes }) => {
      const metrics = { "master/uptime_secs": 1e6, "master/messages_register_framework": subscriptions };
      return nodes.map((node) => ({
        node,
        metrics,
        version: node.role === "agent" ? scene.agents : undefined,
      }));
    });
    replace(ask, "askNode", ({ node: { key } }, request) => {
      const value = (scene.answer ?? (() => ({})))(key, request);
      return Promise.resolve(value === undefined ? { failure: `${key} is down` } : { value });
    });
    replace(ask, "askEach", (_, nodes, question) =>
      Promise.all(nodes.map(async (node) => ({ node, ...(await question({ node } as never, new Map())) }))),
    );
  }

  function run(given: Scene = {}): Promise<CellOutcome> {
    scene = given;
    cell.done = [];
    cell.recording = {
      ...recordingWith(),
      begin: () => note("begin", undefined),
      beginCommand: () => note("begin command", undefined),
      catchUp: () => Promise.resolve(),
      reach: () => Promise.resolve({ seen: true }),
      stop: () => note("end record", undefined),
      [Symbol.asyncDispose]: () => note("end capture", undefined),
      ...scene.recording,
    } as typeof cell.recording;
    mkdirSync(cell.out(), { recursive: true });
    const test = { command: ["true"], env: {}, timeout: 60, ...scene.test };
    const job = {
      change: { after: scene.cluster ?? bare },
      test,
      out: cell.out(),
      key: "k",
      names: [],
      policy: { ...plain, ...test },
      keep: { passed: false, failed: false },
      recorder: scene.recording === false ? undefined : {},
      ...scene.job,
    };
    return runCell(job as never, {
      parent: "",
      signal: new AbortController().signal,
      turn: new AbortController().signal,
      frameworkSeen: new AbortController(),
      progress: () => undefined,
      warn: () => undefined,
      share: () => undefined,
      announce: ({ verdict }) => cell.done.push(`announce ${verdict}`),
      endTurn: () => cell.done.push("end turn"),
      ...scene.worker,
    });
  }

  return cell;
}
