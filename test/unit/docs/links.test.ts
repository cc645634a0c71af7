import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import * as path from "node:path";
import { packageRoot } from "../../../core/system/paths";
import {
  anchors,
  contributorPages,
  filesContaining,
  inlineCode,
  pages,
  read,
  userPages,
  withoutCodeBlocks,
} from "../../helpers/docs/pages";
import { citedPaths } from "../mesos/cited-paths";

const exists = (file: string) => existsSync(path.join(packageRoot, file));

/** Runs `find` on every page and collects the results, so that one failed assertion lists all broken references. */
const onAllPages = (find: (text: string, page: string) => string[], files = [...pages, "CHANGELOG.md"]) =>
  files.flatMap((page) => find(read(page), page).map((found) => `${page}: ${found}`));

const isMissing = (file: string, anchor?: string) =>
  !exists(file) || (anchor !== undefined && !anchors(read(file)).includes(anchor));

/** Pages of Apache Mesos' own `docs` folder that our comments cite, in addition to those in `citedPaths`. */
const mesosPages = [
  "docker-containerizer",
  "fetcher",
  "health-checks",
  "nested-container-and-task-group",
  "replicated-log-internals",
  "roles",
  "sandbox",
  "task-state-reasons",
].map((name) => `docs/${name}.md`);

describe("the documentation", () => {
  it("has no links to missing files or headings", () => {
    const broken = onAllPages(
      (text, page) =>
        [...withoutCodeBlocks(text).matchAll(/\]\((?!https?:)([^)]+)\)/g)]
          .map(([, link = ""]) => link)
          .filter((link) => {
            const [file = "", anchor] = link.split("#");
            return isMissing(file === "" ? page : path.join(path.dirname(page), file), anchor);
          }),
      [...new Set([...pages, ...filesContaining("](", "*.md")])],
    );
    assert.deepEqual(broken, []);
  });

  it("has every page and heading that a message, an example or a comment names", () => {
    const foreign = new Set([...(citedPaths["apache/mesos"] ?? []), ...mesosPages]);
    const missing = onAllPages(
      (text) =>
        [...text.matchAll(/(?<![\w/-])(docs\/(?:contributing\/)?[a-z-]+\.md)(?:#([\w-]+))?/g)]
          .filter(([, file = "", anchor]) => !foreign.has(file) && isMissing(file, anchor))
          .map(([reference]) => reference),
      // Files from earlier releases name the pages that existed then.
      filesContaining("docs/").filter((file) => !file.startsWith("test/fixtures/stored/")),
    );
    assert.deepEqual(missing, []);
  });

  it("lists every page for users in the README's index", () => {
    const [, index = ""] = read("README.md").split("\n## Documentation\n");
    assert.deepEqual(
      [...userPages, "CONTRIBUTING.md"].filter((page) => !index.includes(`](${page})`)),
      [],
    );
  });

  it("sends users to the contributors' pages only for the method of the benchmarks", () => {
    const links = onAllPages((text) => text.match(/\]\(contributing\/(?!benchmarks)[^)]+/g) ?? [], userPages);
    assert.deepEqual(links, []);
  });

  it("links to every page for contributors from CONTRIBUTING.md", () => {
    const text = read("CONTRIBUTING.md");
    assert.deepEqual(
      contributorPages.filter((page) => !text.includes(`](${page})`)),
      [],
    );
  });

  it("mentions only source files and examples that exist", () => {
    const ours =
      /^(?:automation|bench|components|config|core|docs|engine|examples|images|launch|legacy|mesos|packages|plan|readiness|test)\/[\w./-]*$/;
    // A folder's README may name a file relative to itself.
    const places = (code: string, page: string) =>
      page.endsWith("/README.md") ? [code, path.join(path.dirname(page), code)] : [code];
    const missing = onAllPages(
      (text, page) =>
        inlineCode(text).filter(
          (code) =>
            ours.test(code) && !places(code, page).some((file) => exists(file) || exists(`${file}.ts`)),
        ),
      [...new Set([...pages, "CHANGELOG.md", ...filesContaining("`", "*/README.md")])],
    );
    assert.deepEqual(missing, []);
  });

  it("mentions only npm scripts that exist", () => {
    const { scripts } = JSON.parse(read("package.json")) as { scripts: object };
    // YAML blocks are skipped, because their `npm run` commands belong to the user's project.
    const unknown = onAllPages((text) =>
      [...text.replaceAll(/^```yaml\n[^]*?^```$/gm, "").matchAll(/npm run ([\w:-]+)/g)]
        .map(([, name = ""]) => name)
        .filter((name) => !(name in scripts)),
    );
    assert.deepEqual(unknown, []);
  });
});
