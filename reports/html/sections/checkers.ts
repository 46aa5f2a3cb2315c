/** All checkers, the worst first: question, answer, what was examined, and the evidence. */
import type { RunEvidence } from '../../../core/evidence/index.ts';
import type { CheckResult } from '../../../core/history/index.ts';
import { checkersByVerdict, evidenceByKind } from '../../evidence.ts';
import { formatCount, formatCounts, plural, sentencesOf } from '../../text/format.ts';
import { evidenceBlock } from '../evidence.ts';
import { mark } from '../lanes/signs.ts';
import { html, type Markup } from '../markup.ts';
import { prose } from '../prose.ts';
import type { Section } from '../section.ts';

const shownEvidence = 12;

export const checkersSection: Section = {
  id: 'checkers',
  link: 'Checkers',
  title: () => 'What each checker found',
  lead: () => 'Each checker answers one question. Open it to see the evidence.',
  build({ input: { verdict, evidence } }) {
    const checkers = checkersByVerdict(verdict);
    const notExercised = Object.entries(verdict.notExercised ?? {});
    if (checkers.length === 0) return html`<p>No checker ran, so this run shows nothing.</p>`;
    // Their questions are about other workloads and the reference pipeline, and would puzzle someone who tests a
    // command.
    const idle =
      evidence.effects === undefined
        ? html`<ul class="plain small quiet">${notExercised.map(
            ([name, { question, summary }]) => html`<li><b>${name}</b>: ${question} ${prose(summary)}</li>`,
          )}</ul>`
        : html`<p class="small quiet">${notExercised.map(([name]) => name).join(', ')}</p>`;
    return html`<div class="rows checkers">${checkers.map(([name, result]) => checker(name, result, evidence))}</div>
${
  notExercised.length === 0
    ? undefined
    : html`<details><summary>${plural(notExercised.length, 'more checker')} had nothing to examine</summary>${idle}</details>`
}`;
  },
};

function checker(name: string, result: CheckResult, run: RunEvidence): Markup {
  const evidence = evidenceByKind(result);
  const [first = '', ...more] = sentencesOf(result.summary);
  return html`<details class="checker"${result.verdict === 'unknown' ? html` open` : undefined}><summary>${mark(result.verdict, result.verdict)} <b>${name}</b> <span>${prose(first)}</span></summary>
<div class="body">${more.map((sentence) => html`<p class="small">${prose(sentence)}</p>`)}<p class="quiet">${result.question}</p>
<p class="small quiet">Examined: ${formatCounts(result.examined) || 'nothing'}.</p>
${evidence.slice(0, shownEvidence).map((one) => evidenceBlock(one, run))}${
  evidence.length > shownEvidence
    ? html`<p class="quiet">and ${formatCount(evidence.length - shownEvidence)} more in verdict.json</p>`
    : undefined
}</div></details>
`;
}
