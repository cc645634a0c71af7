import { existsSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import ignore, { type Ignore } from "ignore";
import { runProgram } from "../../../core/system/program";
import { tryReadText } from "../../../core/system/try-read";

/** The ignore files that apply to a folder, in descending order of precedence. */
export type IgnoreRules = readonly { readonly base: string; readonly patterns: Ignore }[];

/**
 * Patterns that are ignored in every project: version control, installed packages, caches, our own folder, and editors'
 * temporary files.
 */
const builtIn = [
  ...[".git", ".hg", ".svn", "node_modules", ".mesos-matrix", ".idea", ".DS_Store"],
  ...["__pycache__", ".pytest_cache", ".tox", ".gradle"],
  ...["*~", ".*.sw?", "4913", ".#*", "\\#*#", "*___jb_tmp___", "*___jb_old___"],
  ...["*.kate-swp", ".goutputstream-*"],
];

const builtInPatterns = parsed(builtIn.join("\n"));

export function hasBuiltInName(file: string): boolean {
  return builtInPatterns.ignores(path.basename(file));
}

/**
 * Returns the ignore rules that a folder inherits: the built-in rules, and git's rules from outside the
 * folder. `ignored` says whether git ignores the folder itself.
 */
export async function inheritedRules(folder: string): Promise<{ rules: IgnoreRules; ignored: boolean }> {
  const own = [{ base: folder, patterns: builtInPatterns }];
  const parents = foldersUpToRepository(folder);
  const top = parents.at(-1) ?? folder;
  const rules = [
    ...parents.slice(1).flatMap((parent) => rulesIn(path.join(parent, ".gitignore"), parent)),
    ...rulesIn(path.join(top, ".git", "info", "exclude"), top),
    ...rulesIn(await usersIgnoreFile(), top),
  ];
  // Use only the built-in rules if git ignores the project's folder, because the project is then not really part
  // of the repository.
  const ignored = isIgnored(rules, folder, true);
  return { rules: ignored ? own : [...rules, ...own], ignored };
}

/** Adds a folder's own `.gitignore` to the rules that it inherits. */
export function withOwnRules(inherited: IgnoreRules, folder: string): IgnoreRules {
  return [...rulesIn(path.join(folder, ".gitignore"), folder), ...inherited];
}

export function isIgnored(rules: IgnoreRules, file: string, isFolder: boolean): boolean {
  for (const { base, patterns } of rules) {
    if (base === file) continue;
    const { ignored, unignored } = patterns.test(path.relative(base, file) + (isFolder ? "/" : ""));
    if (ignored || unignored) return ignored;
  }
  return false;
}

/**
 * Lists the folder and its parents, up to the root of its git repository. Empty if it is not in a repository.
 */
export function foldersUpToRepository(folder: string): string[] {
  const folders = [folder];
  for (let at = folder; !existsSync(path.join(at, ".git")); folders.push(at)) {
    if (at === path.dirname(at)) return [];
    at = path.dirname(at);
  }
  return folders;
}

async function usersIgnoreFile(): Promise<string> {
  const { stdout } = await runProgram("git", ["config", "--path", "core.excludesFile"], { timeout: 5 });
  if (stdout.trim() !== "") return stdout.trim();
  const { XDG_CONFIG_HOME: config = "" } = process.env;
  return path.join(config === "" ? path.join(os.homedir(), ".config") : config, "git", "ignore");
}

/** Reads the rules in an ignore file. A missing or unreadable file is skipped, as it is by git. */
function rulesIn(file: string, base: string): IgnoreRules {
  const text = tryReadText(file);
  return text === undefined ? [] : [{ base, patterns: parsed(text) }];
}

function parsed(text: string): Ignore {
  return ignore({ ignorecase: false, allowRelativePaths: true }).add(text);
}
