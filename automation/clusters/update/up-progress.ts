import type { EngineEvent } from "@pulumi/pulumi/automation";
import { COMMAND, kindOf, type ResourceKind, typeAndName } from "../../../core/model/logical-names";
import type { OnCreation } from "./prove-again";

/** The component that uploads an image to a host. Its output is shown as progress. */
const deliveryType = "mesos:hosts:ImageDelivery";

/** The Pulumi operations that result in a new resource. */
const creatingOperations: ReadonlySet<string> = new Set(["create", "create-replacement", "replace"]);
/** The operations after which a container is as planned. */
const lastSteps: ReadonlySet<string> = new Set(["create", "create-replacement", "update", "same"]);

/**
 * Converts Pulumi's engine events to progress messages: first `3/9 containers`, then the readiness check's
 * output.
 */
export function progressOf(total: number, onProgress: OnCreation): (event: EngineEvent) => void {
  // A replacement has several steps, and an update may be repeated, so each container is counted by its URN.
  const finished = new Set<string>();
  // The end of a refresh is reported as `same` or `update`, so only a step's start tells what the step is.
  const steps = new Map<string, string>();
  let hasCreated = false;
  const kindAt = (urn: string): ResourceKind | undefined => kindOf(...typeAndName(urn));
  return ({ resOutputsEvent, resourcePreEvent, diagnosticEvent }) => {
    const begun = resourcePreEvent?.metadata;
    const done = resOutputsEvent?.metadata;
    if (begun !== undefined && kindAt(begun.urn) === "container") steps.set(begun.urn, begun.op);
    const step = steps.get(done?.urn ?? "") ?? "";
    if (done !== undefined && lastSteps.has(step) && !finished.has(done.urn)) {
      finished.add(done.urn);
      hasCreated ||= creatingOperations.has(step);
      if (hasCreated) onProgress("create", `${finished.size}/${total} containers`);
    }
    if (begun !== undefined && creatingOperations.has(begun.op) && kindAt(begun.urn) === "readiness")
      onProgress("ready", "");
    const { urn = "", severity, message = "" } = diagnosticEvent ?? {};
    const text = message.trim();
    if (severity !== "info") return;
    // Pulumi reports a command's stdout (an image id or JSON) in the same events as its progress messages.
    // Show only the progress.
    if (urn.includes(deliveryType)) {
      if (!/^(?:sha256:|sent )/.test(text)) onProgress("images", text);
    } else if (
      (["readiness", "app"].includes(kindAt(urn) ?? "") || typeAndName(urn)[1] === COMMAND.allApps) &&
      !text.startsWith("{")
    ) {
      onProgress("ready", text);
    }
  };
}
