import { allRules, findRule } from "../../core/config/compatibility/rules";
import { dangers, findDanger } from "../../core/mesos/dangers";
import { endpointGuard, everyEndpoint, type EndpointRow } from "../../core/mesos/api/endpoints";
import { loadBalancer, loadBalancers } from "../../core/mesos/services/load-balancers";
import {
  marathonKnownBad,
  marathonLibmesos,
  marathonLine,
  marathonLines,
} from "../../core/mesos/services/marathon";
import {
  mesosDnsBuilt,
  mesosDnsKeys,
  mesosDnsRelease,
  mesosDnsReleases,
} from "../../core/mesos/services/mesos-dns";
import { metrics } from "../../core/mesos/api/metrics";
import { zookeeperLine, zookeeperLines, zookeeperGuarantee } from "../../core/mesos/services/zookeeper";
import { allVersions, findVersion, inRange } from "../../core/mesos/versions";
import { rangeText } from "./ranges";
import type { TopicProvider } from "./topic";

const verdictTexts = {
  refuse: "refused: it is known not to work",
  warn: "warning: it works poorly, or not as written",
  unknown: "unknown: it is not known to work",
} as const;

/** `explain` topics for the compatibility rules, looked up by id. */
export const ruleSubject: TopicProvider = {
  kind: "rule",
  find(word) {
    const rule = findRule(word.toLowerCase());
    if (rule === undefined) return undefined;
    const { id, title, verdict, retired = false, fact, source } = rule;
    return {
      kind: "rule",
      name: id,
      title,
      facts: [
        { label: "verdict", text: retired ? "none: the rule no longer applies" : verdictTexts[verdict] },
        { label: "fact", text: fact, source },
        {
          label: "overrule",
          text: `allow: [${id}]${retired ? " is no longer needed" : "; the override appears in every report"}`,
        },
      ],
    };
  },
  names: () => allRules().map(({ id }) => id),
};

/** `explain` topics for risky cluster changes that the user must confirm, looked up by id. */
export const dangerSubject: TopicProvider = {
  kind: "danger",
  find(word) {
    const danger = findDanger(word.toLowerCase());
    if (danger === undefined) return undefined;
    const { id, title, fact, source } = danger;
    return {
      kind: "danger",
      name: id,
      title,
      facts: [
        { label: "fact", text: fact, source },
        { label: "confirm", text: `confirm: [${id}]` },
      ],
    };
  },
  names: () => dangers().map(({ id }) => id),
};

/** `explain` topics for HTTP endpoints, such as `/state` and `/master/state.json`. */
export const endpointSubject: TopicProvider = {
  kind: "endpoint",
  find(word) {
    if (!word.startsWith("/")) return undefined;
    const wanted = word.replace(/^\/(?:master|slave\(\d+\))(?=\/)/, "");
    const rows = everyEndpoint.filter(({ path }) => path === wanted);
    if (rows.length === 0) return undefined;
    return {
      kind: "endpoint",
      name: wanted,
      title: "a path of the HTTP API",
      facts: rows.flatMap(({ role, range, guard, source }) => [
        { label: role === "both" ? "both" : `${role}s`, text: rangeText([range]), source },
        {
          label: "closed by",
          text: guardText(guard, range),
          source: "apache/mesos docs/authentication.md",
        },
      ]),
    };
  },
  names: () => everyEndpoint.map(({ path }) => path),
};

/**
 * Lists the flags that enable authentication for an endpoint, oldest first, such as
 * `authenticate_http_readonly since 1.0.0-rc3`.
 */
function guardText(guard: EndpointRow["guard"], range: EndpointRow["range"]): string {
  const flags: [flag: string, first: string, last: string][] = [];
  for (const { tag } of allVersions().filter((version) => inRange(version.tag, range))) {
    const flag = endpointGuard(guard, tag);
    const open = flags.at(-1);
    if (flag === undefined) continue;
    if (open?.[0] === flag) open[2] = tag;
    else flags.push([flag, tag, tag]);
  }
  if (flags.length === 0) return "nothing: anybody may ask";
  return flags.map(([flag, first, last]) => `${flag} ${rangeText([[first, last]])}`).join(", ");
}

/** `explain` topics for the metrics in `/metrics/snapshot`. */
export const metricSubject: TopicProvider = {
  kind: "metric",
  find(word) {
    const row = metrics().find(({ key }) => key === word);
    if (row === undefined) return undefined;
    const { key, range, use, source } = row;
    const facts = [
      { label: "there", text: rangeText([range]), source },
      { label: "means", text: use },
    ];
    return { kind: "metric", name: key, title: "a key of /metrics/snapshot", facts };
  },
  names: () => metrics().map(({ key }) => key),
};

/** `explain` topics for Marathon releases and release lines. */
export const marathonSubject: TopicProvider = {
  kind: "marathon",
  find(word) {
    const line = marathonLine(word);
    const isOfMesos = word.includes("..") || findVersion(word.replace(/^v/, ""))?.kind === "clusterd";
    if (line === undefined || isOfMesos) return undefined;
    const bad = marathonKnownBad(word);
    const libmesos = /^v?\d+\.\d+$/.test(word)
      ? line.libmesos.map(([since, version]) => `${version} from ${since} on`).join(", ")
      : marathonLibmesos(word);
    return {
      kind: "marathon",
      name: word.replace(/^v/, ""),
      title: `Marathon of the line ${line.line}`,
      facts: [
        { label: "libmesos", text: libmesos ?? "not known", source: line.source },
        { label: "wants", text: `Mesos ${line.recommended} or newer`, source: line.source },
        ...(line.minimum === undefined
          ? []
          : [
              { label: "needs", text: `Mesos ${line.minimum}; below, ${line.failsBy ?? "it does not work"}` },
            ]),
        ...(bad === undefined
          ? []
          : [{ label: "careful", text: `its image cannot start: ${bad.why}`, source: bad.source }]),
      ],
    };
  },
  names: () => marathonLines.map(({ line }) => line),
};

/** `explain` topics for Mesos-DNS releases. */
export const mesosDnsSubject: TopicProvider = {
  kind: "mesos-dns",
  find(word) {
    const release = mesosDnsRelease(word);
    if (release === undefined) return undefined;
    const old = release.statePath.endsWith(".json");
    return {
      kind: "mesos-dns",
      name: release.version,
      title: "a tag of Mesos-DNS",
      facts: [
        {
          label: "fetches",
          text: `${release.statePath}: Mesos ${old ? "up to 1.7.3" : "0.25.0 and newer"}`,
          source: release.source,
        },
        ...(release.version === mesosDnsBuilt
          ? [
              {
                label: "patched",
                text: "for Mesos 1.8 and newer we build it with one change, so that it fetches /master/state",
                source: "https://github.com/mesosphere/mesos-dns/issues/538",
              },
            ]
          : []),
        { label: "config", text: mesosDnsKeys(release.version).join(", "), source: release.source },
        {
          label: "careful",
          text: "any other key in its config is ignored silently",
          source: release.source,
        },
      ],
    };
  },
  names: () => mesosDnsReleases.map(({ version }) => version),
};

/** `explain` topics for ZooKeeper release lines. */
export const zookeeperSubject: TopicProvider = {
  kind: "zookeeper",
  find(word) {
    const line = zookeeperLine(word.replace(/^v/, ""));
    if (line === undefined) return undefined;
    const { traits, minor, source } = line;
    return {
      kind: "zookeeper",
      name: word,
      title: `ZooKeeper of the line ${minor}`,
      facts: [
        {
          label: "servers",
          text: traits.dynamicConfig
            ? "in a file of their own, which can be changed while they run"
            : "in zoo.cfg, fixed while they run",
          source,
        },
        {
          label: "clients",
          text: `${traits.serves34 ? "covers" : "does not cover"} the 3.4 client in Mesos; ${zookeeperGuarantee.fact}`,
          source: zookeeperGuarantee.source,
        },
      ],
    };
  },
  names: zookeeperLines,
};

/** `explain` topics for the load balancer programs that configure HAProxy from Marathon. */
export const loadBalancerSubject: TopicProvider = {
  kind: "load-balancer",
  find(word) {
    const found = loadBalancer(word);
    if (found === undefined) return undefined;
    const { name, modes, marathonSince, staleSeconds, source } = found;
    return {
      kind: "load-balancer",
      name,
      title: "it turns Marathon's tasks into an HAProxy configuration",
      facts: [
        ...modes.map((mode) => ({
          label: mode,
          text:
            marathonSince[mode] === undefined ? "any Marathon" : `Marathon ${marathonSince[mode]} or newer`,
          source,
        })),
        ...(staleSeconds === undefined
          ? []
          : [{ label: "late", text: `up to ${staleSeconds} s behind`, source }]),
      ],
    };
  },
  names: () => loadBalancers.map(({ name }) => name),
};
