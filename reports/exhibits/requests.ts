/** The exhibits that are made of requests: a stale write beside its successor's, and two calls with their one row. */
import type {
  RepeatedCallExample,
  ShownRequest,
  StaleWriteExample,
  Values,
} from '../../core/evidence/proof-examples.ts';
import { fateInWords } from '../../core/evidence/takeover.ts';
import { html, type Markup } from '../html/markup.ts';
import { formatDuration } from '../text/format.ts';
import { exhibit } from './exhibit.ts';

const fields = (values: readonly (readonly [name: string, value: string])[]): Markup =>
  html`<dl>${values.map(([name, value]) => html`<dt>${name}</dt><dd>${value}</dd>`)}</dl>`;

const card = (title: string, { name, to, response }: ShownRequest, values: Values, isOdd: boolean): Markup =>
  html`<div class="card${isOdd ? ' odd' : ''}"><b>${title}</b>${fields([[`to ${to}`, name], ...Object.entries(values), ['response', response]])}</div>`;

function outcomeOf({ fate, isRefused, stale }: StaleWriteExample): string {
  if (fate === 'never sent') return `it sent this read to ${stale.to}, and then ended its transaction without a write`;
  return `its write ${isRefused && fate ? fateInWords({ fate }) : 'did no harm'}`;
}

export function staleWrite(example: StaleWriteExample): Markup {
  const { stale, successor, pausedMs, logLine, loggedBy = stale.to } = example;
  return exhibit(
    'stale-write',
    'A stale write',
    `${stale.from} was paused for ${formatDuration(pausedMs)}, and ${successor.from} took over. When it woke, ${outcomeOf(example)}.`,
    html`<div class="cards">${card(`${successor.from}, the successor`, successor, successor.differing, false)}${card(`${stale.from}, after its pause`, stale, stale.differing, true)}</div>
${logLine === undefined ? undefined : html`<div class="card"><b>The log of ${loggedBy}</b><code>${logLine}</code></div>`}`,
  );
}

export function repeatedCall({ calls, table, row, of }: RepeatedCallExample): Markup {
  const cards = calls.map(({ idempotencyKey, afterMs, ...call }, at) => {
    const title = at === 0 ? `${call.from} calls` : `${formatDuration(afterMs)} later, again`;
    return card(title, call, idempotencyKey === undefined ? {} : { key: idempotencyKey }, at === 0);
  });
  const count = calls.length === 2 ? 'Two' : String(calls.length);
  return exhibit(
    'repeated-call',
    `${count} calls, one ${of === 'compensation' ? 'compensation' : 'record'}`,
    `${calls[0]?.to} answered the first call, and the harness dropped that response.`,
    html`<div class="cards">${cards}</div><div class="card row"><b>The one row in ${table}</b>${fields(Object.entries(row))}</div>`,
  );
}
