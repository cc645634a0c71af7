import { readsAdvertised } from "../../mesos/flags/env-rules";
import { flagValueFault } from "../../mesos/flags/flag-values";
import { acceptsFlag, flagType } from "../../mesos/flags/flags";
import { atLeast, isUnlisted } from "../../mesos/versions";
import type { ClusterSpec } from "../spec";
import { show } from "../problems/wording";
import { suggestFlag } from "../flags/known-flags";
import type { ClusterRule } from "./rule";
import { nodesOf, variablesOf } from "./settings";
import type { Variable } from "./settings";

/** MESOS_ variables that libmesos and executors read, but that are not master or agent flags. */
export const NO_FLAGS: readonly string[] = ["native_java_library", "native_library", "sandbox", "directory"];

/** The flag types whose values Mesos validates at parse time. Values of other types are checked later, if at all. */
const PARSED = ["bool", "int", "double", "duration", "bytes"];

/** Rules for the environment of masters and agents. */
export const environmentRules: readonly ClusterRule[] = [
  {
    id: "env-no-flag",
    title: "a MESOS_ variable that is not a flag is ignored",
    verdict: "warn",
    fact: "masters and agents read only the variables that name one of their flags, and silently ignore the rest",
    source: "apache/mesos 3rdparty/stout/include/stout/flags/flags.hpp",
    check: (spec) =>
      flags(spec).flatMap((given) => {
        const { node, flag } = given;
        if (acceptsFlag(node.role, node.version, flag) || isNegated(given) || NO_FLAGS.includes(flag))
          return [];
        const why = `${show(given.variable)} is not a flag of Mesos ${node.version} ${node.role}s, and is ignored`;
        return [{ path: given.path, at: "key", why, cure: suggestFlag(node.role, node.version, flag) }];
      }),
  },
  {
    id: "env-bad-value",
    title: "a MESOS_ variable with an invalid value makes the process exit",
    verdict: "refuse",
    fact: "masters and agents print their usage and exit if they cannot parse a value, even one set by Docker links or Kubernetes (MESOS_PORT=tcp://...)",
    source:
      "apache/mesos 3rdparty/stout/include/stout/flags/parse.hpp, src/master/main.cpp, src/slave/main.cpp",
    check: (spec) =>
      flags(spec).flatMap((given) => {
        const fault = valueFault(given);
        if (fault === undefined) return [];
        const { variable, value, path } = given;
        return [
          {
            path,
            why: `${show(value)} for ${variable} is ${fault.why}`,
            cure: fault.meant === undefined ? `write it like ${fault.example}` : `write ${fault.meant}`,
          },
        ];
      }),
  },
  {
    id: "env-registry-strict",
    title: "registry_strict stops masters from 1.0 on",
    verdict: "refuse",
    fact: "masters from 1.0 on exit when registry_strict is true: the strict registry was never finished",
    source: "apache/mesos src/master/flags.cpp, docs/upgrades.md",
    check: (spec) =>
      flags(spec).flatMap(({ node, flag, value, path, variable }) => {
        const strict =
          node.role === "master" && flag === "registry_strict" && /^(?:true|1|)$/.test(value ?? "false");
        if (!strict || !atLeast(node.version, "1.0.0-rc1")) return [];
        return [{ path, why: `${variable} makes masters of Mesos ${node.version} exit`, cure: "remove it" }];
      }),
  },
  {
    id: "env-advertised-address",
    title: "a master or an agent that advertises another address cannot be reached",
    verdict: "refuse",
    fact: "the other masters, the agents and ZooKeeper's clients connect to the address that a process advertises, and mesos-matrix assigns each container its own",
    source: "apache/mesos docs/configuration/libprocess.md",
    check: (spec) =>
      nodesOf(spec)
        .flatMap((node) => variablesOf(node, "LIBPROCESS"))
        .filter(({ flag, node }) => /^advertise_(?:ip|port)$/.test(flag) && readsAdvertised(node.version))
        .map(({ path, variable, node }) => ({
          path,
          at: "key",
          why: `${variable} would make ${node.label} unreachable for the rest of the cluster`,
          cure: "remove it (`env NAME` and `status NAME` show the cluster's addresses)",
        })),
  },
  {
    id: "env-advertise-too-early",
    title: "no address can be advertised before 0.24",
    verdict: "warn",
    fact: "LIBPROCESS_ADVERTISE_IP and _PORT are read from 0.24 on; older versions always advertise the address that they bind to",
    source: "apache/mesos 3rdparty/libprocess/src/process.cpp",
    check: (spec) =>
      nodesOf(spec)
        .flatMap((node) => variablesOf(node, "LIBPROCESS"))
        .filter(({ flag, node }) => /^advertise_(?:ip|port)$/.test(flag) && !readsAdvertised(node.version))
        .map(({ path, variable, node }) => ({
          path,
          at: "key",
          why: `${variable} has no effect on ${node.label} in Mesos ${node.version}`,
          cure: "remove it (the nodes of a local cluster reach each other directly)",
        })),
  },
];

/** Lists the MESOS_ variables of the nodes whose flags are in our tables. */
function flags(spec: ClusterSpec): Variable[] {
  return nodesOf(spec)
    .filter((node) => !isUnlisted(node))
    .flatMap((node) => variablesOf(node, "MESOS"));
}

/** Whether a variable has the form `MESOS_NO-FOO`, which turns a boolean flag off. Few shells allow such a name. */
function isNegated({ node, flag }: Variable): boolean {
  return flag.startsWith("no-") && acceptsFlag(node.role, node.version, flag.slice("no-".length));
}

/**
 * Validates a MESOS_ variable's value against the flag's type. Secrets and `file://` values are skipped because their
 * content is not known yet. An empty boolean is accepted, because Mesos reads it as true.
 */
function valueFault({ node, flag, value }: Variable): ReturnType<typeof flagValueFault> {
  const type = flagType(node.role, node.version, flag);
  if (value === undefined || type === undefined || !PARSED.includes(type)) return undefined;
  if (value.startsWith("file://") || (type === "bool" && value === "")) return undefined;
  return flagValueFault(type, value);
}
