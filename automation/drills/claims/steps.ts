import type { Step } from "../../../core/model/spec/drill-spec";
import { type Message, textAt } from "../../observation/exchange/message";
import { statusIn } from "../../observation/exchange/fields";

/** Names the messages of the test's frameworks as steps. It must get them in order. */
export class StepReader {
  /** The state in each update, by its uuid. */
  readonly #states = new Map<string, string>();

  stepOf(message: Message): Step | undefined {
    const { kind, type, body } = message;
    // The v1 API has no name for the messages with which libmesos authenticates.
    const isNamed = type !== "UNKNOWN" && type === type.toUpperCase();
    if ((kind !== "call" && kind !== "event") || !isOfTest(message) || !isNamed) return undefined;
    const status = statusIn(message);
    if (status !== undefined && status.uuid !== "") this.#states.set(status.uuid, status.state);
    const state = status?.state ?? this.#states.get(textAt(body, "acknowledge", "uuid"));
    return { kind, type, ...(state === undefined ? {} : { state }) };
  }
}

/** Whether a message is of a scheduler outside the cluster's nodes, unlike Marathon. Only those pass a drill's gate. */
export function isOfTest({ protocol, peer }: Message): boolean {
  return protocol !== "http" && peer === undefined;
}
