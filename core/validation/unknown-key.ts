// Finds out what the user meant by a key that the schema does not know.
import type { z } from "zod";
import { isMapping, type Mapping, valueAt } from "../base/json";
import { list, oneOf, printable } from "../base/text";
import { everyFlagName } from "../mesos/flags/flags";
import { type Fault, formatPath, type Path, show, startsWith, type View, yamlText } from "./fault";
import { hintOf } from "./hints";
import { nearest } from "../base/nearest";
import { enumValuesOf } from "./coercion";
import { meantBy, sharingWords, wordsInName } from "./other-words";
import { inlineYaml, reshaped, withoutFreeText } from "./reshape";
import { alternativesOf, keysOf, pathsIn, schemasAt } from "./schema-walk";

/** An unknown key. Its paths are those of `home`, the schema of the whole document, and have 0 for every index. */
interface Stray {
  readonly key: string;
  readonly value: unknown;
  /** The mapping that has the key. */
  readonly siblings: Mapping;
  readonly parent: Path;
  readonly known: readonly string[];
  readonly home: z.ZodType;
}

interface Remedy {
  readonly remedy: string;
  /** The paths at which the remedy puts a value. */
  readonly fills?: readonly Path[];
}

export function unknownKey(path: Path, schema: z.ZodType, view: View, home: z.ZodType): Fault {
  const key = String(path.at(-1));
  const inView = path.slice(0, -1);
  const schemas = schemasAt(schema, inView);
  const siblings = valueAt(view.value, inView) as Mapping;
  const written = home === schema ? inView : view.toDocument(inView);
  const parent = written.map((part) => (typeof part === "number" ? 0 : part));
  const known = [...new Set(schemas.flatMap(keysOf))];
  const stray = { key, value: siblings[key], siblings, parent, known, home };
  const [own] = schemas.flatMap((one) => hintOf(one)?.otherKeyRemedy?.(key, siblings) ?? []);
  const { remedy, fills = [] } = own === undefined ? remedyFor(stray, schemas) : { remedy: own };
  const parentName = formatPath(view.toDocument(inView).slice(-1));
  return {
    path,
    at: "key",
    belongsAt: fills
      .map((one) => (startsWith(one, parent) ? [...written, ...one.slice(parent.length)] : one))
      .map((one) => (home === schema ? view.toDocument(one) : one)),
    message:
      parentName === "" || parentName.startsWith("[")
        ? `there is no key ${show(key)} here`
        : `${parentName} has no key ${show(key)}`,
    remedy,
  };
}

/** Returns `name: value` for the key of `schema` that has the same meaning, and accepts the value in some shape. */
export function entryFor(key: string, value: unknown, schema: z.ZodType): string | undefined {
  const known = keysOf(schema);
  const [entry] = [...meantBy(key, known), ...sharingWords(key, known.toReversed())].flatMap((name) => {
    const fitting = reshaped(value, schemasAt(schema, [name]));
    return fitting === undefined ? [] : `${name}: ${inlineYaml(fitting, [name])}`;
  });
  return entry;
}

function remedyFor(stray: Stray, schemas: readonly z.ZodType[]): Remedy {
  const { key, value, known, siblings } = stray;
  if (key === "secure" && typeof value === "string") {
    return {
      remedy:
        "`secure:` works in Pulumi.<stack>.yaml only; write { secret: { env: NAME } } or { secret: { file: PATH } }",
    };
  }
  if (value === null && /^\w+:./.test(key)) {
    const isResource = typeof siblings.resources === "string" && !known.includes(key.split(":")[0] ?? "");
    return {
      remedy: isResource
        ? `remove it, and write resources: ${show(`${String(siblings.resources)};${key}`)}`
        : `put a space after the colon: ${printable(key.slice(0, 60)).replace(":", ": ")}`,
    };
  }
  if (known.includes("apiVersion") && ["axes", "test"].includes(key))
    return { remedy: "only a matrix has it, so write kind: Matrix, with both axes and test" };
  const free = known.filter((one) => siblings[one] === undefined);
  // The remedy for `image` moves both.
  if (
    key === "version" &&
    typeof value === "string" &&
    free.includes("mesos") &&
    siblings.image !== undefined
  )
    return remedyFor({ ...stray, key: "image", value: siblings.image }, schemas);
  const near = nearest(key, known);
  const renamed = (names: readonly string[]): Remedy | undefined =>
    names.flatMap((name) => withName(stray, name, schemas) ?? []).at(0);
  const meant = meantBy(key, free);
  const [similar = near] = meant;
  return (
    asCompound(stray, schemas) ??
    asClusterWish(stray) ??
    renamed(meant.filter((name) => name === near)) ??
    (near === undefined ? (moved(stray, [key], "up") ?? unwrapped(stray, schemas)) : undefined) ??
    renamed(meant) ??
    asAxis(stray) ??
    asRunOption(stray) ??
    (near === undefined ? (moved(stray, [key], "anyhow") ?? asFlag(stray)) : undefined) ??
    (similar === undefined ? undefined : withOtherValue(stray, similar, schemas)) ??
    // The reversed order suggests `readyTimeout` before `appsTimeout`, which only some clusters use.
    renamed(sharingWords(key, free.toReversed())) ??
    moved(stray, meantBy(key, keysIn(stray.home)), "fitting") ??
    wrapped(stray, schemas) ??
    asValue(stray, schemas) ??
    inAgents(stray, schemas) ??
    removed(stray)
  );
}

/** For a key whose value does not fit its right name either. */
function withOtherValue({ value, parent }: Stray, name: string, schemas: readonly z.ZodType[]): Remedy {
  const [example] = schemas
    .flatMap((one) => schemasAt(one, [name]))
    .flatMap((one) => hintOf(one)?.example ?? []);
  const isOff = value === false || (typeof value === "string" && /^(?:none|no|off|disabled)$/.test(value));
  if (example === "true" && isOff) return { remedy: "remove it: that is the default" };
  const isSwitch = example !== undefined && (value === true || example === "true");
  return {
    remedy: isSwitch ? `write ${name}: ${example} instead` : `did you mean ${name}?`,
    fills: [[...parent, name]],
  };
}

/** Recognises a section and its key in one name, such as `mesosVersion` or `numAgents`, and a `kind` used as a key. */
function asCompound(stray: Stray, schemas: readonly z.ZodType[]): Remedy | undefined {
  const { key, value, known, siblings, parent } = stray;
  const below = (...path: Path): z.ZodType[] => schemas.flatMap((one) => schemasAt(one, path));
  const words = wordsInName(key);
  const parts = (words.length === 2 ? [words, words.toReversed()] : []).flatMap(([first = "", second = ""]) =>
    meantBy(first, known).flatMap((section) => {
      const [name] = meantBy(second, [...below(section), ...below(section, 0)].flatMap(keysOf));
      return name === undefined ? [] : { section, inner: { [name]: value } };
    }),
  );
  const kinds = known
    .filter((section) => isMapping(value) && below(section, "kind").flatMap(enumValuesOf).includes(key))
    .map((section) => ({ section, inner: { kind: key, ...(value as Mapping) } }));
  const [remedy] = [...parts, ...kinds].flatMap(({ section, inner }) => {
    const written = shortForm(siblings, section);
    const [present = {}, ...others] = [written].flat();
    const whole = isMapping(present) && others.length === 0 ? { ...present, ...inner } : undefined;
    const fitting = reshaped(whole, below(section));
    if (fitting === undefined) return [];
    return {
      remedy: `remove it, and write ${section}: ${inlineYaml(withoutFreeText(fitting, Object.keys(inner)), [section])}`,
      fills: [[...parent, section]],
    };
  });
  return remedy;
}

/** Recognises a value that is used as a switch, as in `simulator: true`. */
function asValue({ key, value, known }: Stray, schemas: readonly z.ZodType[]): Remedy | undefined {
  const takesKey = (name: string): boolean =>
    schemas
      .flatMap((one) => schemasAt(one, [name]))
      .flatMap(alternativesOf)
      .flatMap(enumValuesOf)
      .includes(key);
  const name = value === true ? known.find(takesKey) : undefined;
  return name === undefined ? undefined : { remedy: `write ${name}: ${key} instead` };
}

/** Recognises the agents' settings at the level of the cluster, such as `cpus`. All of them get the same remedy. */
function inAgents({ key, known, siblings }: Stray, schemas: readonly z.ZodType[]): Remedy | undefined {
  const agents = schemas.flatMap((one) => schemasAt(one, ["agents"]));
  const groups = [siblings.agents ?? {}].flat().filter(isMapping);
  const withEntries = (entries: [string, unknown][]): unknown =>
    reshaped(
      groups.map((group) => ({ ...group, ...Object.fromEntries(entries) })),
      agents,
    );
  const fits = (entry: [string, unknown]): boolean =>
    !known.includes(entry[0]) && withEntries([entry]) !== undefined;
  // Look at the other keys last, because a file may have thousands of unknown ones.
  const fitting = fits([key, siblings[key]]) ? withEntries(Object.entries(siblings).filter(fits)) : undefined;
  return fitting === undefined
    ? undefined
    : { remedy: `remove it, and write agents: ${inlineYaml(withoutFreeText(fitting, [key]), [])}` };
}

/** Returns a section's value with a lone version spelt out. A misplaced `version` counts as that of Mesos. */
function shortForm(siblings: Mapping, section: string): unknown {
  const own =
    siblings[section] ?? (section === "mesos" ? (siblings.version ?? siblings.mesosVersion) : undefined);
  return typeof own === "string" && section !== "target" ? { version: own } : own;
}

/** Recognises what users ask of a cluster with a key, and get in another way. */
function asClusterWish({ key, value, known, parent, siblings }: Stray): Remedy | undefined {
  const isCluster = known.includes("masters");
  // A range is one of the agents' resources.
  const isPort = /^(?:host|published|fixed)?.?ports?$/i.test(key) && !/\d-\d/.test(show(value));
  if (isPort && (isCluster || parent.at(-1) === "masters"))
    return { remedy: "remove it: each cluster gets free ports, unless you pass --fixed-ports to up" };
  const [, region] =
    /^([a-z]+-[a-z]+\d+)(?:-[a-z])?$/.exec(key === "zone" && typeof value === "string" ? value : "") ?? [];
  if (region !== undefined && known.includes("zones") && siblings.region === undefined) {
    const zones = region === value ? "" : ` and zones: [${String(value)}]`;
    return { remedy: `remove it, and write region: ${region}${zones}`, fills: [[...parent, "region"]] };
  }
  if (!isCluster) return undefined;
  if (/^(?:ha|high.?availability)$/i.test(key) && value === true)
    return { remedy: "remove it, and write masters: { count: 3 }" };
  return [value].flat().includes("marathon") && nearest(key, known) === undefined
    ? { remedy: 'remove it, and write marathon: "1.8.244"' }
    : undefined;
}

/** Recognises a level too many, as in `security: { tls: true }`. */
function unwrapped({ key, value, known, parent }: Stray, schemas: readonly z.ZodType[]): Remedy | undefined {
  const inner = Object.keys(isMapping(value) ? value : {});
  if (inner.length === 0 || !inner.every((one) => known.includes(one))) return undefined;
  if (parent.at(-1) === "services")
    return { remedy: `move ${yamlText(key)} directly below containers, and remove services` };
  const tag = new Map([
    ["target", "kind"],
    ["runOn", "kind"],
    ["drill", "name"],
  ]).get(String(parent.at(-1)));
  const fills = [...inner, tag ?? []].flat().map((one) => [...parent, one]);
  const entries = inner.map((name) => {
    const own = valueAt(value, [name]);
    const fitting =
      reshaped(
        own,
        schemas.flatMap((one) => schemasAt(one, [name])),
      ) ?? own;
    return { isSame: fitting === own, text: `${name}: ${inlineYaml(fitting, [name])}` };
  });
  if (tag === undefined && entries.some(({ isSame }) => !isSame))
    return { remedy: `remove it, and write ${list(entries.map(({ text }) => text))}`, fills };
  const rest = tag === undefined ? "remove it" : `write ${tag}: ${yamlText(key)} instead`;
  return {
    remedy: `move ${list(inner)} up one level, next to ${yamlText(key)}, and ${rest}`,
    fills,
  };
}

/** Recognises a missing level where `moved` cannot, below keys that the user names. */
function wrapped({ key, value, known, parent }: Stray, schemas: readonly z.ZodType[]): Remedy | undefined {
  const [remedy] = known.flatMap((name) => {
    const below = schemas.flatMap((schema) => schemasAt(schema, [name]));
    const fitting = name === "image" ? undefined : reshaped({ [key]: value }, below);
    if (!isMapping(fitting) || below.flatMap(keysOf).length === 0) return [];
    return { remedy: `write ${name}: ${inlineYaml(fitting, [name])} instead`, fills: [[...parent, name]] };
  });
  return known.length <= 2 ? remedy : undefined;
}

function withName({ value, parent }: Stray, name: string, schemas: readonly z.ZodType[]): Remedy | undefined {
  const fitting = reshaped(
    value,
    schemas.flatMap((one) => schemasAt(one, [name])),
  );
  if (fitting === undefined) return undefined;
  const path = [...parent, name];
  const remedy =
    fitting === value ? `did you mean ${name}?` : `write ${name}: ${inlineYaml(fitting, path)} instead`;
  return { remedy, fills: [path] };
}

/** Recognises a matrix's list of versions or drills outside `axes`. */
function asAxis({ key, value, known, siblings, home }: Stray): Remedy | undefined {
  const axis = /^(?:mesos|(?:mesos.?)?versions?)$/i.test(key) ? "mesos" : /^drill(?=s?$)/.exec(key)?.[0];
  if (axis === undefined || !Array.isArray(value) || !keysOf(home).includes("axes")) return undefined;
  const entry = `${axis}: ${inlineYaml(value, [])}`;
  if (!known.includes("axes"))
    return { remedy: `remove it, and write axes: { ${entry} } at the top of the file`, fills: [["axes"]] };
  const remedy = "axes" in siblings ? `move it below axes, as ${entry}` : `write axes: { ${entry} } instead`;
  return { remedy, fills: [["axes"]] };
}

/**
 * Finds the closest places above or below the key that have one of `names`.
 * @param how `anyhow` also accepts a place that refuses the value, and `up` only looks above
 */
function moved(stray: Stray, names: readonly string[], how: "up" | "fitting" | "anyhow"): Remedy | undefined {
  const { key, value, parent, siblings, known, home } = stray;
  // Moving the name of a list's item would rename something else.
  if (key === "name" && parent.at(-1) === 0) return undefined;
  const depth = (path: Path): number => path.filter((part) => part !== 0).length;
  // Prefer an empty subsection, then a subsection that has keys, and last a missing one.
  const absence = (path: Path): number => {
    const section = path.length > parent.length ? siblings[String(path[parent.length])] : null;
    return section === null ? 0 : section === undefined ? 0.5 : 0.25;
  };
  const distance = (path: Path): number => Math.abs(depth(path) - 1 - depth(parent)) + absence(path);
  const places = pathsIn(home)
    .filter(
      (path) => names.includes(String(path.at(-1))) && formatPath(path.slice(0, -1)) !== formatPath(parent),
    )
    .filter((path) => (how !== "up" && startsWith(path, parent)) || startsWith(parent, path.slice(0, -1)))
    .filter((path) => depth(path) <= depth(parent) + 3 && !path.slice(parent.length, -1).includes("image"))
    .toSorted((a, b) => distance(a) - distance(b))
    .map((path) => ({ path, fitting: reshaped(value, schemasAt(home, path)) }));
  const fit = places.filter(({ fitting }) => fitting !== undefined);
  const unchanged = fit.filter(({ fitting }) => fitting === value);
  const found =
    [unchanged, fit, how === "anyhow" ? places.filter(({ path }) => distance(path) < 2) : []].find(
      (some) => some.length > 0,
    ) ?? [];
  const [first] = found;
  if (first === undefined) return undefined;
  const { path, fitting = value } = first;
  const name = String(path.at(-1));
  const fills = found.map((one) => one.path).filter((one) => distance(one) === distance(path));
  // Suggest the whole section if it is written in its short form, or is missing and needs a `kind`.
  const [section = "", ...below] = path.slice(parent.length);
  const present = siblings[section];
  if (
    path.length > parent.length &&
    below.length === 1 &&
    !isMapping(present) &&
    !Array.isArray(present) &&
    !known.includes("apiVersion")
  ) {
    const short = [shortForm(siblings, String(section))].find(isMapping);
    const whole = reshaped({ ...short, [name]: fitting }, schemasAt(home, [...parent, section]));
    if (whole !== undefined && (present !== undefined || short !== undefined || "kind" in (whole as Mapping)))
      return { remedy: `remove it, and write ${section}: ${inlineYaml(whole, [section])}`, fills };
  }
  const homes = new Set(fills.map((one) => formatPath(one.slice(0, -1)) || "the top of the file"));
  const isSame = name === key && fitting === value;
  const form = isSame ? "" : `, as ${name}: ${inlineYaml(fitting, path)}`;
  return { remedy: `it belongs to ${oneOf([...homes].slice(0, isSame ? 4 : 1))}${form}`, fills };
}

function asFlag({ key, value, known }: Stray): Remedy | undefined {
  // We set these ourselves, or have keys for them.
  const isOurs = /^(?:port|ip|hostname|zk|quorum|master|work_dir|resources|attributes|version)$/.test(key);
  const isFlag = everyFlagName("master").includes(key) || everyFlagName("agent").includes(key);
  if (!isFlag || isOurs || !known.includes("flags")) return undefined;
  return { remedy: `it is a flag of Mesos: write flags: ${inlineYaml({ [key]: value }, [])} instead` };
}

/** Recognises what other tools have in their files, and we have in the test's command or on the command line. */
function asRunOption({ key, value, known, siblings }: Stray): Remedy | undefined {
  if (!known.includes("axes") && !known.includes("junit")) return undefined;
  const { command } = siblings;
  if (key.startsWith("arg") && Array.isArray(command))
    return { remedy: `remove it, and write command: ${inlineYaml([command, value].flat(), [])}` };
  if (/^(?:cwd|dir|work(?:ing)?.?dir(?:ectory)?)$/i.test(key) && Array.isArray(command)) {
    const inFolder = ["env", "-C", value, ...(command as unknown[])];
    return { remedy: `remove it, and write command: ${inlineYaml(inFolder, [])}` };
  }
  const [option] = meantBy(key, runOptions);
  if (option === undefined) return undefined;
  if (value === false) return { remedy: "remove it: that is the default" };
  const given = option === "keep" && value === true ? "always" : value;
  const text = given === true ? "" : ` ${inlineYaml(given, [])}`;
  return { remedy: `remove it, and pass --${option}${text} to run` };
}

const runOptions = ["retry", "concurrency", "keep", "fail-fast", "reuse", "strict", "out"];

function removed({ key, known, home, parent }: Stray): Remedy {
  const shown = known.length > 20 ? [...known.slice(0, 16), `and ${known.length - 16} more`] : known;

  const [other] = pathsIn(home).filter(
    (path) => path.at(-1) === key && path.length <= 3 && !startsWith(parent, path.slice(0, -1)),
  );
  const move = other === undefined ? "" : `, or move it to ${formatPath(other.slice(0, -1))}`;
  return {
    remedy: known.length === 0 ? "remove it" : `remove it${move}. The keys here are ${shown.join(", ")}`,
  };
}

/** Lists the keys of the two outermost levels. */
function keysIn(home: z.ZodType): string[] {
  return pathsIn(home).flatMap((path) => (path.length <= 2 ? String(path.at(-1)) : []));
}
