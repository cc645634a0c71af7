import {
  earlierSslNames,
  hasSslSetting,
  isOff,
  requiresClientCertificates,
  sslFiles,
  sslSettings,
  sslSettingSince,
  sslVariable,
  tlsMode,
} from "../../mesos/flags/ssl";
import { marathonLibmesos } from "../../mesos/services/marathon";
import { mesosDnsKeyType, mesosDnsRelease } from "../../mesos/services/mesos-dns";
import { atLeast, findVersion } from "../../mesos/versions";
import { nearest } from "../../base/nearest";
import { hasOnlyTls } from "../../model/scheme";
import type { ClusterSpec } from "../../model/spec/spec";
import type { ClusterRule, Hit, RuleInfo } from "../../model/spec/rule";
import { givenFlags, nodesOf, nodesOn, type Node } from "../../model/spec/nodes";

const ssl = "apache/mesos docs/ssl.md";
const oldest = "1.0.0";

/** Rules for `tls`, `authentication` and the user's own LIBPROCESS_SSL_* variables. */
export const securityRules: readonly ClusterRule[] = [
  {
    id: "security-too-old",
    title: "tls and authentication need Mesos 1.0",
    verdict: "refuse",
    fact: "before 1.0, Mesos cannot verify a certificate by its address, and has no authentication for HTTP frameworks or for its read-only endpoints",
    source: "apache/mesos docs/ssl.md, docs/authentication.md",
    check: (spec) => {
      const old = nodesOf(spec).find(({ version }) => !atLeast(version, oldest));
      return keysOf(spec).flatMap((key): Hit[] =>
        old === undefined
          ? []
          : [
              {
                path: [key],
                why: `${key}: true needs Mesos ${oldest}, but ${old.label} would run ${old.version}`,
                remedy: `use Mesos ${oldest} or newer, or remove ${key}`,
              },
            ],
      );
    },
  },
  {
    id: "security-set-twice",
    title: "tls or authentication together with your own certificates or credentials",
    verdict: "refuse",
    fact: "a node has one certificate and one file of credentials, so your own would replace the generated ones that the other nodes and the test rely on",
    source: "apache/mesos docs/ssl.md, docs/authentication.md",
    check: (spec) => {
      const hits = nodesOf(spec).flatMap((node) => [
        ...(spec.tls === true ? ownCertificates(node) : []),
        ...(spec.authentication === true ? ownCredentials(spec, node) : []),
      ]);
      return [...new Map(hits.map((hit) => [hit.path.join(), hit])).values()];
    },
  },
  {
    id: "tls-simulator",
    title: "the simulator has no TLS",
    verdict: "refuse",
    fact: "simulated masters and agents accept the TLS settings, and go on speaking plain HTTP",
    source: "mesos-matrix packages/simulator/README.md",
    check: (spec) =>
      nodesOn(spec, "simulator")
        .slice(0, spec.tls === true ? 1 : 0)
        .map(({ label }) => ({
          path: ["tls"],
          why: `tls: true needs a real Mesos, but ${label} would run the simulator`,
          remedy: "write image: apache, or remove tls",
        })),
  },
  {
    id: "tls-mixed",
    title: "nodes without TLS cannot talk to nodes that speak only TLS",
    verdict: "refuse",
    fact: "a process with TLS refuses plain connections, and makes none, unless LIBPROCESS_SSL_SUPPORT_DOWNGRADE is set",
    source: ssl,
    check: (spec) => {
      if (spec.tls === true) return [];
      const [masters, ...groups] = realNodes(spec);
      if (masters?.role !== "master") return [];
      return groups.flatMap((group): Hit[] => {
        const [strict, plain] = tlsMode(masters.env) === "only" ? [masters, group] : [group, masters];
        if (tlsMode(strict.env) !== "only" || tlsMode(plain.env) !== "off") return [];
        return [
          {
            path: [...strict.path, "env", sslVariable(strict.env, "ENABLED") ?? ""],
            at: "key",
            why: `TLS is on for ${strict.label}, but not for ${plain.label}`,
            remedy: `set the LIBPROCESS_SSL_* variables for ${plain.label} too, or replace them with tls: true`,
          },
        ];
      });
    },
  },
  {
    id: "tls-executor-variables",
    title: "executors may lack the TLS settings",
    verdict: "warn",
    fact: "executors get the LIBPROCESS_SSL_* variables through executor_environment_variables, and we can add them only to JSON that is written under flags",
    source: ssl,
    check: (spec) =>
      realNodes(spec)
        .filter(({ env }) => spec.tls === true || tlsMode(env) === "only")
        .flatMap((node) => givenFlags(spec, node))
        .filter(({ name }) => name === "executor_environment_variables")
        .filter(({ value, path }) => path.includes("env") || value?.trimStart().startsWith("{") !== true)
        .map(({ path }) => ({
          path,
          at: "key",
          why: "tasks cannot start over TLS unless these variables include the agent's LIBPROCESS_SSL_* settings",
          remedy: "write the JSON itself under flags, and the settings are added to it",
        })),
  },
  {
    id: "tls-verification-stays-on",
    title: "tls: true overrides VERIFY_SERVER_CERT=false",
    verdict: "warn",
    fact: "tls: true sets LIBPROCESS_SSL_VERIFY_CERT, which every release knows; from 1.10 on it turns VERIFY_SERVER_CERT on, whatever that is set to",
    source: "apache/mesos 3rdparty/libprocess/src/openssl.cpp",
    check: (spec) =>
      (spec.tls === true ? programsOf(spec) : [])
        .filter(({ env }) => isOff(env, "VERIFY_SERVER_CERT") && env.LIBPROCESS_SSL_VERIFY_CERT === undefined)
        .map(({ env, path }) => ({
          path: [...path, sslVariable(env, "VERIFY_SERVER_CERT") ?? ""],
          at: "key",
          why: "this has no effect, because tls: true sets LIBPROCESS_SSL_VERIFY_CERT",
          remedy: 'add LIBPROCESS_SSL_VERIFY_CERT: "false"',
        })),
  },
  {
    id: "tls-setting-ignored",
    title: "a TLS setting that this release does not have",
    verdict: "warn",
    fact: "libprocess ignores a LIBPROCESS_SSL_* variable that it does not know, without a message",
    source: "apache/mesos 3rdparty/libprocess/src/openssl.cpp",
    check: (spec) => realNodes(spec).flatMap(ignoredSettings),
  },
  {
    id: "marathon-not-secured",
    title: "this Marathon cannot reach masters with TLS or authentication",
    verdict: "refuse",
    fact: "Marathon connects through its libmesos, which reads LIBPROCESS_SSL_* from 1.0 on (Marathon 1.3); the simulated Marathon has neither TLS nor credentials",
    source: "apache/mesos docs/ssl.md",
    check: (spec) => {
      const { marathon } = spec;
      const hit = (why: string, remedy: string): Hit[] => [{ path: ["marathon"], at: "key", why, remedy }];
      if (marathon === undefined) return [];
      if (marathon.image.kind === "simulator" && (hasOnlyTls(spec) || spec.authentication === true))
        return hit(
          "the simulated Marathon supports neither TLS nor authentication",
          "use a real Marathon, or remove marathon",
        );
      if (!hasOnlyTls(spec)) return [];
      const library = marathonLibmesos(marathon.version);
      if (library !== undefined && !atLeast(library, oldest))
        return hit(
          `Marathon ${marathon.version} has libmesos ${library}, which is too old for these TLS settings`,
          "use Marathon 1.3 or newer",
        );
      return spec.tls === true || tlsMode(marathon.env) !== "off"
        ? []
        : hit(
            "the masters speak only TLS, but Marathon has no certificate",
            ownServiceRemedy("marathon.env"),
          );
    },
  },
  {
    id: "mesos-dns-not-secured",
    title: "this Mesos-DNS cannot query masters with TLS or authentication",
    verdict: "refuse",
    fact: "Mesos-DNS has mesosHTTPSOn and mesosCredentials from 0.6.0 on, and certFile and keyFile from 0.7.0-rc1 on",
    source: "mesosphere/mesos-dns records/config.go",
    check: (spec) => {
      const { mesosDns: dns } = spec;
      if (dns === undefined || !(hasOnlyTls(spec) || spec.authentication === true)) return [];
      const hit = (why: string, remedy: string): Hit[] => [{ path: ["mesosDns"], at: "key", why, remedy }];
      const lacks = (key: string): boolean =>
        mesosDnsRelease(dns.version) !== undefined && mesosDnsKeyType(dns.version, key) === undefined;
      const setting = (key: string): unknown =>
        Object.entries(dns.config).find(([name]) => name.toLowerCase() === key.toLowerCase())?.[1];
      if (lacks("mesosHTTPSOn"))
        return hit(`Mesos-DNS ${dns.version} supports neither TLS nor authentication`, "use Mesos-DNS 0.6.0");
      if (
        hasOnlyTls(spec) &&
        requiresClientCertificates(spec.masters.env) &&
        setting("mesosHTTPSOn") !== false
      ) {
        if (lacks("certFile"))
          return hit(
            `the masters require a client certificate, which Mesos-DNS ${dns.version} cannot present`,
            "stop requiring client certificates in masters.env, or use your own image of Mesos-DNS 0.7.0-rc1 or newer",
          );
        if (spec.tls !== true && (setting("certFile") === undefined || setting("keyFile") === undefined))
          return hit(
            "the masters require a client certificate, but Mesos-DNS has none",
            ownServiceRemedy("mesosDns.config.certFile and keyFile"),
          );
      }
      const usesHttps = setting("mesosHTTPSOn") !== undefined;
      return spec.tls === true || !hasOnlyTls(spec) || usesHttps
        ? []
        : hit(
            "the masters speak only TLS, but Mesos-DNS would query them over HTTP",
            ownServiceRemedy("mesosDns.config.mesosHTTPSOn"),
          );
    },
  },
];

/** Users' files may still list this id under `allow`. */
export const retiredSecurityRules: readonly RuleInfo[] = [
  {
    id: "apache-tls",
    title: "image: apache supports TLS",
    verdict: "refuse",
    retired: true,
    fact: "an adapter lets the published library use Debian's OpenSSL 3",
    source: "mesos-matrix images/mesos/README.md",
  },
];

function keysOf(spec: ClusterSpec): ("tls" | "authentication")[] {
  return (["tls", "authentication"] as const).filter((key) => spec[key] === true);
}

/** Lists the variables of everything that gets the settings of `tls: true`, with their path in the config. */
function programsOf(spec: ClusterSpec): Pick<Node, "env" | "path">[] {
  const { marathon, containers = [] } = spec;
  return [
    ...realNodes(spec).map(({ env, path }) => ({ env, path: [...path, "env"] })),
    ...(marathon === undefined ? [] : [{ env: marathon.env, path: ["marathon", "env"] }]),
    ...containers.map(({ env, name }) => ({ env, path: ["containers", name, "environment"] })),
  ];
}

function realNodes(spec: ClusterSpec): Node[] {
  const simulated = nodesOn(spec, "simulator").map(({ label }) => label);
  return nodesOf(spec).filter(({ label }) => !simulated.includes(label));
}

function ownServiceRemedy(key: string): string {
  return `set ${key}, or replace the LIBPROCESS_SSL_* variables with tls: true`;
}

/** Names without the LIBPROCESS_ prefix, such as OpenSSL's SSL_CERT_FILE, do not clash, because Mesos prefers ours. */
function ownCertificates({ env, path }: Node): Hit[] {
  return [...(tlsMode(env) === "off" ? ["ENABLED"] : []), ...sslFiles]
    .map((setting) => `LIBPROCESS_SSL_${setting}`)
    .filter((variable) => Object.hasOwn(env, variable))
    .map((variable) => ({
      path: [...path, "env", variable],
      at: "key",
      why: `tls: true sets ${variable} already`,
      remedy: "remove the variable, or remove tls to use your own certificates",
    }));
}

function ignoredSettings({ env, path, label, version }: Node): Hit[] {
  return Object.keys(env).flatMap((variable): Hit[] => {
    const setting = /^LIBPROCESS_SSL_(.+)/.exec(variable)?.[1];
    // A build that is not in the table may have settings of its own.
    if (setting === undefined || findVersion(version) === undefined || hasSslSetting(version, setting))
      return [];
    const since = sslSettingSince(setting);
    const earlier = earlierSslNames[setting];
    const hit = (why: string, remedy: string): Hit[] => [
      { path: [...path, "env", variable], at: "key", why, remedy },
    ];
    if (since === undefined) {
      const near = nearest(setting, sslSettings());
      return hit(
        `Mesos has no setting ${variable}`,
        near === undefined ? "remove it" : `did you mean LIBPROCESS_SSL_${near}?`,
      );
    }
    if (isOff(env, setting) || (earlier !== undefined && sslVariable(env, earlier) !== undefined)) return [];
    return hit(
      `${label} would run ${version}, which ignores ${variable}`,
      earlier === undefined
        ? `use Mesos ${since} or newer`
        : `write LIBPROCESS_SSL_${earlier}, which every release knows`,
    );
  });
}

function ownCredentials(spec: ClusterSpec, node: Node): Hit[] {
  return givenFlags(spec, node)
    .filter(({ name }) => ["credentials", "credential", "http_credentials"].includes(name))
    .map(({ name, path }) => ({
      path,
      at: "key",
      why: `authentication: true sets --${name} already`,
      remedy: "remove the flag, or remove authentication to use your own credentials",
    }));
}
