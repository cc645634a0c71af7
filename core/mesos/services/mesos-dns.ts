import { servesEndpoint } from "../api/endpoints";

/** A Mesos-DNS release. */
export interface MesosDnsRelease {
  readonly version: string;
  /** The master endpoint that Mesos-DNS polls. `/state` was added in Mesos 0.25, and `/state.json` removed in 1.8. */
  readonly statePath: "/master/state.json" | "/master/state";
  readonly source: string;
}

const source = "mesosphere/mesos-dns records/generator.go, records/config.go";

/** The tags of mesosphere/mesos-dns, oldest first. Versions 0.5.3 and 0.7.0 exist only as release candidates. */
export const mesosDnsReleases: readonly MesosDnsRelease[] = [
  ...[
    ...["0.1.0", "0.1.1", "0.1.2", "0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.5.1", "0.5.2"],
    ...["0.5.3-rc1", "0.5.3-rc2", "0.6.0"],
  ].map((version): MesosDnsRelease => ({ version, statePath: "/master/state.json", source })),
  { version: "0.7.0-rc1", statePath: "/master/state", source },
  { version: "0.7.0-rc2", statePath: "/master/state", source },
];

/** The type of a Mesos-DNS config value. If a value has the wrong type, Mesos-DNS exits or does not respond. */
export type MesosDnsKeyType = "text" | "number" | "flag" | "list" | "mapping";

type Keys = Readonly<Record<string, MesosDnsKeyType>>;

/**
 * The Mesos-DNS config keys, grouped by the first release that reads them. For keys that were later renamed, `until`
 * gives the last such release. Mesos-DNS silently ignores any other key.
 * Source: mesosphere/mesos-dns records/config.go at each tag.
 */
const keys: readonly { since: string; until?: string; types: Keys }[] = [
  {
    since: "0.1.0",
    types: {
      ...{ masters: "list", refreshSeconds: "number", ttl: "number", domain: "text", port: "number" },
      ...{ resolvers: "list", timeout: "number", listener: "text" },
    },
  },
  { since: "0.1.0", until: "0.1.1", types: { email: "text", mname: "text" } },
  { since: "0.1.1", types: { zk: "text" } },
  {
    since: "0.1.2",
    types: {
      ...{ SOARname: "text", SOAMname: "text", SOARefresh: "number", SOARetry: "number" },
      ...{ SOAExpire: "number", SOAMinttl: "number" },
      ...{ recurseon: "flag", httpport: "number", dnson: "flag", httpon: "flag", externalon: "flag" },
    },
  },
  { since: "0.2.0", types: { zkDetectionTimeout: "number", IPSources: "list", enforceRFC952: "flag" } },
  { since: "0.5.0", types: { stateTimeoutSeconds: "number" } },
  { since: "0.5.2", types: { enumerationOn: "flag" } },
  { since: "0.5.3-rc1", types: { httpListener: "text" } },
  {
    since: "0.6.0",
    types: {
      ...{ mesosHTTPSOn: "flag", CACertFile: "text" },
      ...{ mesosCredentials: "mapping", mesosAuthentication: "text", IAMConfigFile: "text" },
    },
  },
  {
    since: "0.7.0-rc1",
    types: {
      ...{ certFile: "text", keyFile: "text", zoneResolvers: "mapping" },
      ...{ srvRecordDefaultWeight: "number", setTruncateBit: "flag" },
    },
  },
];

/**
 * The sources from which Mesos-DNS can take a task's IP address. Source: mesosphere/mesos-dns records/validation.go.
 */
export const mesosDnsIpSources = ["host", "mesos", "netinfo", "docker"] as const;

/**
 * The Docker Hub tag of each mesosphere/mesos-dns release, and the path of the binary in those images. Source: public
 * files that use these tags (xebia/mesos-dns Dockerfile, Mobius5150/acs-mesos-dns and others).
 */
export const mesosDnsImages = {
  repository: "mesosphere/mesos-dns",
  tags: { "0.5.2": "0.5.2", "0.6.0": "v0.6.0" } as Readonly<Record<string, string>>,
  program: "/usr/bin/mesos-dns",
} as const;

/** The Mesos-DNS release that mesos-matrix can build from source (see images/mesos-dns). */
export const mesosDnsBuilt = "0.6.0";

/**
 * Lists the names under which Mesos-DNS serves masters. It numbers them from 0 in an order that changes with each
 * election, and gives one more number to a leader that is missing from its list. So any master may get any of the
 * numbers that our largest cluster, of five masters, can use. Source: mesosphere/mesos-dns records/generator.go.
 */
export function mesosDnsMasterNames(domain: string): string[] {
  const numbered = Array.from({ length: 6 }, (_, n) => `master${n}`);
  return ["leader", "master", ...numbered].map((name) => `${name}.${domain}`);
}

/** A Mesos-DNS version, and where its image comes from. Without a source, it is published or else built. */
export interface MesosDnsChoice {
  readonly version: string;
  readonly image?: { readonly kind: string } | undefined;
}

/** Whether masters of this Mesos get our build of Mesos-DNS with one patch, which makes it fetch `/master/state`. */
export function isPatchedMesosDns({ version, image }: MesosDnsChoice, mesos: string): boolean {
  const isBuildable = version === mesosDnsBuilt && (image === undefined || image.kind === "go");
  return isBuildable && !servesEndpoint("master", mesos, "/state.json");
}

/** Lists the versions that a source has an image of. Undefined for the user's own image, which may be any version. */
export function mesosDnsImageVersions(source: string | undefined): readonly string[] | undefined {
  if (source === "go") return [mesosDnsBuilt];
  return source === undefined || source === "mesosphere" ? Object.keys(mesosDnsImages.tags) : undefined;
}

/** Looks up a Mesos-DNS release by its tag, with or without the leading `v`. */
export function mesosDnsRelease(version: string): MesosDnsRelease | undefined {
  return mesosDnsReleases.find((release) => release.version === version.replace(/^v/, ""));
}

/**
 * Lists the config keys of a Mesos-DNS release, sorted. Mesos-DNS matches keys case-insensitively. Throws on an unknown
 * release.
 */
export function mesosDnsKeys(version: string): string[] {
  return Object.keys(typesOf(version)).sort();
}

/** Returns the type of a Mesos-DNS config key, or undefined if this release does not read the key. */
export function mesosDnsKeyType(version: string, key: string): MesosDnsKeyType | undefined {
  return typesOf(version)[key];
}

function typesOf(version: string): Keys {
  const at = positionOf(version);
  const rows = keys.filter(
    ({ since, until }) => positionOf(since) <= at && (until === undefined || at <= positionOf(until)),
  );
  return Object.fromEntries(rows.flatMap(({ types }) => Object.entries(types)));
}

function positionOf(version: string): number {
  const position = mesosDnsReleases.findIndex((release) => release.version === version.replace(/^v/, ""));
  if (position < 0) throw new Error(`${version} is no known tag of Mesos-DNS`);
  return position;
}
