/**
 * What clients saw in each window of the run. It counts operations by the same rules as the checkers do.
 */
import { faultsOfWhole } from '../../../core/evidence/coverage.ts';
import { windowFigures } from '../../aggregate/windows.ts';
import { formatCount, formatDuration, formatLatency, formatRate, formatShare } from '../../text/format.ts';
import { html } from '../markup.ts';
import type { ReportModel } from '../model.ts';
import type { Section } from '../section.ts';

const summed = 'The table adds up all lanes.';

export const costSection: Section = {
  id: 'cost',
  link: 'What it cost',
  title: ({ input }) =>
    faultsOfWhole(input.evidence).length === 0 ? 'What did clients see?' : 'What did the faults cost?',
  lead: (model) => [outageSentence(model), model.input.evidence.parts && summed].filter(Boolean).join(' ') || undefined,
  build({ input: { evidence }, operations }) {
    const figures = windowFigures(evidence, operations).filter(({ ok, fail, info }) => ok + fail + info > 0);
    if (figures.length === 0) return undefined;
    const ms = (value: number | null): string => (value === null ? '–' : formatLatency(value * 1e6));
    return html`<div class="scroll" tabindex="0" role="region" aria-label="What clients saw, by window"><table class="figures"><thead><tr><th scope="col">Window</th><th scope="col" class="n">Lasted</th><th scope="col" class="n">Operations</th><th scope="col" class="n">Served</th><th scope="col" class="n">Succeeded</th><th scope="col" class="n">Latency, median</th><th scope="col" class="n">Latency, p99</th></tr></thead>
<tbody>${figures.map(
      ({ name, seconds, ok, fail, info, served, p50Ms, p99Ms }) =>
        html`<tr><th scope="row">${name}</th><td class="n">${formatDuration(seconds * 1000)}</td><td class="n">${formatCount(ok + fail + info)}</td><td class="n">${formatShare(served, ok + fail + info)}</td><td class="n">${seconds > 0 ? formatRate(ok / seconds) : '–'}</td><td class="n">${ms(p50Ms)}</td><td class="n">${ms(p99Ms)}</td></tr>
`,
    )}</tbody></table></div>`;
  },
};

function outageSentence({ input }: ReportModel): string | undefined {
  const found = input.verdict.checkers['availability']?.evidence
    .map(({ data }) => data)
    .find((data) => typeof data?.['lengthMs'] === 'number');
  const { lengthMs, fromNs, part } = found ?? {};
  if (typeof lengthMs !== 'number' || typeof fromNs !== 'number' || lengthMs < 500) return undefined;
  return `For ${formatDuration(lengthMs)}, from ${formatDuration(fromNs / 1e6)} on, no operation was served${typeof part === 'string' ? ` in ${part}` : ''}.`;
}
