import { listAt, textAt, jsonAt } from "../../exchange/json";
import type { Json } from "../../exchange/message";

/** The texts of a task that may say which work it does, the most telling first. They may contain secrets. */
export type Traits = Readonly<Record<"command" | "name" | "id" | "settings", string>>;

const longest = 1000;

/**
 * Leaves out the task's host and ports. Both baselines tend to get the same ones, but a fault may well change them.
 * @param hostnames by agent id
 */
export function traitsOf(info: Json, hostnames: ReadonlyMap<string, string>): Traits {
  const parts = [info, jsonAt(info, "executor")];
  const agent = textAt(info, "agent_id", "value");
  const places = [agent, hostnames.get(agent) ?? ""].filter((place) => place !== "");
  const ranges = parts
    .flatMap((one) => listAt(one, "resources"))
    .flatMap((one) => listAt(one, "ranges", "range"));
  const isPort = (number: number): boolean =>
    ranges.some(
      (range) => Number(jsonAt(range, "begin")) <= number && number <= Number(jsonAt(range, "end")),
    );
  const joined = (texts: readonly string[]): string =>
    places
      .reduce((text, place) => text.replaceAll(place, ""), texts.join(" ").slice(0, longest))
      .replace(/\d+/g, (digits) => (isPort(Number(digits)) ? "" : digits));
  const commands = parts.flatMap((one) => [
    textAt(one, "container", "docker", "image"),
    textAt(one, "container", "mesos", "image", "docker", "name"),
    textAt(one, "command", "value"),
    ...listAt(one, "command", "arguments").map((argument) => textAt(argument)),
  ]);
  const settings = [
    ...listAt(info, "labels", "labels"),
    ...listAt(info, "command", "environment", "variables"),
  ];
  const data = Buffer.from(textAt(info, "data").slice(0, longest), "base64").toString();
  return {
    command: joined(commands),
    name: joined([textAt(info, "name")]),
    id: joined([textAt(info, "task_id", "value")]),
    settings: joined([...settings.map((one) => textAt(one, "value")), data]),
  };
}
