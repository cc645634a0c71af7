import { type Fault, type Path, show } from "../../validation/fault";
import { nearest } from "../../base/nearest";
import { isMapping, parseJson, valueAt } from "../../base/json";
import { render } from "../../validation/mistake";
import { advise } from "../../base/advice";

/** The `mesos-matrix:` stack config keys that mesos-matrix writes itself. Users do not set them. */
const INTERNAL_KEYS = ["run", "expires"];

/** The result of checking a stack's config keys. */
export interface StackKeys {
  /** The config key under which the cluster was found. If the key is misspelt, `faults` reports that. */
  readonly cluster: string;
  readonly faults: readonly Fault[];
}

/** Looks for `key` (`mesos-matrix:cluster`) under `config:`, and reports unknown keys. */
export function stackKeys(document: unknown, key: string): StackKeys {
  const config = valueAt(document, ["config"]);
  if (!isMapping(config)) return { cluster: key, faults: [] };
  const [namespace = "", short = ""] = key.split(":");
  const keys = Object.keys(config);
  const present = keys.includes(key);
  // `pulumi config set` puts the project's name before a key that has no namespace.
  const isMeant = (name: string): boolean =>
    name === short || (name.endsWith(`:${short}`) && looksLikeCluster(config[name]));
  // The namespace alone would make any key in it look similar.
  const similar = keys.filter(
    (name) =>
      !name.startsWith(`${namespace}:`) || nearest(name.slice(namespace.length + 1), [short]) !== undefined,
  );
  const misspelt = present ? undefined : (keys.find(isMeant) ?? nearest(key, similar));
  const strays = strayKeys(document, key).filter(({ path }) => path.at(-1) !== misspelt);
  return {
    cluster: misspelt ?? key,
    faults: misspelt === undefined ? strays : [unread(misspelt, short, key), ...strays],
  };
}

/** Pulumi passes a mapping to a program as JSON text. */
function looksLikeCluster(value: unknown): boolean {
  return valueAt(typeof value === "string" ? parseJson(value) : value, ["mesos"]) !== undefined;
}

/** Reports the unknown keys in the namespace of `key`. */
export function strayKeys(document: unknown, key: string): Fault[] {
  const config = valueAt(document, ["config"]);
  const [namespace = "", short = ""] = key.split(":");
  const known = [short, "confirm", ...INTERNAL_KEYS];
  return Object.keys(isMapping(config) ? config : {}).flatMap((name) => {
    const own = name.slice(namespace.length + 1);
    const isStray = name.startsWith(`${namespace}:`) && !known.includes(own);
    return isStray ? [unread(name, nearest(own, known), key)] : [];
  });
}

/** Explains why the entry at `path` in a project's Pulumi.yaml is not a cluster. */
export function noProjectCluster(path: Path, written: unknown): Fault {
  return {
    path,
    at: "value",
    message:
      written === undefined
        ? "it is missing, and the stack has no cluster of its own"
        : `${show(written)} was given, but the cluster must be a mapping`,
    remedy: `in a project's config, the cluster goes below value:, as in value: { mesos: "1.11.0" }`,
  };
}

/** Explains why no cluster was found under `config: <key>:`. */
export function noCluster(document: unknown, key: string, written: unknown): Fault {
  const path = written === undefined ? ["config"] : ["config", key];
  if (written !== undefined) {
    const expected = "a mapping that describes a cluster";
    const example = '{ mesos: "1.11.0" }';
    return {
      ...render({ kind: "wrong-type", label: key, given: written, expected, example }),
      path,
      at: "value",
    };
  }
  return {
    path: isMapping(valueAt(document, path)) ? [...path, key] : path,
    at: "value",
    kind: "missing",
    message: "this stack has no cluster",
    remedy: `write config: { "${key}": { mesos: "1.11.0" } }, or copy the cluster from another stack's file`,
  };
}

function unread(name: string, meant: string | undefined, key: string): Fault {
  const [namespace = ""] = key.split(":");
  return {
    path: ["config", name],
    at: "key",
    kind: "unknown-key",
    belongsAt: [["config", key]],
    message: `${show(name)} is not a config key of this project`,
    remedy:
      meant === undefined
        ? `the cluster's settings go under ${key}:, as in: ${advise("pulumi", "config", "set", "--path", `${key}.masters.count`, "3")}`
        : `did you mean ${namespace}:${meant}?`,
  };
}
