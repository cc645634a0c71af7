import type { MesosRole } from "./flags";

/**
 * The flags of one process. An undefined value means that the flag is set, but its value is only known at run
 * time.
 */
export type GivenFlags = ReadonlyMap<string, string | undefined>;

/** A violated constraint between two flags: a required flag is missing, or two mutually exclusive flags are set. */
export interface FlagConflict {
  /** The flag, as the user spelled it. */
  readonly name: string;
  /** The names of the required or excluded flag, newest first. */
  readonly other: readonly string[];
  readonly kind: "needs" | "excludes";
  /** What happens if the constraint is violated, such as `the master exits`. */
  readonly why: string;
}

interface Row {
  readonly role: MesosRole;
  readonly names: readonly string[];
  /** Whether `names` are boolean flags, in which case the constraint applies only when they are set to true. */
  readonly on: boolean;
  readonly kind: FlagConflict["kind"];
  readonly other: readonly string[];
  /**
   * The flags that select the authenticator, and their default value. The constraint applies only if the default
   * authenticator is used, because a custom one may not need the flag named in `other`.
   */
  readonly default?: { readonly names: readonly string[]; readonly value: string };
  readonly why: string;
}

const http = ["authenticate_http_readwrite", "authenticate_http_readonly", "authenticate_http"];
const basic = { names: ["http_authenticators"], value: "basic" };
const crammd5 = { names: ["authenticators"], value: "crammd5" };

/**
 * The flags that require or exclude other flags. Source: src/master/master.cpp and src/slave/slave.cpp (initialize),
 * src/common/http.cpp (initializeHttpAuthenticators), src/{master,slave}/main.cpp (modules); docs/authentication.md.
 */
const rows: readonly Row[] = [
  {
    role: "master",
    names: ["authenticate_frameworks", "authenticate", "authenticate_agents", "authenticate_slaves"],
    on: true,
    kind: "needs",
    other: ["credentials"],
    default: crammd5,
    why: "without them the master exits, or rejects every login",
  },
  {
    role: "master",
    names: ["authenticate_http_frameworks"],
    on: true,
    kind: "needs",
    other: ["http_framework_authenticators"],
    why: "the master exits without it",
  },
  {
    role: "master",
    names: ["authenticate_http_frameworks"],
    on: true,
    kind: "needs",
    other: ["credentials"],
    default: { names: ["http_framework_authenticators"], value: "basic" },
    why: "the basic authenticator makes the master exit without them",
  },
  {
    role: "master",
    names: http,
    on: true,
    kind: "needs",
    other: ["credentials"],
    default: basic,
    why: "the basic authenticator makes the master exit without them",
  },
  {
    role: "agent",
    names: http,
    on: true,
    kind: "needs",
    other: ["http_credentials"],
    default: basic,
    why: "the basic authenticator makes the agent exit without them",
  },
  {
    role: "agent",
    names: ["authenticate_http_executors"],
    on: true,
    kind: "needs",
    other: ["jwt_secret_key", "executor_secret_key"],
    why: "the agent exits without a key to sign the executors' tokens",
  },
  {
    role: "agent",
    names: ["authenticate_http_executors"],
    on: true,
    kind: "needs",
    other: ["http_credentials"],
    default: basic,
    why: "the agent exits without them, unless --http_authenticators=jwt leaves out the basic authenticator",
  },
  ...(["master", "agent"] as const).map((role): Row => ({
    role,
    names: ["modules"],
    on: false,
    kind: "excludes",
    other: ["modules_dir"],
    why: `the ${role} exits when it is given both`,
  })),
];

/**
 * Master flags that prevent an agent without `credential` from registering. Source: docs/authentication.md.
 */
const WANT_AGENT_CREDENTIAL = ["authenticate_agents", "authenticate_slaves"];

/** Checks one process's flags for missing required flags and for mutually exclusive flags. */
export function flagConflicts(role: MesosRole, given: GivenFlags): FlagConflict[] {
  return rows
    .filter((row) => row.role === role)
    .flatMap((row) => {
      const hasOther = row.other.some((name) => given.has(name));
      if (hasOther === (row.kind === "needs") || usesNonDefault(row, given)) return [];
      return row.names
        .filter((name) => given.has(name) && (!row.on || isOn(given.get(name))))
        .map((name) => ({ name, other: row.other, kind: row.kind, why: row.why }));
    });
}

/** The master flag that requires agents to authenticate, if one is enabled. */
export function agentsMustAuthenticate(masters: GivenFlags): string | undefined {
  return WANT_AGENT_CREDENTIAL.find((name) => masters.has(name) && isOn(masters.get(name)));
}

function usesNonDefault({ default: standard }: Row, given: GivenFlags): boolean {
  if (standard === undefined) return false;
  return standard.names.some(
    (name) => given.has(name) && given.get(name)?.split(",").includes(standard.value) !== true,
  );
}

function isOn(text: string | undefined): boolean {
  return text === "true" || text === "1" || text === "";
}
