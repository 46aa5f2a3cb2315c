/** The tables in HTML. A cell with an ending links to it. */
import { html, type Markup } from '../html/markup.ts';
import { whenOf } from './endings.ts';
import { type Cell, keyOf, linkOf, shortened, type Table } from './table.ts';
import type { ExplorationView } from './view.ts';

export function tablesFigure({ tables, cells }: ExplorationView): Markup {
  const failures = new Map(
    tables.flatMap(({ columns }) => columns.map(({ name, description }) => [name, description])),
  );
  return html`<ul class="signs table-key small">${keyOf(cells).map((entry) => html`<li><span class="${classOf(entry)}">${entry.sign}</span> ${entry.meaning}</li>`)}</ul>
${tables.map(journeyFigure)}
<details><summary>What the failures mean</summary><ul class="plain small">${[...failures].map(([name, description]) => html`<li><b>${name}</b>: ${description}</li>`)}</ul></details>`;
}

function journeyFigure(whole: Table): Markup {
  const { journey, figures, effects, passing } = whole;
  const short = shortened(whole);
  return html`<h3 class="apart">${journey} <span class="small quiet">${figures}</span></h3>
${grid(short)}${pairList(short)}
${short.omitted === '' ? undefined : html`<details><summary>The whole table, with ${short.omitted}</summary>${grid(whole)}${pairList(whole)}</details>`}
${effectList(`What ${journey} leaves without faults`, effects)}${effectList('Intermediate states', passing)}`;
}

function effectList(title: string, effects: readonly string[]): Markup | undefined {
  if (effects.length === 0) return undefined;
  return html`<details><summary>${title}</summary><pre class="difference">${effects.map((effect) => html`<span>${effect}</span>`)}</pre></details>`;
}

function grid({ journey, columns, rows }: Table): Markup | undefined {
  if (rows.length === 0) return undefined;
  return html`<table class="seams" aria-label="Trials of ${journey}"><thead><tr><th scope="col">Seam</th>${columns.map(({ name, description }) => html`<th scope="col" title="${description}"><span>${name}</span></th>`)}</tr></thead>
<tbody>${rows.map(
    ({ seam, cells }) =>
      html`<tr><th scope="row"><span class="quiet">${linkOf(seam)}</span> <code>${seam.request}</code></th>${columns.map(({ name }) => html`<td>${signOf(cells.get(name))}</td>`)}</tr>\n`,
  )}</tbody></table>`;
}

function pairList({ pairs }: Table): Markup | undefined {
  if (pairs.length === 0) return undefined;
  return html`<h4 class="next">Pairs of failures</h4><ul class="signs small">${pairs.map((cell) => html`<li>${signOf(cell)} ${whenOf(cell.trial)}</li>`)}</ul>`;
}

export const classOf = ({ verdict }: Pick<Cell, 'verdict'>): string =>
  `trial-sign ${verdict === undefined ? 'quiet' : `is-${verdict}`}`;

function signOf(cell: Cell | undefined): Markup | undefined {
  if (cell === undefined) return undefined;
  const { trial, meaning, sign, endings } = cell;
  const attributes = html`class="${classOf(cell)}" title="${whenOf(trial)}: ${meaning}"`;
  return endings[0] === undefined
    ? html`<span ${attributes} role="img">${sign}</span>`
    : html`<a ${attributes} href="#ending-${endings[0].letter}">${sign}</a>`;
}
