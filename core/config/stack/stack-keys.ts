import { clusterSchema } from "../cluster/cluster-schema";
import { keysOf } from "../../validation/schema-walk";
import { type Fault, type Path, show } from "../../validation/fault";
import { advise } from "../../base/advice";
import { findVersion } from "../../mesos/versions";
import { IMAGES } from "../../validation/field-rules";
import { nearest } from "../../base/nearest";
import { isMapping, parseJson, valueAt } from "../../base/json";
import { oneOf, printable, withRemedy } from "../../base/text";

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

/** Warns of settings that are indented too little. They are no error, because a user's program may read them. */
export function outdentedSettings(document: unknown, key: string): string[] {
  const config = valueAt(document, ["config"]);
  return Object.keys(isMapping(config) && key in config ? config : {})
    .filter((name) => keysOf(clusterSchema).includes(name))
    .map((name) =>
      withRemedy(`${name} is next to ${key}, so the cluster ignores it`, `indent it below ${key}:`),
    );
}

/** Reports the unknown keys in the namespace of `key`. */
export function strayKeys(document: unknown, key: string): Fault[] {
  const config = valueAt(document, ["config"]);
  const [namespace = "", short = ""] = key.split(":");
  const known = [short, "confirm", ...INTERNAL_KEYS];
  return Object.keys(isMapping(config) ? config : {}).flatMap((name) => {
    const own = name.slice(namespace.length + 1);
    const isStray = name.startsWith(`${namespace}:`) && !known.includes(own);
    return isStray ? [unread(name, nearest(own, known), key, valueAt(config, [name]))] : [];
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

/**
 * Explains why no cluster was found under `config: <key>:`.
 * @param otherStacks the config files next to this one that have a cluster
 */
export function noCluster(
  document: unknown,
  key: string,
  written: unknown,
  otherStacks: readonly string[] = [],
): Fault {
  const copy =
    otherStacks.length === 0 ? "" : `copy the cluster from ${oneOf(otherStacks.map(printable))}, or `;
  const example = `config: { "${key}": { mesos: "1.11.0" } }`;
  if (!isMapping(document)) {
    const message = `${show(document)} was given, but a stack's config must be a mapping`;
    return { path: [], at: "value", message, remedy: `write ${example}` };
  }
  const config = document.config;
  if (config === undefined) {
    const found = nearest("config", Object.keys(document));
    const place = {
      path: ["config"],
      at: "value",
      message: "it is missing, so this stack has no cluster",
    } as const;
    if (key in document) return { ...place, remedy: `put config: above ${key}:, and indent that below it` };
    if ("cluster" in document)
      return {
        ...place,
        remedy: `put config: above cluster:, indent that below it, and rename it to ${key}`,
      };
    const remedy =
      found === undefined ? `${copy}add ${example}` : `write config: instead of ${printable(found)}:`;
    return { ...place, remedy };
  }
  if (!isMapping(config)) {
    const message = `${show(config)} was given, but config must be a mapping`;
    return { path: ["config"], at: "value", message, remedy: `write ${example}` };
  }
  const place = { path: ["config", key], at: "value" } as const;
  if (written === undefined) {
    const message = "it is missing, so there is no cluster";
    if (valueAt(config, key.split(":")) !== undefined)
      return {
        ...place,
        message,
        remedy: `join the two keys ${key.replace(":", " and ")} into one, ${key}:`,
      };
    const version =
      Object.entries(config).find(
        ([name, value]) => /mesos|version/i.test(name) && isKnownVersion(value),
      )?.[1] ?? "1.11.0";
    return { ...place, message, remedy: `${copy}add "${key}": { mesos: ${show(version)} } below config:` };
  }
  if (typeof written === "string" && written.trimStart().startsWith("{")) {
    return {
      ...place,
      message: "the cluster is text, but not valid JSON",
      remedy: `put its keys and texts in double quotes, as in {"mesos": "1.11.0"}, or write it as a mapping`,
    };
  }
  return {
    ...place,
    message: `${show(written)} was given, but the cluster must be a mapping`,
    remedy: `write its keys below ${key}:, such as mesos: "1.11.0"`,
  };
}

function unread(name: string, meant: string | undefined, key: string, value?: unknown): Fault {
  const right = meant === undefined ? undefined : `${key.split(":")[0] ?? ""}:${meant}`;
  return {
    path: ["config", name],
    at: "key",
    belongsAt: [["config", key]],
    message: `${show(name)} is not a config key of this project`,
    remedy: right === undefined ? movingRemedy(name, key, value) : `did you mean ${right}?`,
  };
}

/** For a setting that is a config key of its own, usually because `pulumi config set` ran without `--path`. */
function movingRemedy(name: string, key: string, value: unknown): string {
  const rule = `the cluster's settings go under ${key}:`;
  const setting = name
    .slice(name.indexOf(":") + 1)
    .replace(/^cluster\./, "")
    .replace(/^(?:mesos.?)?version$/i, "mesos.version");
  if (!/^[\w.[\]]+$/.test(setting) || !keysOf(clusterSchema).includes(setting.split(/[.[]/)[0] ?? ""))
    return rule;
  // One command can set neither a mapping nor an encrypted value again.
  if (typeof value === "object") return rule;
  // Any other value may be a secret.
  const text = typeof value === "string" ? value : JSON.stringify(value ?? "");
  const isPlain = isKnownVersion(text) || IMAGES.includes(text) || /^(?:\d{1,3}|true|false)$/.test(text);
  const path = setting
    .replace(/^mesos$/, "mesos.version")
    .replace(/^agents(?:\.count)?$/, "agents[0].count")
    .replace(/^masters$/, "masters.count");
  if (!isPlain && path !== setting) return rule;
  const set = advise("pulumi", "config", "set", "--path", `${key}.${path}`, isPlain ? text : "VALUE");
  return `${rule}\n  run: ${set} && ${advise("pulumi", "config", "rm", name)}`;
}

function isKnownVersion(value: unknown): boolean {
  return typeof value === "string" && findVersion(value) !== undefined;
}
