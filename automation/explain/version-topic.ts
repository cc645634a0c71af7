import { amongKnownVersions, versionInName } from "../../core/model/spec/version-order";
import {
  agentCapabilities,
  capabilitySource,
  frameworkCapabilities,
  masterCapabilities,
} from "../../core/mesos/api/capabilities";
import { everyEndpoint, type EndpointRow } from "../../core/mesos/api/endpoints";
import { everyCall } from "../../core/mesos/api/calls";
import { fieldsAdded } from "../../core/mesos/api/fields";
import { envRules, type EnvRule } from "../../core/mesos/flags/env-rules";
import { dockerCliMinimum, hostRequirements, wantsOldDockerCli } from "../../core/mesos/host-needs";
import { apacheLibrary } from "../../core/mesos/images/apache";
import { clusterdPackages } from "../../core/mesos/images/clusterd";
import { vendorImage, vendors } from "../../core/mesos/images/images";
import { isolatorsOf, isolatorSource } from "../../core/mesos/isolators";
import { marathonLines } from "../../core/mesos/services/marathon";
import { metrics } from "../../core/mesos/api/metrics";
import { upgradesBetween } from "../../core/mesos/upgrades";
import {
  allVersions,
  atLeast,
  findVersion,
  inRange,
  isVersion,
  tagKind,
  releaseOf,
  rulesOf,
  twinOf,
  type MesosVersion,
} from "../../core/mesos/versions";
import { wireChanges } from "../../core/mesos/changes/wire";
import { bundledZookeeperClient } from "../../core/mesos/services/zookeeper";
import { flagChanges } from "./flag-topic";
import type { TopicLine, TopicProvider, Topic } from "./topic";

const tags = allVersions().map(({ tag }) => tag);

/**
 * `explain` topics for Mesos versions. A version can be given as `1.8.0`, `v1.8.0-rc3`, `1.8` (the newest 1.8.x),
 * `master`, or a tagged commit. A range such as `1.5.3..1.6.1` lists the changes between two versions.
 */
export const versionSubject: TopicProvider = {
  kind: "version",
  find(word) {
    if (word.includes("..")) return betweenTopic(word);
    const bare = word.replace(/^v/, "");
    const found = versionOf(bare);
    if (found === undefined) return undefined;
    const topic = versionTopic(found);
    return found.tag === bare || !bare.includes(".")
      ? topic
      : { ...topic, title: `${topic.title}, the newest of ${bare}` };
  },
  names: () => tags,
};

/**
 * Explains a version that the table lacks. Marathon and ZooKeeper number their releases alike, so if the word has
 * another meaning, it counts as a version of Mesos only if it has a suffix or is the next patch release.
 */
export function unlistedTopics(word: string, hasOtherMeaning: boolean): Topic[] {
  const name = word.replace(/^v/, "");
  const previous = name.replace(/\d+$/, (patch) => String(Number(patch) - 1));
  const isLikely = !hasOtherMeaning || /[-+]/.test(name) || findVersion(previous) !== undefined;
  return isLikely ? [unlistedTopic(name) ?? []].flat() : [];
}

function versionOf(word: string): MesosVersion | undefined {
  return findVersion(word) ?? newestOf(word) ?? versionOfCommit(word);
}

/** Builds the topic that lists the changes between two versions, which may be given in either order. */
function betweenTopic(word: string): Topic | undefined {
  const words = word.split("..").map((end) => end.replace(/^v/, ""));
  const ends = words.map((end) => versionOf(end)?.tag ?? end);
  const [older, newer] = amongKnownVersions(ends).filter((name) => ends.includes(name));
  if (ends.length !== 2 || older === undefined || newer === undefined) return undefined;
  const facts = [
    ...[older, newer].flatMap(rulesFacts),
    ...changesSince(versionInName(older), versionInName(newer)),
  ];
  return {
    kind: "version",
    name: `${older}..${newer}`,
    title: `what changed after ${older}, up to ${newer}`,
    facts:
      facts.length > 0
        ? facts
        : [{ label: "nothing", text: "no change of flags, paths or messages is known" }],
  };
}

/** Describes a version that the table lacks, or a commit by its name on an axis. */
function unlistedTopic(name: string): Topic | undefined {
  const version = versionInName(name);
  if (!isVersion(version)) return undefined;
  const packages = tagKind(version) === "clusterd" ? "clusterd, " : "";
  return {
    kind: "version",
    name,
    title: "a build of Mesos that is not in our tables",
    facts: [
      ...rulesFacts(name),
      ...(name === version ? [{ label: "reports", text: `${releaseOf(version)} as its version` }] : []),
      { label: "flags", text: "checked against the --help of its image" },
      {
        label: "image",
        text: `${packages}custom, archive, build, deb or installTree`,
        source: "mesos-matrix docs/candidates.md",
      },
    ],
  };
}

function rulesFacts(name: string): TopicLine[] {
  const tag = rulesOf(versionInName(name))?.tag ?? name;
  return tag === name
    ? []
    : [{ label: "rules", text: `the rules of ${tag} apply to ${name}, whose own changes are unknown` }];
}

function newestOf(line: string): MesosVersion | undefined {
  if (!/^\d+\.\d+$/.test(line)) return undefined;
  return allVersions().findLast(({ tag, kind }) => tag.startsWith(`${line}.`) && kind === "release");
}

/** Finds the tag for a commit. If a release and its last release candidate share the commit, returns the release. */
function versionOfCommit(hash: string): MesosVersion | undefined {
  if (!/^[0-9a-f]{7,40}$/.test(hash)) return undefined;
  return allVersions().findLast(({ commit }) => hash.startsWith(commit) || commit.startsWith(hash));
}

function versionTopic(version: MesosVersion): Topic {
  const { tag, kind, date, commit, reports } = version;
  const before = predecessor(tag);
  const twin = twinOf(tag);
  const candidates = tags.filter((one) => one.startsWith(`${tag}-rc`));
  return {
    kind: "version",
    name: tag,
    title: titleOf(version),
    facts: [
      {
        label: "commit",
        text: `${commit} of ${date}`,
        source: `https://github.com/${kind === "clusterd" ? "m3scluster/clusterd" : "apache/mesos"}/commit/${commit}`,
      },
      {
        label: "reports",
        text: `${reports} as its version${tag === reports ? "" : ", which is not unique to it"}`,
      },
      ...(twin === undefined ? [] : [{ label: "same commit", text: `${twin}; the two share their images` }]),
      ...(candidates.length === 0 ? [] : [{ label: "candidates", text: candidates.join(", ") }]),
      ...imageFacts(tag),
      ...(before === undefined
        ? environment(envRules(tag))
        : [
            { label: "before", text: `${before}; "new" and "gone" compare with it` },
            ...changesSince(before, tag),
          ]),
      ...behaviour(tag),
    ],
  };
}

function titleOf({ tag, kind, reports }: MesosVersion): string {
  const after = tag.slice(reports.length);
  switch (kind) {
    case "master":
      return "the master branch of Mesos, which would have been 1.12.0";
    case "candidate":
      return `candidate ${after.slice("-rc".length)} for the release ${reports} of Mesos`;
    case "clusterd":
      return `release ${after.slice(1)} of Clusterd, which continues where Apache's releases end`;
    case "release":
      return "a release of Mesos";
  }
}

/** Returns the previous patch release. If there is none, returns the newest release of an earlier line. */
function predecessor(tag: string): string | undefined {
  const release = tag.replace(/-rc\d+$/, "");
  return tags.findLast((one) => one !== tag && !one.includes("-rc") && one !== release && atLeast(tag, one));
}

function imageFacts(tag: string): TopicLine[] {
  const known = vendors.flatMap((vendor) => {
    const image = vendorImage(vendor, "master", tag);
    return image === undefined
      ? []
      : [{ label: "image", text: `${vendor}: ${image.repository}:${image.tag}` }];
  });
  const library = apacheLibrary(tag);
  const built =
    library === undefined
      ? []
      : [{ label: "image", text: `apache: built here; ${library.fact}`, source: library.source }];
  const packages = clusterdPackages(tag);
  const installed =
    packages === undefined
      ? []
      : [{ label: "image", text: `clusterd: built here; ${packages.fact}`, source: packages.source }];
  const all = [...known, ...built, ...installed];
  return all.length > 0
    ? all
    : [{ label: "image", text: "no real one is known; an image of your own, or the simulator" }];
}

/** Lists what has been added and removed since an older version. */
function changesSince(before: string, tag: string): TopicLine[] {
  const source = "apache/mesos src/master/flags.cpp, src/slave/flags.cpp";
  const flags = (["master", "agent"] as const).flatMap((role) => {
    const { added, gone } = flagChanges(role, before, tag);
    return [list(`new ${role} flags`, added, source), list(`gone ${role} flags`, gone, source)].flat();
  });
  const news = (row: { range: EndpointRow["range"] }): boolean =>
    atLeast(tag, row.range[0]) && inRange(tag, row.range) && !atLeast(before, row.range[0]);
  const lost = (row: { range: EndpointRow["range"] }): boolean =>
    inRange(before, row.range) && !inRange(tag, row.range);
  const paths = (test: typeof news): string[] => [
    ...new Set(everyEndpoint.filter(test).map(({ path }) => path)),
  ];
  const isolators = tags
    .filter((one) => one.endsWith(".0-rc1") && atLeast(tag, one) && !atLeast(before, one))
    .flatMap((one) => isolatorsOf(one.replace("-rc1", "")));
  const capabilities = (holder: string, of: (version: string) => string[]): string[] =>
    of(tag).flatMap((name) => (of(before).includes(name) ? [] : `${name} (${holder})`));
  return [
    ...wireChanges()
      .filter(({ since }) => atLeast(tag, since) && !atLeast(before, since))
      .map(({ fact, source: at }) => ({ label: "new", text: fact, source: at })),
    ...upgradesBetween(before, tag).map(({ fact, concerns, source: at }) => ({
      label: "upgrade",
      text: `${concerns}: ${fact}`,
      source: at,
    })),
    ...list("new paths", paths(news), "apache/mesos src/master/master.cpp, src/slave/slave.cpp"),
    ...list("gone paths", paths(lost), "apache/mesos src/master/master.cpp, src/slave/slave.cpp"),
    ...list(
      "new calls",
      everyCall.filter(news).map(({ api, type }) => `${type} (${api})`),
      "apache/mesos include/mesos/v1/scheduler/scheduler.proto, include/mesos/v1/master/master.proto",
    ),
    ...list(
      "new fields",
      fieldsAdded(before, tag).map(({ of, name }) => `${of}.${name}`),
      "apache/mesos include/mesos/v1/mesos.proto, include/mesos/v1/scheduler/scheduler.proto, include/mesos/v1/executor/executor.proto",
    ),
    ...list(
      "new metrics",
      metrics()
        .filter(news)
        .map(({ key }) => key),
      "apache/mesos docs/monitoring.md",
    ),
    ...list("new isolators", isolators, isolatorSource),
    ...list(
      "new capabilities",
      [
        ...capabilities("framework", frameworkCapabilities),
        ...capabilities("agent", agentCapabilities),
        ...capabilities("master", masterCapabilities),
      ],
      capabilitySource,
    ),
    ...flags,
    ...environment(envRules(tag).filter((rule) => !envRules(before).includes(rule))),
  ];
}

function environment(rules: readonly EnvRule[]): TopicLine[] {
  return rules.map(({ fact, source }) => ({ label: "environment", text: fact, source }));
}

/** Describes how a Mesos version behaves, including behaviour that has not changed since earlier versions. */
function behaviour(tag: string): TopicLine[] {
  const marathon = marathonLines.filter(
    ({ recommended, minimum }) => atLeast(tag, minimum ?? recommended) && atLeast(tag, recommended),
  );
  const cli = wantsOldDockerCli(tag) ? hostRequirements.oldDockerCli : undefined;
  return [
    {
      label: "zookeeper",
      text: `carries the client ${bundledZookeeperClient(tag)}`,
      source: "apache/mesos 3rdparty/versions.am",
    },
    {
      label: "docker",
      text: cli?.fact ?? `its docker containerizer needs a client of ${dockerCliMinimum(tag)} or newer`,
      source: hostRequirements.oldDockerCli.source,
    },
    ...(marathon.length === 0
      ? []
      : [
          {
            label: "marathon",
            text: `not older than what Marathon ${marathon.map(({ line }) => line).join(", ")} recommends`,
            source: "mesosphere/marathon docs/docs/mesos-compatibility.md",
          },
        ]),
  ];
}

function list(label: string, words: readonly string[], source: string): TopicLine[] {
  return words.length === 0 ? [] : [{ label, text: words.join(", "), source }];
}
