/** What an operator would watch, measured by the proxies, and which of it would have caught each kind of fault. */
import type { SignalSample } from '../../core/evidence/index.ts';
import { isFromProxies, proxySignals } from '../../core/evidence/signals.ts';
import { maxOf } from '../../core/util/extremes.ts';
import { second } from '../aggregate/axis.ts';
import { firstSignalsIn } from '../coverage/first-signals.ts';
import { type Frame, shades } from '../html/lanes/frame.ts';
import { graph } from '../html/lanes/lane.ts';
import { thinned } from '../html/lanes/signals.ts';
import { breakable, html, type Markup } from '../html/markup.ts';
import type { ReportModel } from '../html/model.ts';
import { prose } from '../html/prose.ts';
import { firstPartOf } from '../text/first-part.ts';
import { formatCount, formatLatency } from '../text/format.ts';
import { exhibit } from './exhibit.ts';

interface Panel {
  readonly signal: string;
  readonly title: string;
  inWords(peak: number): string;
}

const inSeconds = (peak: number): string => `peak ${formatLatency(peak * second)}`;
const inAll = (count: number): string => `${formatCount(count)} in all`;

const panels: readonly Panel[] = [
  { signal: proxySignals.queueLag, title: 'Queue lag', inWords: inSeconds },
  { signal: proxySignals.storeLatency, title: 'p99', inWords: inSeconds },
  { signal: proxySignals.takeovers, title: 'Leader changes', inWords: inAll },
  { signal: proxySignals.repeatedKeys, title: 'Repeated keys', inWords: inAll },
  { signal: proxySignals.retries, title: 'Retries', inWords: (peak) => `peak ${Math.round(100 * peak)}%` },
];

const heightPx = 22;
const readingsMax = 120;
/** The other lines of a panel are behind a click. */
const openLines = 3;

export async function dashboard({ input, time }: ReportModel): Promise<Markup | undefined> {
  const bySignal = Map.groupBy(input.evidence.signals.filter(isFromProxies), ({ name }) => name);
  if (time === undefined) return undefined;
  const tiles = await Promise.all(panels.map((panel) => tilesOf(panel, bySignal.get(panel.signal) ?? [], time.frame)));
  const [open, more] = [tiles.flatMap((own) => own.slice(0, openLines)), tiles.flatMap((own) => own.slice(openLines))];
  if (open.length === 0) return undefined;
  const sentences = firstSignalsIn(input).map(({ sentence }) => html`<li>${prose(sentence)}</li>`);
  return exhibit(
    'dashboard',
    `The dashboard${firstPartOf(input.evidence)}`,
    'One copy of the system over the whole run, as its proxies saw it. Faults are shaded.',
    html`<div class="tiles">${open}</div>${more.length === 0 ? undefined : html`<details><summary class="small">${more.length} more, with lower peaks</summary><div class="tiles">${more}</div></details>`}
${sentences.length === 0 ? undefined : html`<ul class="small">${sentences}</ul>`}`,
  );
}

/** One for each link, queue, store or role, the highest first. */
function tilesOf(panel: Panel, samples: readonly SignalSample[], frame: Frame): Promise<readonly Markup[]> {
  const lines = [...Map.groupBy(samples, ({ labels = {} }) => Object.values(labels).join().replace('->', ' → '))]
    .map(([subject, own]) => ({ subject, readings: own.map(({ time, value = 0 }) => ({ time, value })) }))
    .map((line) => ({ ...line, peak: maxOf(line.readings.map(({ value }) => value)) }))
    .sort((a, b) => b.peak - a.peak);
  return Promise.all(
    lines.map(async ({ subject, readings, peak }) => {
      const rows = thinned(readings, readingsMax).map(({ time, value }) => ({ at: time / second, value }));
      const { title } = panel;
      const description = `${title} ${subject} over time: ${panel.inWords(peak)}.`;
      const layers = [{ name: 'curve', shape: 'steps', rows }] as const;
      const drawn = await graph({ title, description, heightPx, domain: [0, peak || 1], layers }, frame);
      return html`<div><b>${title}</b> <span class="quiet">${panel.inWords(peak)}</span><br>${breakable(subject || 'all receivers')}<svg class="plot" height="${heightPx}" role="img" aria-label="${description}">${shades(frame, heightPx, 0.005)}${drawn}</svg></div>`;
    }),
  );
}
