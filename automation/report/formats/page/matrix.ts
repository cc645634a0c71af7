import { gridsOf, type Grid } from "../grid";
import { markup, type Markup } from "../../../../core/base/markup";
import type { CellResult } from "../../run-report";
import { marks, clusterMark, standingOf } from "../../summary";
import { duration, oneLine } from "../../text";

const longestName = 120;

/** Shows every cell's verdict at its position in the matrix, linked to its details. */
export function matrixOverview(cells: readonly CellResult[]): Markup {
  const grids = gridsOf(cells);
  return markup`<section aria-labelledby="matrix"><h2 id="matrix">Matrix</h2>
${grids === undefined ? tiles(cells) : markup`<div class="grids">${grids.map(({ title, grid }) => table(title, grid))}</div>\n`}</section>`;
}

/** The anchor of a cell's details. */
export function anchor(cell: CellResult): string {
  return `cell-${cell.name}`;
}

/**
 * Builds a file's URL relative to the run's folder. The URL always starts with a folder's name, so a browser cannot
 * mistake a file name for a URL scheme.
 */
export function address(file: string): string {
  return file
    .replace(/\p{Cs}/gu, "\ufffd")
    .split("/")
    .map((segment) => encodeURIComponent(segment))
    .join("/");
}

function table(title: string, { rowAxis, columnAxis, columns, rows }: Grid): Markup {
  const heading = title === "" ? markup`` : markup`<h3>${name(title)}</h3>\n`;
  const label = `${title} ${rowAxis} and ${columnAxis}`;
  return markup`<div>${heading}<div class="scroll" role="region" aria-label="${name(label)}" tabindex="0">
<table class="grid">
<thead><tr><td>${name(rowAxis)} <span aria-hidden="true">↓</span> ${name(columnAxis)} <span aria-hidden="true">→</span></td>${columns.map((value) => markup`<th scope="col">${name(value)}</th>`)}</tr></thead>
<tbody>${rows.map(({ value, cells }) => markup`<tr><th scope="row">${name(value)}</th>${cells.map(square)}</tr>\n`)}</tbody></table></div></div>
`;
}

function square(cell: CellResult | undefined): Markup {
  return cell === undefined
    ? markup`<td class="none">no cell</td>`
    : markup`<td class="v-${standingOf(cell)}"><a href="#${anchor(cell)}">${verdict(cell)}</a></td>`;
}

/** Renders the cells as tiles that fill the available width. Used if the matrix has at most one axis. */
function tiles(cells: readonly CellResult[]): Markup {
  return markup`<ul class="tiles">
${cells.map((cell) => markup`<li class="v-${standingOf(cell)}"><a href="#${anchor(cell)}"><strong>${name(cell.displayName)}</strong> ${verdict(cell)}</a></li>\n`)}</ul>
`;
}

function verdict(cell: CellResult): Markup {
  return markup`${verdictWord(cell)}${cellTime(cell)}`;
}

export function cellTime(cell: CellResult): Markup {
  if (cell.started === null) return markup``;
  return markup` <small>${duration(cell.seconds)}${clusterMark(cell)}</small>`;
}

/** A cell's verdict, with its symbol. */
export function verdictWord(cell: CellResult): Markup {
  const standing = standingOf(cell);
  return markup`<span class="word"><span aria-hidden="true">${marks[standing]}</span> ${standing}</span>`;
}

function name(text: string): string {
  return oneLine(text, longestName);
}
