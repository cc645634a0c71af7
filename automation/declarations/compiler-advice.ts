// A program with a wrong setting never reaches our checks, because Pulumi compiles it first. These types make the
// compiler print the remedy, as the name of the type that it expected.
//
// Each section of the settings gets a class that accepts the same values as its public type. The public members name an
// example in their types. The protected ones are the keys that people write by mistake: the compiler checks an object
// literal against them, but an editor does not offer them.
import { parse } from "yaml";
import { z } from "zod";
import type { Mapping } from "../../core/base/json";
import { clusterSchema } from "../../core/config/cluster/cluster-schema";
import { docOf, hintOf } from "../../core/validation/hints";
import { otherWords } from "../../core/validation/other-words";
import { reshaped } from "../../core/validation/reshape";
import { resourceOptions } from "../../core/validation/resource-options";
import { pathsIn, schemasAt } from "../../core/validation/schema-walk";
import { clusterTypes } from "./cluster-names";
import { innerSchemas, keyAt, type PublicType, shapeOf } from "./public-type";
import { declaredKeys, isNeeded, memberType, sourceText } from "./typescript";

/** The sections whose type in a program is not simply `Inputs<Section>`. */
const argumentTypes: Readonly<Record<string, string>> = {
  ClusterSettings: "ClusterArgs",
  Host: "HostArgs",
  Registry: "RegistryArgs",
  SshTarget: "SshTargetArgs",
};

const amounts = { cpus: 1, mem: 512 };

/** Wrong keys that only a section's own `otherKeyRemedy` knows, each in a typical mapping. */
const ownMistakes: Readonly<Record<string, Mapping>> = {
  cpu: amounts,
  cpus: amounts,
  mem: amounts,
  memory: amounts,
  disk: { disk: 1024 },
  gpus: { gpus: 1 },
  ports: { ports: "[31000-32000]" },
  docker: { docker: true },
  rack: { rack: "a" },
  zone: { zone: "a" },
};

type Keys = ReturnType<typeof declaredKeys>;
type Remedies = (readonly [key: string, remedy: string])[];

const preamble = [
  `import type { ${Object.values(argumentTypes).join(", ")} } from "./settings/args";`,
  'import type { DeepInput, Inputs } from "./settings/inputs";',
  "export declare class Advice<Remedy> { protected readonly remedy: Remedy; }",
  // Only a union keeps the name of its alias. The second member adds no value.
  "type WriteItLike<_Example, Value> = Value | Extract<Promise<never>, Value>;",
  "type Item<List> = Extract<List, readonly unknown[]>[number];",
  // Without it, an object in place of an array is blamed for its first key, and the example is not printed. It takes only
  // lower-case keys, so that the compiler still compares an array with the array's type.
  "type NoObject = Promise<never> & Record<Lowercase<string>, never>;",
];

export function adviceDeclarations(): string[] {
  const names = new Set(["ClusterSettings"]);
  const classes: string[] = [];
  // A set's iterator also visits the names that are added on the way.
  for (const name of names) {
    const type = clusterTypes[name];
    if (type === undefined) throw new Error(`there is no public type ${name}`);
    const own = argumentTypes[name] ?? `Inputs<${name}>`;
    const members = declaredKeys(type).map(([key, schema]) => {
      const plain = memberType(schema, type.changes?.[key], scope);
      for (const section of sectionsIn(plain)) names.add(section);
      // Pulumi's config is the usual source of a string where a number belongs.
      const fromConfig = plain === "number" ? ", or read it with config.requireNumber" : "";
      const example = quoted(entry(key, schema) + fromConfig);
      // A target's `kind` must stay a literal, to tell the kinds apart.
      const text =
        key === "kind" ? plain : `WriteItLike<${example}, ${withAdvice(plain, `${own}["${key}"]`)}>`;
      const mark = isNeeded(schema, { ...docOf(schema), ...type.changes?.[key] }) ? "" : "?";
      return `  readonly ${key}${mark}: ${text};`;
    });
    const mistakes = [...wrongKeys(name, type)].map(
      ([key, remedy]) =>
        `  protected ${JSON.stringify(key)}?: Advice<${quoted(`"${key}" does not exist here: ${remedy}`)}>;`,
    );
    classes.push(`export declare class ${name}Advice {\n${[...members, ...mistakes].join("\n")}\n}\n`);
  }
  const imported = [...names].filter((name) => !(name in argumentTypes));
  return [
    `import type { ${imported.join(", ")} } from "./settings/cluster.generated";`,
    ...preamble,
    ...classes,
  ];
}

const scope = { types: clusterTypes, unions: {} };

/**
 * Adds the class of each section in a key's type, in the same place: alone, in an array or by name.
 * @param plain the key's type without Pulumi's inputs
 * @param real the key's type in a program
 */
function withAdvice(plain: string, real: string): string {
  const isArray = /^(?:string \| )?readonly .*\[\]$/.test(plain);
  const classes = sectionsIn(plain).map((name) => {
    if (plain.includes(`Record<string, ${name}>`))
      return `Record<string, DeepInput<${name}> | ${name}Advice>`;
    return isArray ? `readonly (Item<${real}> | ${name}Advice)[]` : `${name}Advice`;
  });
  return [real, ...classes, ...(isArray ? ["NoObject"] : [])].join(" | ");
}

/** These only occur among free-form values. */
const freeForm = ["LocalFile", "SecretSource"];

/** Lists the mappings with fixed keys that a type mentions. */
function sectionsIn(type: string): string[] {
  return [...new Set(type.match(/\b[A-Z]\w+/g))].filter((name) => {
    const section = clusterTypes[name];
    return section?.of instanceof z.ZodObject && section.rest === undefined && !freeForm.includes(name);
  });
}

/** Maps each likely wrong key of a section to its remedy. The first remedy for a key counts. */
function wrongKeys(name: string, type: PublicType): Map<string, string> {
  const keys = declaredKeys(type);
  const isTop = name === "ClusterSettings";
  const options = isTop ? resourceOptions : [];
  const remedies = [
    ...options.map((key) => [key, `move it to the third argument: { ${key}: ... }`] as const),
    ...ownRemedies(type),
    ...renamed(keys, otherSpellings),
    ...(isTop ? [...fileKeys, ...belongingLower()] : []),
    // These two mean something else in a cluster than in the sections for which they have synonyms.
    ...renamed(keys, (key) => (isTop && ["name", "target"].includes(key) ? [] : synonyms(key))),
    ...(isTop ? [] : belongingAtTop()),
  ];
  // Only a program's hosts have `privateKey`.
  const real = ["privateKey", ...keys.map(([key]) => key)];
  return new Map(remedies.filter(([key]) => !real.includes(key)).toReversed());
}

const fileKeys: Remedies = ["apiVersion", "kind", "cluster"].map((key) => [
  key,
  "only a file has apiVersion, kind and cluster, so pass just what is below cluster",
]);

function ownRemedies({ of }: PublicType): Remedies {
  return Object.entries(ownMistakes).flatMap(([key, mapping]) => {
    const remedy = hintOf(of)?.otherKeyRemedy?.(key, mapping);
    return remedy === undefined
      ? []
      : [[key, remedy.replace("remove it, and write", "write it like")] as const];
  });
}

function renamed(keys: Keys, wordsFor: (key: string) => string[]): Remedies {
  return keys.flatMap(([key, schema]) =>
    wordsFor(key).map((word) => [word, `write ${key} instead, like ${entry(key, schema)}`] as const),
  );
}

function synonyms(key: string): string[] {
  return (otherWords[key]?.split(" ") ?? []).map(camelCase);
}

/** Lists a key's singular or plural, and its spelling in other conventions. */
function otherSpellings(key: string): string[] {
  return [
    key.endsWith("s") ? key.slice(0, -1) : `${key}s`,
    camelCase(key),
    key.toLowerCase(),
    key.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`),
  ];
}

function camelCase(text: string): string {
  return text.replaceAll(/[-_](\w)/g, (_, letter: string) => letter.toUpperCase());
}

/**
 * The sections that a key at the top may belong in, the likeliest first, with what their examples always have. The
 * compiler reports only the first wrong key, so the example for `mesos` shows both that are usually moved together.
 */
const lowerSections: Readonly<Record<string, Mapping>> = {
  mesos: { version: "1.11.0", image: "apache" },
  agents: {},
  masters: {},
  zookeeper: {},
  target: {},
  marathon: {},
};

/** The keys that belong one level lower, alone or after their section's name, as in `agentCount`. */
function belongingLower(): Remedies {
  return Object.entries(lowerSections).flatMap(([section, always]) => {
    const schema = keyAt(clusterSchema, section);
    return Object.entries(shapeOf(schema)).flatMap(([key, inner]) => {
      const example = reshaped({ ...always, [key]: always[key] ?? exampleOf(inner) }, schemasAt(schema, []));
      if (example === undefined) return [];
      const remedy = `move it into ${section}, like ${section}: ${sourceText(example)}`;
      const words = [key, `${section}_${key}`, `${section.replace(/(?<=r|t)s$/, "")}_${key}`].map(camelCase);
      return words.map((word) => [word, remedy] as const);
    });
  });
}

/** The keys that only the top level has. */
function belongingAtTop(): Remedies {
  const lower = pathsIn(clusterSchema).flatMap((path) => (path.length > 1 ? path.slice(-1) : []));
  return Object.keys(shapeOf(clusterSchema))
    .filter((key) => !lower.includes(key))
    .map((key) => [key, "move it to the top level"] as const);
}

function entry(key: string, schema: z.ZodType): string {
  // The key's own example is the default, which a user who sets the target does not want.
  if (schema === shapeOf(clusterSchema).target)
    return 'target: { kind: "ssh", hosts: ["192.0.2.10"] } or { kind: "gcp", region: "europe-west1" }';
  return `${key}: ${sourceText(exampleOf(schema))}`;
}

function exampleOf(key: z.ZodType): unknown {
  const bare = key instanceof z.ZodOptional ? (key.unwrap() as z.ZodType) : key;
  const [example] = [bare, ...innerSchemas(bare)].flatMap((one) => hintOf(one)?.example ?? []);
  return docOf(key)?.samples?.[0] ?? parse(example ?? "...");
}

/** Uses single quotes, because the compiler would print each double quote with a backslash. */
function quoted(text: string): string {
  return JSON.stringify(text.replaceAll('"', "'"));
}
