// A message is recorded as arrived when it is captured. Only the end of the test shows which ones did not.
import { rewriteFile } from "../../core/system/rewrite-file";
import type { DrillOutcome } from "../observation/evidence/facts";
import { sentToExited, unansweredCalls, withDeliveries } from "../observation/exchange/delivery";
import { type Exchange, type Message, readExchange } from "../observation/exchange/message";
import { recordedCalls } from "../report/fault-moment";

/** The drills that close the master's connection to a driver that is still alive. */
const breakConnections = ["message-lost", "connection-cut"];

/** Returns a complete record's messages with what a drill, if there was one, knows about their delivery. */
function deliveriesIn(
  { messages, gaps }: Exchange,
  { result, crash }: Pick<DrillOutcome, "result" | "crash"> = {},
): Message[] {
  const from = Date.parse(result?.started ?? "");
  const to = Date.parse(result?.ended ?? "");
  const isComplete = gaps.every(({ minor }) => minor === true);
  const mayBeAlive = ({ at }: Message): boolean =>
    breakConnections.includes(result?.name ?? "") && Date.parse(at) >= from && Date.parse(at) <= to;
  const lost = [
    ...recordedCalls(result?.moment?.lost ?? [], messages),
    ...(isComplete ? [...unansweredCalls(messages, from, to), ...sentToExited(messages, mayBeAlive)] : []),
  ];
  return withDeliveries(messages, { messages: new Set(lost), crash });
}

/**
 * Corrects `arrived` and `process` in a finished record.
 * @throws Error if the file cannot be written
 */
export function correctDeliveries(file: string, drill: DrillOutcome | undefined): void {
  const exchange = readExchange(file);
  if (exchange === undefined) return;
  const corrected = new Map(
    deliveriesIn(exchange, drill).flatMap((message, index) => {
      const { arrived, process } = exchange.messages[index] ?? {};
      return arrived === message.arrived && process === message.process ? [] : [[message.id, message]];
    }),
  );
  if (corrected.size === 0) return;
  const inLine = (line: string): string => {
    const message = corrected.get(Number(/^\{"kind":"\w+","id":(\d+),/.exec(line)?.[1]));
    return message === undefined ? line : JSON.stringify(message);
  };
  rewriteFile(file, (block) => Buffer.from(block.toString().split("\n").map(inLine).join("\n")));
}
