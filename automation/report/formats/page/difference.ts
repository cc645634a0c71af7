import {
  caveats,
  findingLabel,
  omittedLines,
  failedTaskLines,
  refusalLines,
  tiedFindings,
  tieText,
  unexplainedHeading,
  untiedHeading,
} from "../../explanation";
import type { CellDifference, CellResult } from "../../run-report";
import { oneLine } from "../../text";
import { capitalized } from "../../../../core/base/text";
import { markup, type Markup } from "../../../../core/base/markup";

const longestLine = 1000;

/**
 * Renders what a failed cell's record shows. Differences without a tie to the failure are folded away.
 * @param anchorOf returns the id of the step that shows the finding with this index, if the page has one
 */
export function differenceBox(cell: CellResult, anchorOf: (finding: number) => string | undefined): Markup {
  if (cell.difference === undefined) return mesosBoxes(cell);
  const { difference } = cell;
  const other = `${difference.against.displayName}, which passed`;
  const tied = tiedFindings(difference);
  const items = tied.map((finding, i) => {
    const id = anchorOf(i);
    const link = id === undefined ? "" : markup` <a href="#${id}">Go to the message</a>`;
    return markup`<h4>${line(findingLabel(finding))}</h4>
<p>${line(finding.text)}${knownChange(finding)}${link}</p>\n${remark(tieText(finding, other))}`;
  });
  const heading = tied.length > 0 ? "" : markup`<h4>${line(unexplainedHeading(difference, other))}</h4>\n`;
  const others = [
    ...difference.findings
      .slice(tied.length)
      .map((one) => markup`<li>${line(one.text)}${knownChange(one)}</li>\n`),
    ...omittedLines(difference).map((text) => markup`<li>${text}</li>\n`),
  ];
  const folded =
    others.length === 0
      ? ""
      : markup`<details><summary>${untiedHeading(difference)}</summary><ul>${others}</ul></details>\n`;
  return markup`<div class="difference ${difference.outcome}">${heading}${items}${caveats(difference, cell).map(remark)}${folded}</div>\n${mesosBoxes(cell)}`;
}

/** Renders the change between two releases that accounts for a finding. */
export function knownChange({ change }: CellDifference["findings"][number]): Markup {
  if (change === undefined) return markup``;
  return markup`<span class="seen">${line(`Since ${change.since}: ${change.fact} (${change.source})`)}</span>`;
}

function mesosBoxes(cell: CellResult): Markup {
  return markup`${listBox(failedTaskLines(cell, Infinity))}${listBox(refusalLines(cell, Infinity))}`;
}

function listBox([heading, ...lines]: readonly string[]): Markup {
  if (heading === undefined) return markup``;
  const items = lines.map((text) => markup`<li>${line(text.trim())}</li>\n`);
  return markup`<div class="difference"><h4>${capitalized(heading.replace(/:$/, ""))}</h4><ul>${items}</ul></div>\n`;
}

function remark(text: string): Markup {
  return markup`<p class="also">${line(capitalized(text))}</p>\n`;
}

function line(text: string): string {
  return oneLine(text, longestLine);
}
