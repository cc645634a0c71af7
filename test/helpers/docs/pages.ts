import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { packageRoot } from "../../../core/system/paths";

const fenced = /^```(\w*)\n([^]*?)^```$/gm;

/** The manual for users, relative to the repository's root. */
export const userPages = pagesIn("docs");

/** The pages that CONTRIBUTING.md leads to. */
export const contributorPages = ["test/README.md", ...pagesIn("docs/contributing")];

export const pages = ["README.md", "CONTRIBUTING.md", ...userPages, ...contributorPages];

/** Returns the files that git tracks and that contain the given text, relative to the repository's root. */
export function filesContaining(text: string, pattern = "*"): string[] {
  const args = ["grep", "-I", "--files-with-matches", "--fixed-strings", text, "--", pattern];
  return execFileSync("git", args, { cwd: packageRoot, encoding: "utf8" }).trim().split("\n");
}

export function read(page: string): string {
  return readFileSync(path.join(packageRoot, page), "utf8");
}

/** Returns the contents of all fenced code blocks in the given language. */
export function codeBlocks(text: string, language: string): string[] {
  return [...text.matchAll(fenced)].filter(([, name]) => name === language).map(([, , code = ""]) => code);
}

export function withoutCodeBlocks(text: string): string {
  return text.replaceAll(fenced, "");
}

export function inlineCode(text: string): string[] {
  return [...withoutCodeBlocks(text).matchAll(/`([^`]+)`/g)].map(([, code = ""]) =>
    code.replaceAll("\n", " "),
  );
}

/** Returns the text under a second-level heading. */
export function section(text: string, heading: string): string {
  const [, rest] = text.split(`\n## ${heading}\n`);
  if (rest === undefined) throw new Error(`the page has no section "${heading}"`);
  return rest.split("\n## ")[0]!;
}

/** Returns the code spans in the first column of every table under the given second-level heading. */
export function firstColumn(text: string, heading: string): string[] {
  return [...section(text, heading).matchAll(/^\|([^|]*)\|/gm)].flatMap(([, cell = ""]) => inlineCode(cell));
}

/** Returns the anchors that GitHub generates for a page's headings, and those that are written as HTML. */
export function anchors(text: string): string[] {
  const written = [...text.matchAll(/<a id="([^"]+)">/g)].map(([, id = ""]) => id);
  const generated = [...withoutCodeBlocks(text).matchAll(/^#+ (.+)$/gm)].map(([, title = ""]) =>
    title
      .toLowerCase()
      .replaceAll(/[^\w -]/g, "")
      .replaceAll(" ", "-"),
  );
  return [...generated, ...written];
}

function pagesIn(folder: string): string[] {
  return readdirSync(path.join(packageRoot, folder))
    .filter((name) => name.endsWith(".md"))
    .map((name) => `${folder}/${name}`);
}
