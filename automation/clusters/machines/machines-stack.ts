import type { EngineEvent } from "@pulumi/pulumi/automation";
import { errorMessage } from "../../../core/base/errors";
import type { MakeHosts } from "../../../components/hosts/declare-machines";
import { refusalOfUpdate } from "../../../core/hosts/gcp/refusals";
import { recordPool, recordStack } from "../../../core/inventory/cluster-record";
import { isPrecondition } from "../../../core/engine/failure";
import { withoutDeadAgent } from "../../../core/pulumi/ssh-agent";
import { errorText, openStack, skipOutputs } from "../../../core/pulumi/stack";
import { StackLockedError } from "../../../core/pulumi/stack-lock";
import type { HostsOrder } from "../../../core/hosts/gcp/hosts-order";
import type { UpOutcome } from "../../../core/pulumi/up-outcome";
import { subjectOf, typeAndName } from "../../../core/plan/logical-names";

/** Creates machines in a separate stack. */
export async function makeHostsStack(
  job: HostsOrder & { readonly program: string },
  { signal, onProgress }: { signal: AbortSignal; onProgress: (text: string) => void },
): Promise<UpOutcome> {
  const errors: string[] = [];
  try {
    const { makeHosts } = (await import(job.program)) as { makeHosts: MakeHosts };
    recordPool(job.name, job.ownership);
    const { stack } = await openStack(
      job.name,
      async () => ({ ...(await makeHosts(job)) }),
      await withoutDeadAgent(),
    );
    recordStack(job.name, job.ownership);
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
    return { kind: "ready" };
  } catch (error) {
    if (error instanceof StackLockedError)
      return { kind: "locked", message: `another process is creating ${job.name}` };
    const refusal = refusalOfUpdate(job.target, errors);
    if (refusal !== undefined) return { kind: "precondition", message: refusal };
    const thrownMessage = errorMessage(error);
    const message =
      errors.length > 0 && !isPrecondition(error) ? [...new Set(errors)].join("\n") : thrownMessage;
    return { kind: isPrecondition(error) ? "precondition" : "error", message };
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
