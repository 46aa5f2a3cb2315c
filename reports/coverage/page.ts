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
  lead: () =>
    'A row for each seam, and a column for each kind of fault. A dot: the plan has no such trial. A trial may take more than one fault.',
  build({ input }) {
    const table = coverageIn(input);
    if (table === undefined) return undefined;
    return html`<div class="scroll" tabindex="0" role="group" aria-label="Seams by faults"><table class="coverage">
<thead><tr><th scope="col">seam</th>${table.nemeses.map((name) => html`<th scope="col">${name}</th>`)}</tr></thead>
<tbody>${table.rows.map(({ seam, cells }) => html`<tr><th scope="row">${seam}</th>${cells.map(cellOf)}</tr>`)}</tbody></table></div>
${table.reasons.length === 0 ? undefined : html`<h3 class="apart">What wasn’t tested</h3>`}${table.reasons.map((reason) => html`<p class="small quiet">${prose(reason)}</p>`)}`;
  },
};

function cellOf(cell: Cell): Markup {
  return html`<td class="${cell === 'hit' ? 'is-valid' : cell === 'not hit' ? 'is-unknown' : 'quiet'}">${cellText(cell)}</td>`;
}

/** For each proof, the ids of what can show it, the best first. */
const examples: Readonly<Record<string, readonly string[]>> = {
  fencing: ['stale-write', 'late-write', 'takeover'],
  'exactly-once': ['repeated-call', 'repeated-request'],
  'bounded-retries': ['worst-storm', 'stalled-service', 'links'],
  signals: ['signals', 'dashboard'],
};

function placesOf({ id, state }: ProofResult): readonly string[] {
  // An example shows a fault that did no harm.
  if (state === 'violated') return ['endings', 'violations', 'checkers'];
  return [...(state === 'does not apply' ? [] : (examples[id] ?? [])), 'coverage'];
}

/** `has`: does the page have an element with this id? */
export function proofList(proofs: readonly ProofResult[], has: (id: string) => boolean): Markup {
  return html`<dl class="four-proofs">${proofs.map((proof) => {
    const { title, state, summary } = proof;
    const { sign, verdict } = proofMarks[state];
    return html`<dt>${verdict ? mark(verdict, state) : html`<span class="quiet">${sign}</span>`} <a href="#${placesOf(proof).find(has)}">${title}</a></dt><dd>${prose(summary)}</dd>`;
  })}</dl>`;
}
