// `npm run docs:picture`: previews four edits of Pulumi.full.yaml, and saves a screenshot of the comment for the README.
// Needs Chromium.
import { writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import * as path from "node:path";
import { markdownPreview } from "../../../automation/preview/formats/markdown";
import { packageRoot } from "../../../core/system/paths";
import { Repository } from "../../unit/preview/repository";
import { startBrowser } from "./chromium";
import { read } from "./pages";

/** Resembles a comment on GitHub. */
const style = `
  body { margin: 8px; padding: 16px; border: 1px solid #d1d9e0; border-radius: 6px; background: #fff; color: #1f2328;
    font: 14px/1.5 "Noto Sans", Helvetica, Arial, sans-serif; }
  h2 { margin: 0 0 16px; padding-bottom: 6px; border-bottom: 1px solid #d1d9e0; font-size: 20px; font-weight: 600; }
  code { padding: 2px 5px; border-radius: 6px; background: #eff1f3; font-size: 85%; }
  table { border-collapse: collapse; }
  th, td { padding: 6px 13px; border: 1px solid #d1d9e0; }
  tbody tr:nth-child(2n) { background: #f6f8fa; }`;

// typedoc brings this renderer along.
const MarkdownIt = createRequire(require.resolve("typedoc"))("markdown-it") as new (options: object) => {
  render(text: string): string;
};

void main();

async function main(): Promise<void> {
  const file = "Pulumi.full.yaml";
  using repository = new Repository({ [file]: read(file) }).commit();
  const edited = read(file)
    .replace("- count: 3", "- count: 2")
    .replace("instances: 2", "instances: 4")
    .replace("mem: 64", "mem: 128");
  repository.write(file, `${edited}      - { id: /worker, cpus: 0.1, mem: 32, cmd: sleep 600 }\n`);
  const comment = new MarkdownIt({ html: true }).render(
    markdownPreview(await repository.preview(file, "main")),
  );
  repository.write("comment.html", `<!doctype html><meta charset="utf-8"><style>${style}</style>${comment}`);

  await using browser = await startBrowser();
  await browser.open(repository.at("comment.html"), 960);
  const bottom = await browser.evaluate<number>("document.body.getBoundingClientRect().bottom");
  writeFileSync(path.join(packageRoot, "docs", "comment.png"), await browser.screenshot(0, bottom + 8));
}
