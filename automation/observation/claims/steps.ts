import type { Step } from "../../../config/drills/drill-spec";
import { textAt } from "../exchange/json";
import type { Message } from "../exchange/message";
import { statusIn } from "./fields";

/** Names the messages of the v1 HTTP API as steps. It must get them in order. */
export class StepReader {
  /** The state in each update, by its uuid. */
  readonly #states = new Map<string, string>();

  stepOf(message: Message): Step | undefined {
    const { kind, type, body } = message;
    if ((kind !== "call" && kind !== "event") || !isOfHttpApi(message) || type === "UNKNOWN")
      return undefined;
    const status = statusIn(message);
    if (status !== undefined && status.uuid !== "") this.#states.set(status.uuid, status.state);
    const state = status?.state ?? this.#states.get(textAt(body, "acknowledge", "uuid"));
    return { kind, type, ...(state === undefined ? {} : { state }) };
  }
}

/** Marathon uses libmesos, so a framework that passes this is the test's. */
export function isOfHttpApi({ protocol }: Message): boolean {
  return protocol === "json" || protocol === "protobuf";
}
