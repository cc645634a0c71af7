// The manual defines our own words, and the package contains it. Reading it here keeps each definition in one place.
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { packageRoot } from "../../core/system/paths";
import type { Topic, TopicProvider } from "./topic";

/** `explain` topics for the glossary's terms, and for the names of verdicts, drills and claims. */
export const termSubject: TopicProvider = {
  kind: "term",
  find(word) {
    const wanted = plain(word);
    // A message may have a term in the plural, or only its first word: `cells`, `warm`.
    const forms = [wanted, wanted.replace(/s$/, ""), wanted.replace(/es$/, "is"), `${wanted} cluster`];
    return forms.flatMap((form) => terms().filter(({ names }) => names.includes(form)))[0]?.topic;
  },
  names: () => terms().map(({ topic }) => topic.name),
};

interface Term {
  /** Its own name, and those of the terms that its text defines too, as `plain` returns them. */
  readonly names: readonly string[];
  readonly topic: Topic;
}

/** The manual's tables whose first column has words that we print. */
const tables = [
  { page: "matrix.md", heading: "Verdicts and exit codes", kind: "a cell's verdict" },
  { page: "drills.md", heading: "The drills", kind: "a drill" },
  { page: "drills.md", heading: "The claims", kind: "a claim of a drill" },
] as const;

let known: readonly Term[] | undefined;

function terms(): readonly Term[] {
  return (known ??= [...glossary(), ...tables.flatMap(rowsOf)]);
}

function glossary(): Term[] {
  const entries = readPage("glossary.md").matchAll(/^- \*\*(.+?):\*\* (.*(?:\n {2}.*)*)/gm);
  return [...entries].map(([, name = "", text = ""]) => {
    const inner = [...text.matchAll(/(?<!\w)_([a-z][a-z' ]*)_(?!\w)/g)].map(([, term = ""]) => term);
    const [, page = "glossary.md"] = /\]\((.+?)\)/.exec(text) ?? [];
    return { names: [name, ...inner].map(plain), topic: topicOf(name.toLowerCase(), text, page) };
  });
}

function rowsOf({ page, heading, kind }: (typeof tables)[number]): Term[] {
  const [section = ""] = readPage(page).split(`\n## ${heading}\n`)[1]?.split("\n#") ?? [];
  const place = `${page}#${heading.toLowerCase().replaceAll(" ", "-")}`;
  return [...section.matchAll(/^\| `([\w-]+)` +\| (.+?) +\|/gm)].map(([, name = "", text = ""]) => ({
    names: [plain(name)],
    topic: topicOf(name, `${kind}; ${text.replace(/^\[?\w/, (start) => start.toLowerCase())}`, place),
  }));
}

function topicOf(name: string, markdown: string, page: string): Topic {
  const title = markdown
    .replaceAll(/\s+/g, " ")
    .replaceAll(/\[(.+?)\]\(.+?\)/g, "$1")
    .replaceAll(/(?<!\w)_(.+?)_(?!\w)/g, "$1");
  return { kind: "term", name, title, facts: [{ label: "more", text: path.posix.join("docs", page) }] };
}

function plain(word: string): string {
  return word.toLowerCase().replaceAll(/[\s-]+/g, " ");
}

function readPage(page: string): string {
  return readFileSync(path.join(packageRoot, "docs", page), "utf8");
}
