import { termSubject } from "./term-topic";
import { nearestOf } from "../../core/base/nearest";
import { callSubject, capabilitySubject, fieldSubject } from "./api-topics";
import { flagSubject, variableSubject } from "./flag-topic";
import { imageSubject } from "./image-topic";
import { keySubject } from "./key-topic";
import {
  dangerSubject,
  endpointSubject,
  loadBalancerSubject,
  marathonSubject,
  mesosDnsSubject,
  metricSubject,
  ruleSubject,
  zookeeperSubject,
} from "./other-topics";
import type { TopicProvider, Topic } from "./topic";
import { unlistedTopics, versionSubject } from "./version-topic";

const subjects: readonly TopicProvider[] = [
  ...[flagSubject, variableSubject, ruleSubject, dangerSubject, versionSubject, imageSubject],
  ...[
    endpointSubject,
    callSubject,
    capabilitySubject,
    metricSubject,
    marathonSubject,
    mesosDnsSubject,
    zookeeperSubject,
    loadBalancerSubject,
    keySubject,
    fieldSubject,
    termSubject,
  ],
];

/**
 * Returns all topics that match a search term. An ambiguous term matches several topics.
 * @param word the search term, optionally prefixed with a topic kind, as in `marathon:1.4`
 */
export function topicsOf(word: string): Topic[] {
  const [, kind = "", rest = ""] = /^([a-z-]+):(.+)$/s.exec(word) ?? [];
  const chosen = subjects.filter((subject) => subject.kind === kind);
  const asked = chosen.length === 0 ? subjects : chosen;
  const found = asked.flatMap((subject) => subject.find(chosen.length === 0 ? word : rest) ?? []);
  if (asked.includes(versionSubject) && !found.some((topic) => topic.kind === "version"))
    found.unshift(...unlistedTopics(chosen.length === 0 ? word : rest, found.length > 0));
  // If several topics match, drop the protobuf fields. Many flags and config keys have the same name as a
  // field, and the user rarely means the field.
  const others = found.filter((topic) => topic.kind !== "term");
  return others.length > 1 ? found.filter((topic) => topic.kind !== "field") : found;
}

/** Suggestions for an unknown search term, closest first. */
export function nearTopics(word: string): { kind: string; name: string }[] {
  const bare = word.replace(/^-+|^MESOS_/i, "");
  const all = subjects.flatMap(({ kind, names }) => names().map((name) => ({ kind, name })));
  const near = nearestOf(
    bare,
    all.map(({ name }) => name),
    4,
  );
  return near.flatMap((name) => {
    const kind = all.find((one) => one.name === name)?.kind;
    return kind === undefined ? [] : [{ kind, name }];
  });
}

/** Formats a topic as a heading and one line per fact, with its source in parentheses. */
export function topicText({ kind, name, title, facts }: Topic): string {
  const labels = Math.max(...facts.map(({ label }) => label.length)) + 2;
  const lines = facts.map(({ label, text, source }) => {
    const whole = source === undefined ? text : `${text} (${source})`;
    return `  ${label.padEnd(labels)}${whole}`;
  });
  return [`${kind} ${name}: ${title}`, ...lines, ""].join("\n");
}
