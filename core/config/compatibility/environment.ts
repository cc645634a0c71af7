import { readsAdvertised } from "../../mesos/flags/env-rules";
import { flagFileForm, variableMayNameFile } from "../../mesos/flags/flag-files";
import { flagStatus } from "../../mesos/flags/flag-history";
import { acceptsFlag, flagType } from "../../mesos/flags/flags";
import { flagOfVariable, flagReadFrom, NO_FLAGS } from "../../mesos/flags/variables";
import { isUnlisted } from "../../mesos/versions";
import type { ClusterSpec } from "../../model/spec/spec";
import { show } from "../../validation/fault";
import { buildFinding } from "../flags/flag-check";
import { textFinding } from "../flags/flag-values";
import { suggestFlag } from "../flags/known-flags";
import { checksRoleNames } from "../flags/role-names";
import type { ClusterRule, Hit } from "../../model/spec/rule";
import { type Node, nodesOf, type Variable, variablesOf } from "../../model/spec/nodes";

/** The flag that has a rule of its own, whose id users may have under `allow`. */
const STRICT = "registry_strict";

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
        const ignored = whyIgnored(given);
        return ignored === undefined ? [] : [{ path: given.path, at: "key", ...ignored }];
      }),
  },
  {
    id: "env-bad-value",
    title: "a MESOS_ variable with an invalid value keeps the cluster from starting",
    verdict: "refuse",
    fact: "masters and agents print their usage and exit if they cannot parse a value, even one set by Docker links or Kubernetes (MESOS_PORT=tcp://...)",
    source:
      "apache/mesos 3rdparty/stout/include/stout/flags/parse.hpp, src/master/main.cpp, src/slave/main.cpp",
    check: (spec) => badValues(spec, (flag) => flag !== STRICT),
  },
  {
    id: "env-registry-strict",
    title: "registry_strict stops masters from 1.0 on",
    verdict: "refuse",
    fact: "masters from 1.0 on exit when registry_strict is true: the strict registry was never finished",
    source: "apache/mesos src/master/flags.cpp, docs/upgrades.md",
    check: (spec) => badValues(spec, (flag) => flag === STRICT),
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
          remedy: "remove it (`env NAME` and `status NAME` show the cluster's addresses)",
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
          remedy: "remove it (the nodes of a local cluster reach each other directly)",
        })),
  },
];

/** Lists the MESOS_ variables of the nodes whose flags are in our tables. */
function flags(spec: ClusterSpec): Variable[] {
  return nodesOf(spec)
    .filter((node) => !isUnlisted(node))
    .flatMap((node) => variablesOf(node, "MESOS"));
}

/** Explains why a master or agent ignores a variable. Returns undefined if it reads it, or if that is intended. */
function whyIgnored({ node, variable, flag }: Variable): Pick<Hit, "why" | "remedy"> | undefined {
  const { role, version, image, env } = node;
  if (acceptsFlag(role, version, flag)) {
    const unbuilt = buildFinding(flag, [{ role, version, image: image.kind }]);
    return unbuilt && { why: `${show(variable)} may be ignored: ${unbuilt.message}`, remedy: unbuilt.remedy };
  }
  const status = flagStatus(role, version, flag);
  const hasBothNames = status.kind === "renamed" && Object.keys(env).map(flagOfVariable).includes(status.to);
  if (hasBothNames || isNegated(node, flag) || NO_FLAGS.includes(flag)) return undefined;
  const why = `${show(variable)} is not a flag of Mesos ${version} ${role}s, and is ignored`;
  return { why, remedy: suggestFlag(role, version, flag) };
}

/** Whether a variable has the form `MESOS_NO-FOO`, which turns a boolean flag off. Few shells allow such a name. */
function isNegated({ role, version }: Node, flag: string): boolean {
  return flag.startsWith("no-") && acceptsFlag(role, version, flag.slice("no-".length));
}

/** Gives the variables of the selected flags the same check as the values under `flags`. */
function badValues(spec: ClusterSpec, selects: (flag: string) => boolean): Hit[] {
  return nodesOf(spec)
    .flatMap((node) => variablesOf(node, "MESOS"))
    .flatMap(({ node, variable, value, path }): Hit[] => {
      const { role, version } = node;
      const flag = flagReadFrom(role, version, variable);
      if (flag === undefined || !selects(flag)) return [];
      const text = value === undefined ? undefined : checkedText(node, flag, value);
      const taker = { role, version, unlisted: isUnlisted(node) };
      const finding = text === undefined ? undefined : textFinding(flag, text, taker, variable);
      return finding === undefined ? [] : [{ path, why: finding.message, remedy: finding.remedy }];
    });
}

/**
 * Mesos reads more forms than we allow under `flags`. Returns the text that a variable's value stands for, or undefined
 * if only the container can tell whether it is valid. Source: stout flags/flags.hpp, flags/fetch.hpp.
 */
function checkedText({ role, version, hasOwnFiles }: Node, flag: string, value: string): string | undefined {
  const type = flagType(role, version, flag);
  if (value.startsWith("file://") && variableMayNameFile(role, version, flag)) return undefined;
  if (flagFileForm(role, version, flag) === "path") {
    const isRelative = /^[\w./@-]+$/.test(value);
    return (isRelative && hasOwnFiles) || (flag === "whitelist" && value === "") ? undefined : value;
  }
  if (type === "bool") return value === "" ? "true" : value;
  if (type !== "string") return value;
  // Only the names of roles are checked in a string. Mesos skips the empty entries of a list.
  return checksRoleNames(version) ? value.split(",").filter(Boolean).join(",") || undefined : undefined;
}
