import { show } from "../../../core/validation/fault";
import { printable, printableLines } from "../../../core/base/text";
import { nearTopics, topicsOf, topicText } from "../../explain/explain";
import { answer, warn } from "../messages";

/**
 * `mesos-matrix explain WORD`: describes a flag, rule, version, image or other topic, including the Mesos
 * versions it applies to and the source of the information. If the word has several meanings, all are shown.
 * Exits with 2 if the word is unknown.
 */
export function explainCommand(word: string, options: { readonly json?: boolean }): number {
  const topics = topicsOf(word);
  if (topics.length === 0) {
    warn(unknown(word));
    return 2;
  }
  answer(options, topics, printableLines(topics.map(topicText).join("\n")));
  if (topics.length > 1 && options.json !== true) {
    const ways = topics.map(({ kind }) => `${kind}:${printable(word)}`);
    warn(`this word has ${topics.length} meanings; to see only one, write ${ways.join(" or ")}`);
  }
  return 0;
}

function unknown(word: string): string {
  const near = nearTopics(word).map(({ kind, name }) => `${name} (${kind})`);
  const remedy =
    near.length > 0
      ? `did you mean ${near.join(", ")}?`
      : "explain knows versions, flags, endpoints, calls, fields and metrics of Mesos, the keys and rules of our files, and our own terms";
  return `${show(word)} is not a known topic\n${remedy}`;
}
