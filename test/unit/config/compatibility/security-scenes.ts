import type { ClusterSpec, Flags } from "../../../../core/model/spec/spec";
import { agentGroup, clusterSpec, marathon } from "../../fixtures";

type Env = Readonly<Record<string, string>>;

interface Scene {
  readonly spec: ClusterSpec;
}

const image = { kind: "apache" } as const;
const on = { LIBPROCESS_SSL_ENABLED: "true" };

function real(
  change: Partial<ClusterSpec>,
  { version = "1.11.0", masters = {}, agents = {}, flags = {} }: Partial<Own> = {},
): Scene {
  return {
    spec: clusterSpec({
      masters: { ...clusterSpec().masters, version, image, env: masters },
      agents: [agentGroup({ version, image, env: agents, flags })],
      ...change,
    }),
  };
}

interface Own {
  readonly version: string;
  readonly masters: Env;
  readonly agents: Env;
  readonly flags: Flags;
}

const withMarathon = (version: string, change: Partial<ClusterSpec>, own: Partial<Own> = {}): Scene =>
  real({ marathon: marathon({ version, image: { kind: "mesosphere" } }), ...change }, own);

const withDns = (version: string, change: Partial<ClusterSpec>): Scene =>
  real({ mesosDns: { version, image: undefined, domain: "mesos", config: {} }, ...change });

const variables = (value: Flags[string]): Partial<Own> => ({
  flags: { executor_environment_variables: value },
});

export const securityScenes = {
  "security-too-old": {
    speaks: real({ authentication: true }, { version: "0.28.3" }),
    at: "authentication",
    remedy: /Mesos 1\.0\.0 or newer/,
    silent: [
      real({ tls: true, authentication: true }, { version: "1.0.0" }),
      real({}, { version: "0.28.3" }),
    ],
  },
  "security-set-twice": {
    speaks: real({ authentication: true }, { flags: { credential: { file: "agent.txt" } } }),
    at: "agents[0].flags.credential",
    remedy: /remove authentication/,
    silent: [
      real({ tls: true }, { flags: { credential: { file: "agent.txt" } } }),
      real({ tls: true }, { masters: { LIBPROCESS_SSL_REQUIRE_CERT: "true" } }),
      real({ authentication: true }, { masters: on, agents: on }),
      real({ tls: true }, { masters: on, agents: { SSL_CERT_FILE: "/etc/ssl/certs/ca-certificates.crt" } }),
    ],
  },
  "tls-simulator": {
    speaks: { spec: clusterSpec({ tls: true }) },
    at: "tls",
    remedy: /image: apache/,
    silent: [real({ tls: true }), { spec: clusterSpec({ authentication: true }) }],
  },
  "tls-mixed": {
    speaks: real({}, { masters: on }),
    at: "masters.env.LIBPROCESS_SSL_ENABLED",
    remedy: /for agents\[0\] too/,
    silent: [
      real({}, { masters: on, agents: on }),
      real({}, { masters: { ...on, LIBPROCESS_SSL_SUPPORT_DOWNGRADE: "1" } }),
      real({}, { masters: { LIBPROCESS_SSL_ENABLED: "false" } }),
    ],
  },
  "tls-executor-variables": {
    speaks: real({ tls: true }, variables({ file: "variables.json" })),
    at: "agents[0].flags.executor_environment_variables",
    remedy: /the JSON itself/,
    silent: [real({ tls: true }, variables('{"A":"b"}')), real({}, variables({ file: "variables.json" }))],
  },
  "tls-verification-stays-on": {
    speaks: real({ tls: true }, { agents: { LIBPROCESS_SSL_VERIFY_SERVER_CERT: "false" } }),
    at: "agents[0].env.LIBPROCESS_SSL_VERIFY_SERVER_CERT",
    remedy: /LIBPROCESS_SSL_VERIFY_CERT: "false"/,
    silent: [
      real({ tls: true }, { agents: { LIBPROCESS_SSL_VERIFY_SERVER_CERT: "true" } }),
      real(
        { tls: true },
        { agents: { LIBPROCESS_SSL_VERIFY_SERVER_CERT: "0", LIBPROCESS_SSL_VERIFY_CERT: "0" } },
      ),
      real({}, { agents: { LIBPROCESS_SSL_VERIFY_SERVER_CERT: "false" } }),
    ],
  },
  "tls-setting-ignored": {
    speaks: real(
      { tls: true },
      { version: "1.8.1", masters: { LIBPROCESS_SSL_REQUIRE_CLIENT_CERT: "true" } },
    ),
    at: "masters.env.LIBPROCESS_SSL_REQUIRE_CLIENT_CERT",
    remedy: /write LIBPROCESS_SSL_REQUIRE_CERT/,
    silent: [
      real({ tls: true }, { version: "1.10.0", masters: { LIBPROCESS_SSL_REQUIRE_CLIENT_CERT: "true" } }),
      real({ tls: true }, { version: "1.8.1", masters: { LIBPROCESS_SSL_REQUIRE_CLIENT_CERT: "false" } }),
      real(
        { tls: true },
        {
          version: "1.8.1",
          masters: { LIBPROCESS_SSL_REQUIRE_CLIENT_CERT: "true", LIBPROCESS_SSL_REQUIRE_CERT: "true" },
        },
      ),
    ],
  },
  "marathon-not-secured": {
    speaks: withMarathon("1.1.5", { tls: true }),
    at: "marathon",
    remedy: /Marathon 1\.3 or newer/,
    silent: [
      withMarathon("1.3.0", { tls: true, authentication: true }),
      withMarathon("1.1.5", { authentication: true }),
    ],
  },
  "mesos-dns-not-secured": {
    speaks: withDns("0.5.2", { authentication: true }),
    at: "mesosDns",
    remedy: /use Mesos-DNS 0\.6\.0/,
    silent: [withDns("0.6.0", { tls: true, authentication: true }), withDns("0.5.2", {})],
  },
};
