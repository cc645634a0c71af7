import {
  agentCapabilities,
  capabilitySource,
  frameworkCapabilities,
  masterCapabilities,
} from "../../core/mesos/api/capabilities";
import { everyCall, type CallApi } from "../../core/mesos/api/calls";
import { everyField } from "../../core/mesos/api/fields";
import { wireChanges } from "../../core/mesos/changes/wire";
import { allVersions } from "../../core/mesos/versions";
import { rangeText } from "./ranges";
import type { TopicProvider } from "./topic";

const paths: Readonly<Record<CallApi, string>> = {
  scheduler: "/api/v1/scheduler of a master, for frameworks",
  executor: "/api/v1/executor of an agent, for executors",
  master: "/api/v1 of a master, for operators",
  agent: "/api/v1 of an agent, for operators",
};

/** `explain` topics for the v1 API calls, such as `UPDATE_FRAMEWORK`. */
export const callSubject: TopicProvider = {
  kind: "call",
  find(word) {
    const rows = everyCall.filter(({ type }) => type === word.toUpperCase());
    const [first] = rows;
    if (first === undefined) return undefined;
    return {
      kind: "call",
      name: first.type,
      title: "a call of the v1 API",
      facts: rows.map(({ api, range, source }) => ({
        label: api,
        text: `${rangeText([range])}, at ${paths[api]}`,
        source,
      })),
    };
  },
  names: () => [...new Set(everyCall.map(({ type }) => type))],
};

/**
 * `explain` topics for message fields and enum values, such as `max_completion_time`, `TaskInfo.limits` and
 * `TASK_GONE`.
 */
export const fieldSubject: TopicProvider = {
  kind: "field",
  find(word) {
    const wanted = word.toLowerCase();
    const rows = everyField.filter(({ of, name }) =>
      [name, `${of}.${name}`].some((one) => one.toLowerCase() === wanted),
    );
    const [first] = rows;
    if (first === undefined) return undefined;
    return {
      kind: "field",
      name: first.name,
      title: "a field or a value in messages of the v1 API",
      facts: [
        ...rows.map(({ of, ranges, source }) => ({ label: of, text: rangeText(ranges), source })),
        // Also show when Mesos started to send the field, which may be later than the release that defined it.
        ...wireChanges()
          .filter(({ fact }) => first.name.includes("_") && fact.split(/\W+/).includes(first.name))
          .map(({ since, fact, source }) => ({ label: `since ${since}`, text: fact, source })),
      ],
    };
  },
  names: () => [...new Set(everyField.map(({ name }) => name))],
};

const holders = {
  framework: frameworkCapabilities,
  master: masterCapabilities,
  agent: agentCapabilities,
} as const;

/** `explain` topics for the capabilities of frameworks, masters and agents, such as `PARTITION_AWARE`. */
export const capabilitySubject: TopicProvider = {
  kind: "capability",
  find(word) {
    const name = word.toUpperCase();
    const facts = Object.entries(holders).flatMap(([holder, capabilities]) => {
      const tags = allVersions().flatMap(({ tag }) => (capabilities(tag).includes(name) ? [tag] : []));
      const first = tags[0];
      const last = tags.at(-1);
      return first === undefined || last === undefined
        ? []
        : [{ label: `${holder}s`, text: rangeText([[first, last]]), source: capabilitySource }];
    });
    return facts.length === 0
      ? undefined
      : {
          kind: "capability",
          name,
          title: "something that a framework, a master or an agent says it can do",
          facts,
        };
  },
  names: () => {
    const newest = allVersions().at(-1)?.tag ?? "";
    return [...new Set(Object.values(holders).flatMap((capabilities) => capabilities(newest)))];
  },
};
