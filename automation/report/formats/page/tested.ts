import type { CellResult } from "../../run-report";
import { changeLines, omittedLines } from "../../explanation";
import { testedGroups } from "../../tested";
import { oneLine } from "../../text";
import { knownChange } from "./difference";
import { anchor } from "./matrix";
import { markup, type Markup } from "../../../../core/base/markup";

const longestName = 120;
const longestLine = 1000;

/** Shows which builds of Mesos, and which commit of the user's project, each cell tested. */
export function testedSection(cells: readonly CellResult[]): Markup {
  const groups = testedGroups(cells).map(
    (group) =>
      markup`<div><h3>${group.cells.map((cell, i) => markup`${i === 0 ? "" : ", "}${link(cell)}`)}</h3>
<pre tabindex="0" role="group" aria-label="Builds">\n${group.lines.join("\n")}</pre></div>
`,
  );
  if (groups.length === 0) return markup``;
  return markup`<section aria-labelledby="tested"><h2 id="tested">What was tested</h2>\n<div class="tested">${groups}</div></section>\n`;
}

/** Lists what the framework saw differently on each passing candidate than on a release. */
export function changesSection(cells: readonly CellResult[]): Markup {
  const parts = cells.flatMap((cell) => {
    if (cell.changes === undefined) return [];
    const { against, findings } = cell.changes;
    const notes = [...omittedLines(cell.changes), ...cell.changes.notes];
    const [heading = ""] = changeLines(cell.changes, against.displayName);
    const items = findings.map(
      (finding) => markup`<li>${oneLine(finding.text, longestLine)}${knownChange(finding)}</li>\n`,
    );
    return markup`<h3>${link(cell)}</h3>
<div class="difference"><h4>${oneLine(heading.replace(/:$/, ""), longestLine)}</h4>
${items.length === 0 ? "" : markup`<ul>${items}</ul>\n`}${notes.map((note) => markup`<p class="also">${oneLine(note, longestLine)}</p>\n`)}</div>
`;
  });
  if (parts.length === 0) return markup``;
  return markup`<section aria-labelledby="changes"><h2 id="changes">What changed</h2>\n${parts}</section>\n`;
}

function link(cell: CellResult): Markup {
  return markup`<a href="#${anchor(cell)}">${oneLine(cell.displayName, longestName)}</a>`;
}
