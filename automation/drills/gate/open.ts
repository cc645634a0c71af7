import type { MessageMoment } from "../../../core/model/spec/drill-spec";
import { errorMessage, PreconditionError } from "../../../core/base/errors";
import { within } from "../../../core/base/wait";
import { tlsMode } from "../../../core/mesos/flags/ssl";
import { mesosKind } from "../../../core/model/mesos-kind";
import type { ClusterPlan, ReadinessNode } from "../../../core/model/plan";
import { messageDefinitions } from "../../observation/recorder/message-definitions";
import type { FaultSite } from "../network-tools";
import { Gate } from "./gate";
import { readTlsIdentity, TlsSockets } from "./tls-sockets";
import { Wire } from "./wire";

/** A gate in front of a master. Disposing of it ends the connections that still pass through it. */
export interface OpenGate extends AsyncDisposable {
  readonly gate: Gate;
  readonly master: ReadinessNode;
  /** Resolves when the gate is gone, as it is once its master has died. */
  readonly ended: Promise<unknown>;
}

const startSeconds = 60;

/**
 * Puts a gate in front of the leading master. It sees only the connections that are made from now on.
 * @throws PreconditionError if the engine does not allow that
 */
export async function openGate(
  plan: ClusterPlan,
  master: ReadinessNode,
  moment: MessageMoment,
  { tools, signal }: Pick<FaultSite, "tools"> & { readonly signal: AbortSignal },
): Promise<OpenGate> {
  const definitions = await messageDefinitions(plan).catch(errorMessage);
  const container = plan.containers.find(({ key, env }) => key === master.key && tlsMode(env) !== "off");
  const identity =
    container && mesosKind([container]) !== "simulated" ? await readTlsIdentity(container) : undefined;
  const wire = await Wire.start(plan, master, tools[master.host] ?? "");
  const tls = identity && new TlsSockets(wire, identity, (line) => wire.logKey(line));
  const gate = new Gate(moment, tls ?? wire, definitions);
  wire.events = tls ?? gate;
  if (tls !== undefined) tls.events = gate;
  const close = (): Promise<void> => wire[Symbol.asyncDispose]();
  const hasStarted = await within(wire.started, startSeconds, () => false, signal);
  if (hasStarted) return { gate, master, ended: wire.ended, [Symbol.asyncDispose]: close };
  await close();
  signal.throwIfAborted();
  throw new PreconditionError(
    `the messages of ${master.key} cannot be intercepted: ${await wire.ended}\nsee docs/drills.md for what each fault needs`,
  );
}
