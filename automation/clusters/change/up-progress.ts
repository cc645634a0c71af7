import type { EngineEvent } from "@pulumi/pulumi/automation";
import type { ResourceKind } from "../../../plan/changes/types";
import { kindOf, typeAndName } from "../../../plan/logical-names";
import type { OnCreation } from "./prove-again";

/** The component that uploads an image to a host. Its output is shown as progress. */
const deliveryType = "mesos:hosts:ImageDelivery";

/** The Pulumi operations that result in a new container. */
const creatingOperations: ReadonlySet<string> = new Set(["create", "create-replacement", "replace"]);

/**
 * Converts Pulumi's engine events to progress messages: first `3/9 containers`, then the readiness check's
 * output.
 */
export function progressOf(total: number, onProgress: OnCreation): (event: EngineEvent) => void {
  let count = 0;
  const kindAt = (urn: string): ResourceKind | undefined => kindOf(...typeAndName(urn));
  return ({ resOutputsEvent, resourcePreEvent, diagnosticEvent }) => {
    const done = resOutputsEvent?.metadata;
    if (done !== undefined && creatingOperations.has(done.op) && kindAt(done.urn) === "container")
      onProgress("create", `${++count}/${total} containers`);
    const begun = resourcePreEvent?.metadata;
    if (begun !== undefined && creatingOperations.has(begun.op) && kindAt(begun.urn) === "readiness")
      onProgress("ready", "");
    const { urn = "", severity, message = "" } = diagnosticEvent ?? {};
    const text = message.trim();
    if (severity !== "info") return;
    // Pulumi reports a command's stdout (an image id or JSON) in the same events as its progress messages.
    // Show only the progress.
    if (urn.includes(deliveryType)) {
      if (!text.startsWith("sha256:")) onProgress("images", text);
    } else if (["readiness", "app"].includes(kindAt(urn) ?? "") && !text.startsWith("{")) {
      onProgress("ready", text);
    }
  };
}
