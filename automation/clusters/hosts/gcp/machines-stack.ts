import { pathToFileURL } from "node:url";
import type { EngineEvent, Stack } from "@pulumi/pulumi/automation";
import { errorMessage } from "../../../../engine/error-message";
import type { MakeHosts } from "./machines";
import { refusalOfUpdate } from "./refusals";
import { recordPool } from "../../inventory/cluster-record";
import { isPrecondition } from "../../../../engine/precondition";
import { withoutDeadAgent } from "../../pulumi/ssh-agent";
import { errorText, isLocked, openStack, skipOutputs } from "../../pulumi/stack";
import type { HostsOrder } from "./hosts-order";
import type { UpOutcome } from "../../pulumi/up-outcome";
import { subjectOf, typeAndName } from "../../../../plan/logical-names";

/**
 * Creates machines in a separate stack. In the result, `stack` is undefined if the stack itself could not be
 * created.
 */
export async function makeHostsStack(
  job: HostsOrder & { readonly program: string },
  { signal, onProgress }: { signal: AbortSignal; onProgress: (text: string) => void },
): Promise<{ readonly up: UpOutcome; readonly stack: Stack | undefined }> {
  const errors: string[] = [];
  let stack: Stack | undefined;
  try {
    const { makeHosts } = (await import(pathToFileURL(job.program).href)) as { makeHosts: MakeHosts };
    recordPool(job.name, job.ownership);
    const opened = await openStack(
      job.name,
      async () => ({ ...(await makeHosts(job)) }),
      await withoutDeadAgent(),
    );
    stack = opened.stack;
    skipOutputs(stack);
    signal.throwIfAborted();
    await stack.up({
      signal,
      suppressOutputs: true,
      showSecrets: false,
      onEvent: (event) => {
        const text = errorText(event);
        if (text !== undefined) errors.push(text);
        const made = machineOf(event);
        if (made !== undefined) onProgress(made);
      },
    });
    return { up: { kind: "ready" }, stack };
  } catch (error) {
    if (isLocked(error))
      return { up: { kind: "locked", message: `another process is creating ${job.name}` }, stack };
    const refusal = refusalOfUpdate(job.target, errors);
    if (refusal !== undefined) return { up: { kind: "precondition", message: refusal }, stack };
    const thrownMessage = errorMessage(error);
    const message =
      errors.length > 0 && !isPrecondition(error) ? [...new Set(errors)].join("\n") : thrownMessage;
    return { up: { kind: isPrecondition(error) ? "precondition" : "error", message }, stack };
  }
}

/** Returns a progress message if a Pulumi event shows that a machine has been created or prepared. */
function machineOf({ resOutputsEvent }: EngineEvent): string | undefined {
  const { urn = "", op = "" } = resOutputsEvent?.metadata ?? {};
  const [type, name] = typeAndName(urn);
  if (op !== "create") return undefined;
  if (type === "gcp:compute/instance:Instance") return `machine ${name} is created`;
  const machine = subjectOf("machine", name);
  return machine === undefined ? undefined : `machine ${machine} is prepared`;
}
