/**
 * A figure of the newest runs, the oldest first, with the verdict of each below it. The page's script changes the
 * figure.
 */

import { mark } from '../html/lanes/signs.ts';
import { html, type Markup } from '../html/markup.ts';
import { formatDate } from '../text/format.ts';
import type { RunEntry } from './entry.ts';
import { type ListedRun, verdictOf } from './listed-run.ts';

const shownRuns = 60;
const heightPx = 38;

const figures = {
  served: { title: 'Share of operations served', value: ({ served }: RunEntry) => served },
  p99: { title: 'Latency, 99 % were faster, in ms', value: ({ p99Ms }: RunEntry) => p99Ms },
  rate: {
    title: 'Operations a second',
    value: ({ perSecond, trials }: RunEntry) => (trials === undefined ? perSecond : null),
  },
  violations: { title: 'Violations', value: ({ violations }: RunEntry) => violations },
} as const;

export function trendGraph(runs: readonly ListedRun[]): Markup | undefined {
  const shown = runs
    .flatMap((run) => ('entry' in run.state ? [{ run, entry: run.state.entry }] : []))
    .slice(0, shownRuns)
    .reverse();
  if (shown.length < 2) return undefined;
  const slot = 100 / shown.length;
  return html`<section class="trend" aria-label="Trend"><p class="small"><label><select id="figure" autocomplete="off" hidden aria-label="Figure of the trend">${Object.entries(figures).map(([name, { title }]) => html`<option value="${name}">${title}</option>`)}</select></label><span id="figure-name">${figures.served.title}</span><span class="quiet">, oldest run first</span></p>
<svg class="plot" height="${heightPx}" role="img" aria-label="${figures.served.title} of the last ${shown.length} runs">${shown.map(
    ({ run, entry }, position) => {
      const height = (entry.served ?? 0) * heightPx;
      const values = Object.fromEntries(Object.entries(figures).map(([name, { value }]) => [name, value(entry)]));
      return html`<rect class="bar-of-run" data-run="${run.id}" data-values="${JSON.stringify(values)}" x="${(position * slot + slot * 0.1).toFixed(2)}%" width="${(slot * 0.8).toFixed(2)}%" y="${(heightPx - height).toFixed(1)}" height="${height.toFixed(1)}"><title>${formatDate(run.startedAt)}: ${entry.headline}</title></rect>`;
    },
  )}</svg><div class="marks" aria-hidden="true">${shown.map(({ run }) => html`<span>${mark(verdictOf(run))}</span>`)}</div></section>`;
}
