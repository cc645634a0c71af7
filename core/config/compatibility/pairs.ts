import { loadBalancer } from "../../mesos/services/load-balancers";
import {
  marathonKnownBad,
  marathonLibmesos,
  marathonLine,
  marathonLines,
} from "../../mesos/services/marathon";
import {
  isPatchedMesosDns,
  mesosDnsBuilt,
  mesosDnsRelease,
  mesosDnsReleases,
  type MesosDnsChoice,
} from "../../mesos/services/mesos-dns";
import { servesEndpoint } from "../../mesos/api/endpoints";
import { atLeast, findVersion } from "../../mesos/versions";
import { masterInfoLabel, readableLabels } from "../../mesos/changes/wire";
import { fromOneMaster } from "../../mesos/upgrades";
import type { RuleInfo } from "../../model/spec/rule";

/** An incompatibility between two components, such as Marathon and Mesos. */
export interface PairFinding extends RuleInfo {
  readonly why: string;
  readonly remedy: string;
}

const compatibility = "mesosphere/marathon docs/docs/mesos-compatibility.md";

const rules = {
  unknownRelease: info(
    "marathon-unknown",
    "nothing is known about this release of Marathon",
    "unknown",
    `the release lines known here are ${marathonLines.map(({ line }) => line).join(", ")}`,
    "mesosphere/marathon changelog.md",
  ),
  broken: info(
    "marathon-image-broken",
    "a published image of Marathon that cannot start",
    "refuse",
    "some published images of Marathon lack a library that their libmesos needs",
    "https://github.com/mesosphere/marathon/issues/6104",
  ),
  tooOld: info(
    "marathon-master-too-old",
    "Marathon declares a newer Mesos as its minimum",
    "refuse",
    "Marathon from 1.3 on declares the oldest master that it works with; from 1.4 on it reads the master's version and exits",
    `${compatibility}, src/main/scala/mesosphere/mesos/LibMesos.scala`,
  ),
  blind: info(
    "marathon-cannot-find-leader",
    "the libmesos in Marathon cannot read the leader's node",
    "refuse",
    "masters from 0.24 on write json.info_ nodes to ZooKeeper, and a libmesos before 0.23, as in Marathon up to 0.10, knows only info_",
    "apache/mesos src/master/detector.cpp, docs/upgrades.md",
  ),
  below: info(
    "marathon-below-recommended",
    "Marathon recommends a newer Mesos",
    "warn",
    "besides the minimum, Marathon's documentation recommends a newer Mesos for every release line",
    compatibility,
  ),
  untested: info(
    "marathon-untested",
    "this Marathon is not known to work with a much newer Mesos",
    "unknown",
    "Marathon declares no newest Mesos; Mesos promises that clients and masters of 1.x work together, and says nothing of a libmesos of 0.x with masters of 1.x",
    "apache/mesos docs/versioning.md",
  ),
  dns: info(
    "mesos-dns-no-state",
    "Mesos-DNS asks for a path that the masters do not serve",
    "refuse",
    "Mesos-DNS up to 0.6.0 fetches /master/state.json, which Mesos 1.8 removed; from 0.7.0-rc1 on it fetches /master/state, which was added in Mesos 0.25, and so does our patched build of 0.6.0",
    "mesosphere/mesos-dns records/generator.go, records/state/client/cli.go",
  ),
  dnsUnknown: info(
    "mesos-dns-unknown",
    "nothing is known about this release of Mesos-DNS",
    "unknown",
    `the tags known here are ${mesosDnsReleases.map(({ version }) => version).join(", ")}`,
    "https://github.com/mesosphere/mesos-dns/tags",
  ),
  stream: info(
    "load-balancer-no-events",
    "this Marathon has no event stream that the load balancer can follow",
    "refuse",
    "marathon-lb in sse mode follows Marathon's event stream, which was added in Marathon 0.11",
    "mesosphere/marathon-lb README.md",
  ),
  // This rule is enforced in core/update/changes/effects/masters.ts. It is listed here so that the `explain` command can
  // describe it and config files can list it under `allow`.
  growth: info(
    "masters-cannot-grow",
    "one master cannot become several while the cluster runs",
    "refuse",
    fromOneMaster.fact,
    fromOneMaster.source,
  ),
} as const;

/** All compatibility rules that concern two components. The `explain` command and the `allow` key use this list. */
export const pairRules: readonly RuleInfo[] = Object.values(rules);

/** The compatibility rules that check Marathon, Mesos-DNS or a load balancer against another component. */
export const servicePairRules: readonly RuleInfo[] = pairRules.filter(({ id }) => id !== rules.growth.id);

/** Checks a Marathon release (`1.4.12`) against the masters' Mesos version. */
export function marathonMesos(marathon: string, mesos: string): PairFinding[] {
  const line = marathonLine(marathon);
  if (line === undefined)
    return [
      found(rules.unknownRelease, `Marathon ${marathon} is not in a known release line`, "use a known line"),
    ];
  const why = (relation: string): string => `Marathon ${marathon} ${relation} masters of Mesos ${mesos}`;
  const bad = marathonKnownBad(marathon);
  const broken =
    bad === undefined
      ? []
      : [
          found(
            { ...rules.broken, source: bad.source },
            `Marathon ${marathon} cannot start: ${bad.why}`,
            `use another release of ${line.line}`,
          ),
        ];
  if (line.minimum !== undefined && isOlder(mesos, line.minimum)) {
    return [
      ...broken,
      found(
        rules.tooOld,
        why("is too new for"),
        `use Mesos ${line.minimum} or newer, or ${newestFor(mesos)}`,
      ),
    ];
  }
  const libmesos = marathonLibmesos(marathon) ?? line.libmesos[0]?.[1] ?? line.recommended;
  if (!readableLabels(libmesos).includes(masterInfoLabel(mesos))) {
    return [
      ...broken,
      found(
        rules.blind,
        why("cannot find the leader among"),
        "use Mesos 0.23.1 or older, or Marathon 0.11 or newer",
      ),
    ];
  }
  const below = isOlder(mesos, line.recommended)
    ? [
        found(
          rules.below,
          why("is not recommended with"),
          `use Mesos ${line.recommended} or newer, or ${newestFor(mesos)}`,
        ),
      ]
    : [];
  const beyond = !atLeast(libmesos, "1.0.0") && atLeast(mesos, "1.0.0-rc1");
  const untested = beyond
    ? [found(rules.untested, why("is untested with"), "use Marathon 1.3 or newer, or Mesos 0.28.3 or older")]
    : [];
  return [...broken, ...below, ...untested];
}

/** Checks a Mesos-DNS tag (`0.6.0`) and its image against the masters' Mesos version. */
export function mesosDnsMesos(dns: MesosDnsChoice, mesos: string): PairFinding[] {
  const mesosDns = dns.version;
  const remedy = `write mesosDns: "${mesosDnsBuilt}" without an image, which works with every Mesos`;
  const release = mesosDnsRelease(mesosDns);
  if (release === undefined) {
    return [found(rules.dnsUnknown, `Mesos-DNS ${mesosDns} is not a known release`, remedy)];
  }
  const path = release.statePath.slice("/master".length);
  if (servesEndpoint("master", mesos, path) || isPatchedMesosDns(dns, mesos)) return [];
  const why = `Mesos-DNS ${mesosDns} fetches ${release.statePath}, which masters of Mesos ${mesos} do not serve`;
  return [found(rules.dns, why, remedy)];
}

/** Checks a load balancer and its mode against a Marathon release. */
export function loadBalancerMarathon(name: string, mode: "events" | "poll", marathon: string): PairFinding[] {
  const since = loadBalancer(name)?.marathonSince[mode];
  const line = marathonLine(marathon)?.line;
  if (since === undefined || line === undefined) return [];
  const order = marathonLines.map((row) => row.line);
  if (order.indexOf(line) >= order.indexOf(since)) return [];
  const why = `Marathon ${marathon} has no event stream for ${name} to follow`;
  return [found(rules.stream, why, `use Marathon ${since} or newer, or poll`)];
}

/**
 * Whether `version` is older than `release`. A release candidate is treated as its final release,
 * because the two share most of their code.
 */
function isOlder(version: string, release: string): boolean {
  const candidate = `${release}-rc1`;
  return !atLeast(version, findVersion(candidate) === undefined ? release : candidate);
}

/** Suggests the newest Marathon release line (major.minor) that supports a Mesos version. */
function newestFor(mesos: string): string {
  const line = marathonLines.findLast(
    ({ minimum, recommended, libmesos }) =>
      !isOlder(mesos, minimum ?? recommended) &&
      readableLabels(libmesos.at(-1)?.[1] ?? recommended).includes(masterInfoLabel(mesos)),
  );
  return line === undefined ? "a Marathon older than 0.8" : `Marathon ${line.line}`;
}

function info(
  id: string,
  title: string,
  verdict: RuleInfo["verdict"],
  fact: string,
  source: string,
): RuleInfo {
  return { id, title, verdict, fact, source };
}

function found(rule: RuleInfo, why: string, remedy: string): PairFinding {
  return { ...rule, why, remedy };
}
