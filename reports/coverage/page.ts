/** The coverage table and the proofs in the HTML report. */
import { mark } from '../html/lanes/signs.ts';
import { html, type Markup } from '../html/markup.ts';
import { prose } from '../html/prose.ts';
import type { Section } from '../html/section.ts';
import { type ProofResult, proofMarks } from './proofs.ts';
import { type Cell, cellText, coverageIn } from './table.ts';

export const coverageSection: Section = {
  id: 'coverage',
  link: 'Coverage',
  title: ({ input }) => coverageIn(input)?.headline ?? '',
  lead: () => 'A row for each seam, and a column for each kind of fault. A dot: the plan has no such fault.',
  build({ input }) {
    const table = coverageIn(input);
    if (table === undefined) return undefined;
    return html`<div class="scroll" tabindex="0" role="group" aria-label="Seams by faults"><table class="coverage">
<thead><tr><th scope="col">seam</th>${table.nemeses.map((name) => html`<th scope="col">${name}</th>`)}</tr></thead>
<tbody>${table.rows.map(({ seam, cells }) => html`<tr><th scope="row">${seam}</th>${cells.map(cellOf)}</tr>`)}</tbody></table></div>
${table.reasons.map((reason) => html`<p class="small quiet">${prose(reason)}</p>`)}`;
  },
};

function cellOf(cell: Cell): Markup {
  return html`<td class="${cell === 'hit' ? 'is-valid' : cell === 'not hit' ? 'is-unknown' : 'quiet'}">${cellText(cell)}</td>`;
}

export function proofList(proofs: readonly ProofResult[]): Markup {
  return html`<dl class="four-proofs">${proofs.map(({ title, state, summary }) => {
    const { sign, verdict } = proofMarks[state];
    return html`<dt>${verdict ? mark(verdict, state) : html`<span class="quiet">${sign}</span>`} ${title}</dt><dd>${prose(summary)}</dd>`;
  })}</dl>`;
}
