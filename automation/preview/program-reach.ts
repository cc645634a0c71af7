// Finds the files that a Pulumi program can load, without running it. In doubt, a file counts.
import { lstatSync, readFileSync, readlinkSync } from "node:fs";
import * as path from "node:path";
import { stackOfFile } from "../../core/config/files/load";
import { valueAt } from "../../core/base/json";
import { ConfigError } from "../../core/validation/problem";
import { projectNames } from "../../core/config/stack/project-config";
import { readSource } from "../../core/config/yaml/source";
import { foldersAbove } from "./stack-source";

/** Every path but `top` is relative to the checkout. */
export interface Program {
  readonly top: string;
  /** The files of both sides of the preview. */
  readonly all: readonly string[];
  /** The folders of its project on either side. */
  readonly projects: readonly string[];
  /** The paths that the cluster's config names. They are compared as part of the cluster. */
  readonly named: ReadonlySet<string>;
  /** The strings that the program gets from its stack. */
  readonly settings: readonly string[];
}

/**
 * Selects the files that a program can load:
 * - its project's file and its entry point;
 * - every file, folder or package of the checkout whose name is a string in one of those files, and so on;
 * - the manifests, lockfiles and settings of the packages that contain any of them;
 * - its project's whole folder, unless its code shows that it opens only paths that it spells out.
 *
 * This misses the files that git ignores, and computed paths outside the project whose folder no string names.
 */
export function programFiles(program: Program): Set<string> {
  const { files, mayOpenAny } = reach(program, false);
  return mayOpenAny ? reach(program, true).files : files;
}

/** @param isOpen whether to start from the project's whole folder */
function reach(
  { top, all, projects, named, settings }: Program,
  isOpen: boolean,
): { files: Set<string>; mayOpenAny: boolean } {
  const read = (file: string): string => textOf(path.join(top, file));
  const byName = new Map<string, Set<string>>();
  const packages = new Map<string, string>();
  for (const file of all) {
    // A stack's config belongs to its own stack, unless the program names that very file.
    const names = stackOfFile(file) === undefined ? [...foldersAbove(file), withoutExtension(file)] : [file];
    for (const name of names) byName.set(name, (byName.get(name) ?? new Set<string>()).add(file));
    const own = isManifest(file) ? /"name"\s*:\s*"([^"]+)"/.exec(read(file))?.[1] : undefined;
    if (own !== undefined) packages.set(own, path.dirname(file));
  }
  const roots = new Set([...projects, ...all.filter(isManifest).map((file) => path.dirname(file))]);
  const aroundProject = new Set(projects.flatMap(foldersAbove));
  const isNamed = (file: string): boolean =>
    foldersAbove(file).some((name) => named.has(name) && !aroundProject.has(name));

  /** A path is relative to the file that names it, or to the folder in which the program runs. */
  const namesFor = (text: string, folder: string): string[] => {
    const targets = [folder, ...projects].map(
      (from) => path.relative(top, path.resolve(top, from, text)) || ".",
    );
    // TypeScript imports `sizes.ts` as `sizes.js`.
    return [...targets, ...targets.map(withoutExtension), packages.get(packageOf(text)) ?? ""].filter(
      (name) => byName.has(name),
    );
  };
  const found = new Set<string>();
  const hidden = new Set<string>();
  const followed = new Set<string>();
  const follow = (texts: Iterable<string>, folder: string): void => {
    for (const name of [...texts].flatMap((text) => namesFor(text, folder))) {
      if (!followed.has(name)) for (const file of byName.get(name) ?? []) found.add(file);
      followed.add(name);
    }
  };

  let mayOpenAny = false;
  for (const folder of projects) {
    if (isOpen) for (const file of byName.get(folder) ?? []) if (!isNamed(file)) found.add(file);
    follow([...projectNames, ...settings], folder);
    const entry = entryOf(folder, read);
    // An entry point that git does not have is built from files that we cannot tell.
    if (entry === undefined || namesFor(entry, folder).length === 0) mayOpenAny = true;
    else follow([entry], folder);
  }
  // The loop also visits the files that it adds.
  for (const file of found) {
    const folder = path.dirname(file);
    const text = read(file);
    const isWhole = isOpen && foldersAbove(folder).some((one) => projects.includes(one));
    follow(stringsIn(file, isWhole ? text : loadedPart(file, text, isOpen)), folder);
    const isKnown = (name: string): boolean =>
      (name.startsWith(".") || packages.has(packageOf(name))) && namesFor(name, folder).length > 0;
    if (isCode(file) && !spellsOutPaths(text, isKnown)) mayOpenAny = true;
    for (const root of foldersAbove(folder).filter((one) => roots.has(one))) {
      roots.delete(root);
      for (const one of byName.get(root) ?? []) {
        if (path.dirname(one) !== root || !isPackaging(one)) continue;
        // Most hidden files configure other tools, so what they name is not followed.
        (path.basename(one).startsWith(".") ? hidden : found).add(one);
      }
    }
  }
  return { files: new Set([...found, ...hidden]), mayOpenAny };
}

/** Returns a project's entry point, relative to its folder, or undefined if Node does not simply load one file. */
function entryOf(folder: string, read: (file: string) => string): string | undefined {
  const at = (file: string, ...keys: string[]): unknown => {
    try {
      return valueAt(readSource(read(path.join(folder, file)), file).value, keys);
    } catch (error) {
      if (error instanceof ConfigError) return undefined;
      throw error;
    }
  };
  const project = projectNames.find((name) => read(path.join(folder, name)) !== "") ?? "Pulumi.yaml";
  const isPlainNode =
    (at(project, "runtime", "name") ?? at(project, "runtime")) === "nodejs" &&
    at(project, "runtime", "options", "nodeargs") === undefined;
  const hasInstallScript = /"(?:(?:pre|post)?install|prepare)"\s*:/.test(
    read(path.join(folder, "package.json")),
  );
  const main = at(project, "main") ?? at("package.json", "main") ?? "index";
  return isPlainNode && !hasInstallScript && typeof main === "string" ? main : undefined;
}

const literal = String.raw`(?:"[^"\n]*"|'[^'\n]*')`;
const literalPath = String.raw`(?:${literal}|(?:path\.)?(?:join|resolve)\(\s*__dirname(?:,\s*${literal})+\s*\))`;
const fsModule = String.raw`["'](?:node:)?fs["']`;

/** The usual ways to import `fs`, and to read one file whose name is spelled out. */
const literalRead = new RegExp(
  [
    String.raw`(?:\bfs\.|require\(${fsModule}\)\.)?readFileSync\(\s*${literalPath}\s*[,)]`,
    String.raw`import (?:\* as fs|fs|\{\s*readFileSync\s*\}) from ${fsModule}`,
    String.raw`const (?:fs|\{\s*readFileSync\s*\}) = require\(${fsModule}\)(?!\s*[.[])`,
  ].join("|"),
  "g",
);

/** These modules open no file of a project, unless they are given its path. */
const passiveModule = /^(?:mesos-matrix|@pulumi\/pulumi|(?:node:)?path)(?:\/|$)/;

/**
 * Whether code can open only the paths that it spells out: it computes no string that could be a path, and imports
 * nothing that could look for files by itself.
 * @param isKnown whether an imported module is in the checkout, where it is checked in turn
 */
function spellsOutPaths(code: string, isKnown: (module: string) => boolean): boolean {
  const modules: string[] = [];
  const rest = code
    .replace(/^\s*(?:\/\/.*|\/\*[^]*?\*\/)/gm, "")
    .replace(literalRead, "")
    .replace(
      /(?<![.\w])(?:from|import|(?:import|require)\s*\((?=\s*["'][^"'\n]+["']\s*\)))\s*["']([^"'\n]+)["']/g,
      (_, name: string) => {
        modules.push(name);
        return "";
      },
    )
    .replace(/`https?:\/\/[^`]*`/g, "");
  const computes = /\$\{|["'`]\s*\+|\+=?\s*["'`]|\.(?:concat|replace(?:All)?)\(/;
  const looksAround =
    /\b(?:fs|readFileSync|require|process|eval|__dirname|__filename)\b(?<!\.require)|\bimport\s*[.(]|\bmodule\.(?!exports)/;
  return (
    modules.every((name) => passiveModule.test(name) || isKnown(name)) &&
    !computes.test(rest) &&
    !looksAround.test(rest)
  );
}

/** Leaves out the settings that name files for other purposes than running the program, such as a test script. */
function loadedPart(file: string, text: string, usesAliases: boolean): string {
  const name = path.basename(file);
  if (projectNames.includes(name)) return text.replace(/^description:.*/m, "");
  if (isManifest(file))
    return text.replace(
      /"(?:scripts|files|directories|workspaces)"\s*:\s*[[{](?:"(?:[^"\\]|\\.)*"|[^"\]}])*/g,
      "",
    );
  if (/^[jt]sconfig/.test(name)) {
    const parts = [/"extends"\s*:\s*(?:"[^"]*"|\[[^\]]*)/, ...(usesAliases ? [/"paths"\s*:[^}]*/] : [])];
    return parts.map((part) => part.exec(text)?.[0] ?? "").join("\n");
  }
  // A lockfile names every package of a workspace.
  return /[.-]lock\b|shrinkwrap|^pnpm-/.test(name) && !isCode(file) ? "" : text;
}

/** Returns the strings in a file that could be paths, without a prefix such as `file:`. A pattern counts as its folder. */
function stringsIn(file: string, contents: string): Set<string> {
  // Read the arguments of `path.join(__dirname, "..", "sizes")` as one path.
  const text = contents.replace(/\.\.["'],\s*["']/g, "../");
  const quoted = text.match(/(?<=["'`])[^\n"'`]+(?=["'`])/g) ?? [];
  // YAML needs no quotes, as in `main: ../app`.
  const words = /\.ya?ml$/.test(file) ? (text.match(/[^\s"',[\]]+/g) ?? []) : [];
  return new Set(
    [...quoted, ...words]
      .map((one) => one.replace(/^\w+:(?:\/\/)?|^(?:\$\{[^}]*\})?\/|[^/]*[$*].*/g, ""))
      .filter(Boolean),
  );
}

/** Returns a link's target as a quoted string, and nothing for a binary or missing file. */
function textOf(file: string): string {
  try {
    const stat = lstatSync(file);
    if (stat.isSymbolicLink()) return JSON.stringify(readlinkSync(file));
    const bytes = stat.isFile() ? readFileSync(file) : undefined;
    return bytes === undefined || bytes.includes(0) ? "" : bytes.toString();
  } catch {
    // A file that was deleted counts as changed already.
    return "";
  }
}

/** Whether Node, TypeScript or a package manager may read a file at the top of a package without being told to. */
function isPackaging(file: string): boolean {
  return /^package\.json$|[.-]lock|shrinkwrap|^[jt]sconfig|^\.(?!git)|^pnpm-|\.toml$|^requirements|^go\./.test(
    path.basename(file),
  );
}

function isCode(file: string): boolean {
  return /\.[cm]?[jt]sx?$/.test(file);
}

function isManifest(file: string): boolean {
  return path.basename(file) === "package.json";
}

function packageOf(module: string): string {
  return /^(?:@[^/]+\/)?[^/]+/.exec(module)?.[0] ?? "";
}

function withoutExtension(file: string): string {
  return file.slice(0, file.length - path.extname(file).length);
}
