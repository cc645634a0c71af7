import { existsSync, readFileSync, rmSync } from "node:fs";
import * as path from "node:path";
import type { EngineEvent, Stack } from "@pulumi/pulumi/automation";
import type { ClusterSpec } from "../../config/spec";
import type { ResourceKind } from "../../plan/changes/types";
import { kindOf, typeAndName } from "../../plan/logical-names";
import type { PreparedCluster } from "../../plan/prepared-cluster";
import type { ClusterPlan, SshHostPlan } from "../../plan/types";
import { docker } from "../../engine/docker";
import type { NotReady } from "../../readiness/prove";
import { newClusterVariable, reportVariable } from "../../readiness/variables";
import { readyToChange } from "./before-change";
import { endForgotten } from "./forgotten-processes";
import { declareCluster, machinesOf } from "./program";
import { notReady, proveAgain, readyWithApps, type OnCreation, type Progress } from "./prove-again";
import { letIn, machinesAway } from "../hosts/gcp/ssh-access";
import { mayDiffer } from "../inventory/drift";
import { isKnown } from "../pulumi/backend";
import { readRecord, recordCluster } from "../inventory/cluster-record";
import { withoutDeadAgent } from "../pulumi/ssh-agent";
import { onHosts } from "../inventory/all-engines";
import { recordedHosts } from "../inventory/host-record";
import { located } from "../inventory/host-addresses";
import { unlessLost } from "../pulumi/lost-program";
import { lockHolder, otherHolder } from "../pulumi/stack-lock";
import { isPrecondition } from "../../engine/precondition";
import { errorText, isLocked, openStack, stackFolder } from "../pulumi/stack";
import { readContents } from "../system/secrets";
import type { UpOutcome } from "../worker/protocol";
import { contentsOf } from "../../plan/contents";

/** What bringing a cluster up came to; the stack is undefined where it could not even be made. */
export interface BroughtUp {
  readonly up: UpOutcome;
  readonly stack: Stack | undefined;
}

/** Brings a cluster up as a stack of its name, and waits until it is ready. */
export async function bringUp(prepared: PreparedCluster, options: Progress): Promise<BroughtUp> {
  const { spec, plan } = prepared;
  const report = path.join(stackFolder(spec.name), "readiness.json");
  rmSync(report, { force: true });
  const errors: string[] = [];
  const follow = progressOf(plan.containers.length, (phase, text) => {
    // Once there is a report, what readiness says is the reason, which the outcome brings.
    if (phase !== "ready" || !existsSync(report)) options.onProgress(phase, text);
  });
  let stack: Stack | undefined;
  try {
    // Read here first: from Pulumi's program a problem would come with a stack trace.
    readContents(contentsOf(spec));
    const isNew = isKnown(spec.name) === false;
    let leader: string | undefined;
    const program = async (): Promise<Record<string, unknown>> => {
      const outputs = await declareCluster(prepared, isNew);
      // Asking Pulumi for the outputs afterwards would start it twice more.
      return { ...outputs, leader: outputs.leader.apply((key) => (leader = key)) };
    };
    // An agent may take seconds to answer, which a cluster that was and stays on this machine need not wait for.
    const needsSsh = spec.target.kind !== "local" || recordedHosts(spec.name).length > 0;
    const opened = await openStack(spec.name, program, {
      ...(needsSsh ? await withoutDeadAgent() : {}),
      [reportVariable]: report,
      ...(isNew ? { [newClusterVariable]: plan.network?.name ?? "" } : {}),
      // Pulumi would write the whole state twice for each resource, to know what there is if it is killed. Of a new cluster on this
      // machine the labels say that, and `down` goes by them.
      ...(isNew && spec.target.kind === "local" ? { PULUMI_SKIP_CHECKPOINTS: "true" } : {}),
    });
    stack = opened.stack;
    const before = readRecord(spec.name)?.plan;
    if (opened.existed) {
      const onProgress = (line: string): void => options.onProgress("ready", line);
      await readyToChange(before, plan, { signal: options.signal, onProgress });
    }
    recordCluster(prepared);
    // An AbortSignal that is aborted already would be ignored.
    options.signal.throwIfAborted();
    if (opened.existed && spec.target.kind === "gcp" && (await silentHosts(located(plan))).length > 0) {
      await letIn(stack, () => machinesOf(prepared), options.signal);
      options.signal.throwIfAborted();
    }
    const update = async (refresh: boolean): Promise<void> => {
      const up = (signal: AbortSignal): Promise<unknown> =>
        opened.stack.up({
          signal,
          suppressOutputs: true,
          refresh,
          // By default Pulumi works on four things at once for each processor, and containers mostly wait for the engine.
          // A host's sshd refuses more than a few new connections at once.
          ...(spec.target.kind === "local" ? { parallel: 64 } : {}),
          onEvent: (event) => {
            follow(event);
            const text = errorText(event);
            // That is the end of what was wrong before.
            if (text !== undefined && text !== "update canceled") errors.push(text);
          },
        });
      await unlessLost(options.signal, up);
    };
    try {
      await update(opened.existed && (await mayDiffer(spec, before)));
    } catch (error) {
      if (!(await endForgotten(located(plan), errors))) throw error;
      errors.length = 0;
      await update(true);
    }
    // Where nothing changed Pulumi had nothing to prove.
    if (opened.existed) return { up: await proveAgain(prepared, options), stack };
    return { up: await readyWithApps(prepared, leader, options), stack };
  } catch (error) {
    const up = (await hostsAway(spec, located(plan), error)) ?? failure(error, spec.name, errors, report);
    return { up, stack };
  }
}

/** Where a host went away in the middle, that is the cause, whatever Pulumi or readiness said of its absence. */
async function hostsAway(
  { name, target }: ClusterSpec,
  plan: ClusterPlan,
  error: unknown,
): Promise<UpOutcome | undefined> {
  if (isPrecondition(error) || isLocked(error)) return undefined;
  const whys = await silentHosts(plan);
  if (whys.length === 0) return undefined;
  const cure = target.kind === "gcp" ? [machinesAway(name, target)] : [];
  const rest = "the other hosts keep what they have; when it is back, up creates the rest";
  return { kind: "precondition", message: [...whys, ...cure, rest].join("\n") };
}

/** Why hosts do not answer, a line for each that does not. */
async function silentHosts({ hosts }: ClusterPlan): Promise<string[]> {
  // Machines that were never made are not away.
  const remote = hosts.filter(
    (host): host is SshHostPlan => host.kind === "ssh" && host.login.address !== "",
  );
  const { unreachable } = await onHosts(remote, ({ engine }) => docker(["version"], { engine }), false);
  return unreachable.map(({ why }) => why);
}

/** @param report file of the readiness resource, which knows best why a cluster is not ready */
function failure(error: unknown, name: string, errors: readonly string[], report: string): UpOutcome {
  if (existsSync(report)) {
    return notReady(JSON.parse(readFileSync(report, "utf8")) as NotReady, name);
  }
  if (isPrecondition(error)) {
    return { kind: "precondition", message: error.message };
  }
  if (isLocked(error)) return { kind: "locked", message: lockedMessage(error, name) };
  const said = error instanceof Error ? error.message : String(error);
  return { kind: "error", message: errors.length > 0 ? [...new Set(errors)].join("\n") : said };
}

function lockedMessage(error: unknown, name: string): string {
  const pid = lockHolder(name);
  const holder = pid === undefined ? otherHolder(error) : `process ${pid}`;
  return holder === undefined
    ? `a process that was killed left the stack ${name} locked; remove the cluster with mesos-matrix down ${name}, then try again`
    : `${holder} is working on the stack ${name}; wait until it finishes`;
}

/** What brings an image to a host; what it says is news for people. */
const deliveryType = "mesos:hosts:ImageDelivery";

/** Operations after which a container is new. */
const made: ReadonlySet<string> = new Set(["create", "create-replacement", "replace"]);

/** Turns engine events into `3/9 containers`, then into what readiness says. */
function progressOf(total: number, onProgress: OnCreation): (event: EngineEvent) => void {
  let count = 0;
  const kindAt = (urn: string): ResourceKind | undefined => kindOf(...typeAndName(urn));
  return ({ resOutputsEvent, resourcePreEvent, diagnosticEvent }) => {
    const done = resOutputsEvent?.metadata;
    if (done !== undefined && made.has(done.op) && kindAt(done.urn) === "container")
      onProgress("create", `${++count}/${total} containers`);
    const begun = resourcePreEvent?.metadata;
    if (begun !== undefined && made.has(begun.op) && kindAt(begun.urn) === "readiness")
      onProgress("ready", "");
    const { urn = "", severity, message = "" } = diagnosticEvent ?? {};
    const text = message.trim();
    if (severity !== "info") return;
    // Standard output, which is a command's result, comes the same way as its progress.
    if (urn.includes(deliveryType)) {
      if (!text.startsWith("sha256:")) onProgress("images", text);
    } else if (["readiness", "app"].includes(kindAt(urn) ?? "") && !text.startsWith("{")) {
      onProgress("ready", text);
    }
  };
}
