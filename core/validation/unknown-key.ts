// Finds out what the user meant by a key that the schema does not know.
import type { z } from "zod";
import { isMapping, type Mapping, valueAt } from "../base/json";
import { list, oneOf, printable } from "../base/text";
import { everyFlagName } from "../mesos/flags/flags";
import { type Fault, formatPath, type Path, show, startsWith, type View, yamlText } from "./fault";
import { hintOf } from "./hints";
import { nearest } from "../base/nearest";
import { meantBy, sharingWords } from "./other-words";
import { inlineYaml, reshaped } from "./reshape";
import { keysOf, pathsIn, schemasAt } from "./schema-walk";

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
  const near = nearest(key, known);
  const renamed = (names: readonly string[]): Remedy | undefined =>
    names.flatMap((name) => withName(stray, name, schemas) ?? []).at(0);
  const meant = meantBy(key, free);
  const [similar = near] = meant;
  return (
    renamed(meant.filter((name) => name === near)) ??
    (near === undefined ? (moved(stray, [key], "up") ?? unwrapped(stray)) : undefined) ??
    renamed(meant) ??
    asAxis(stray) ??
    asRunOption(stray) ??
    (near === undefined ? (moved(stray, [key], "anyhow") ?? asFlag(stray)) : undefined) ??
    (similar === undefined ? undefined : withOtherValue(stray, similar, schemas)) ??
    // The reversed order suggests `readyTimeout` before `appsTimeout`, which only some clusters use.
    renamed(sharingWords(key, free.toReversed())) ??
    moved(stray, meantBy(key, keysIn(stray.home)), "fitting") ??
    wrapped(stray, schemas) ??
    removed(stray)
  );
}

/** For a key whose value does not fit its right name either. */
function withOtherValue({ value, parent }: Stray, name: string, schemas: readonly z.ZodType[]): Remedy {
  const [example] = schemas
    .flatMap((one) => schemasAt(one, [name]))
    .flatMap((one) => hintOf(one)?.example ?? []);
  const isSwitch = value === true && example !== undefined;
  return {
    remedy: isSwitch ? `write ${name}: ${example} instead` : `did you mean ${name}?`,
    fills: [[...parent, name]],
  };
}

/** Recognises a level too many, as in `security: { tls: true }`. */
function unwrapped({ key, value, known, parent }: Stray): Remedy | undefined {
  const inner = Object.keys(isMapping(value) ? value : {});
  if (inner.length === 0 || !inner.every((one) => known.includes(one))) return undefined;
  if (parent.at(-1) === "services")
    return { remedy: `move ${yamlText(key)} directly below containers, and remove services` };
  const tag = new Map([
    ["target", "kind"],
    ["runOn", "kind"],
    ["drill", "name"],
  ]).get(String(parent.at(-1)));
  const rest = tag === undefined ? "remove it" : `write ${tag}: ${yamlText(key)} instead`;
  return {
    remedy: `move ${list(inner)} up one level, next to ${yamlText(key)}, and ${rest}`,
    fills: [...inner, tag ?? []].flat().map((one) => [...parent, one]),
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
function asAxis({ key, value, known, siblings }: Stray): Remedy | undefined {
  const axis = /^(?:mesos|(?:mesos.?)?versions?)$/i.test(key) ? "mesos" : /^drill(?=s?$)/.exec(key)?.[0];
  if (axis === undefined || !Array.isArray(value) || !known.includes("axes")) return undefined;
  const entry = `${axis}: ${inlineYaml(value, [])}`;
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
    const short = typeof present === "string" && section !== "target" ? { version: present } : {};
    const whole = reshaped({ ...short, [name]: fitting }, schemasAt(home, [...parent, section]));
    if (whole !== undefined && (present !== undefined || "kind" in (whole as Mapping)))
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
