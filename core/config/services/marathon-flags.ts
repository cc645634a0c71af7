import {
  everyMarathonFlag,
  marathonFlagIsSecret,
  marathonFlagNames,
  marathonFlagNeighbours,
  marathonFlagType,
} from "../../mesos/services/marathon-flags";
import { type Fault, type Finding, show, type View } from "../../validation/fault";
import { absenceOf } from "../../mesos/flags/flag-history";
import { flagText } from "../flags/flag-values";
import { marathonVersionRule } from "./service-rules";
import { isMapping, valueAt } from "../../base/json";
import { render } from "../../validation/mistake";

/** Marathon flags that are reserved for mesos-matrix, each with advice on what to do instead. */
const MARATHON_RESERVED: Readonly<Record<string, string>> = {
  master: "remove it: Marathon gets the address of the masters' ZooKeeper",
  zk: "remove it: Marathon's state is stored in the cluster's ZooKeeper, at /marathon",
  zk_hosts: "remove it: Marathon's state is stored in the cluster's ZooKeeper",
  zk_state: "remove it: Marathon's state is stored in the cluster's ZooKeeper, at /marathon",
  hostname: "remove it: mesos-matrix chooses addresses",
  http_address: "remove it: mesos-matrix chooses addresses and ports",
  http_port: "remove it: mesos-matrix chooses addresses and ports",
};

/** Checks Marathon's flags and environment in a raw cluster config. Error paths are relative to the whole document. */
export function checkMarathonFlags(view: View): Fault[] {
  const marathon = valueAt(view.value, ["marathon"]);
  if (!isMapping(marathon)) return [];
  const { version, flags, env } = marathon;
  const known =
    typeof version === "string" && marathonVersionRule(version) === undefined ? version : undefined;
  const faults: Fault[] = [];
  for (const [name, value] of isMapping(flags) ? Object.entries(flags) : []) {
    const path = view.toDocument(["marathon", "flags", name]);
    const wrong = nameFinding(name, known);
    if (wrong !== undefined) faults.push({ path, at: "key", ...wrong });
    else if (known !== undefined) {
      const finding = valueFinding(known, name, value, view.textAt(["marathon", "flags", name]));
      if (finding !== undefined) faults.push({ path, at: "value", ...finding });
    }
  }
  for (const [name, value] of isMapping(env) ? Object.entries(env) : []) {
    if (!isMapping(value)) continue;
    faults.push({
      path: view.toDocument(["marathon", "env", name]),
      at: "value",
      message: `${show(name)} would be visible in docker inspect, because Marathon cannot read a variable from a file`,
      remedy:
        "write a flag that names a file, such as flags: { mesos_authentication_secret_file: { secret: ... } }",
    });
  }
  return faults;
}

function nameFinding(name: string, version: string | undefined): Finding | undefined {
  const reserved = Object.hasOwn(MARATHON_RESERVED, name) ? MARATHON_RESERVED[name] : undefined;
  if (reserved !== undefined) return { message: `--${name} is set by mesos-matrix itself`, remedy: reserved };
  if (marathonFlagIsSecret(name)) {
    return {
      message: `--${name} holds a secret, and anyone who can list processes or containers can read arguments`,
      remedy:
        name === "mesos_authentication_secret"
          ? "write mesos_authentication_secret_file: { secret: { file: PATH } }"
          : "remove it",
    };
  }
  if (version === undefined) {
    return everyMarathonFlag().includes(name)
      ? undefined
      : unknown(name, everyMarathonFlag(), "any Marathon");
  }
  if (marathonFlagType(version, name) !== undefined) return undefined;
  const off = /^disable_(.+)$/.exec(name)?.[1] ?? "";
  if (marathonFlagType(version, off) === "toggle") {
    return { message: `${show(name)} is how ${off} is turned off`, remedy: `write ${off}: false` };
  }
  const { before, after } = marathonFlagNeighbours(version, name);
  if (before === undefined && after === undefined) {
    return unknown(name, marathonFlagNames(version), `Marathon ${version}`);
  }
  return {
    message: `Marathon ${version} has no flag ${show(name)}: ${absenceOf({ kind: "absent", before, after })}`,
    remedy: `remove it, or use a Marathon that has it`,
  };
}

function unknown(name: string, names: readonly string[], who: string): Finding {
  return render({ kind: "unknown-key", given: name, expected: `a flag of ${who}`, known: names });
}

function valueFinding(
  version: string,
  name: string,
  value: unknown,
  written: string | undefined,
): Finding | undefined {
  const type = marathonFlagType(version, name);
  const text = flagText(value);
  if (text === undefined) {
    if (!isMapping(value) || type === "string") return undefined;
    return {
      message: `--${name} names no file`,
      remedy: type === "int" ? "write a number" : "write true or false",
    };
  }
  const shown = show(written ?? text);
  if (type === "int" && !/^-?\d{1,18}$/.test(text)) {
    const ms = /^(\d{1,9})\s*(?:s|secs?|seconds?)$/.exec(text)?.[1];
    return {
      message: `${shown} for --${name} is not a whole number; times are in milliseconds, except for failover_timeout`,
      remedy: ms === undefined ? `write ${name}: 1000` : `write ${name}: ${ms}000`,
    };
  }
  if (type !== "bool" && type !== "toggle") return undefined;
  if (text !== "true" && text !== "false")
    return { message: `${shown} for --${name} is neither true nor false`, remedy: `write ${name}: true` };
  if (type === "bool" && text === "false") {
    return {
      message: `--${name} of Marathon ${version} can only be turned on`,
      remedy: "remove it to leave it as it is by default",
    };
  }
  return undefined;
}
