/** A load graph for each link, and the background work that the proxies saw. */
import type { SignalSample } from '../../../core/evidence/index.ts';
import { proxySignals } from '../../../core/evidence/signals.ts';
import { second } from '../../aggregate/axis.ts';
import { firstPartOf } from '../../text/first-part.ts';
import { formatLatency } from '../../text/format.ts';
import { backgroundLanes } from '../lanes/background.ts';
import { linkLane, unbroken } from '../lanes/links.ts';
import { linkFigure } from '../link-figure.ts';
import { html } from '../markup.ts';
import type { Section } from '../section.ts';

/** So many fit on a screen together with the faults, the customers and the times, which each figure repeats. */
const lanesInFigure = 10;

export const linksSection: Section = {
  id: 'links',
  link: 'Links',
  title: ({ input }) => `The load on each link${firstPartOf(input.evidence)}`,
  lead: () => 'Requests a second, the worst link first. The usual level is the mean before the first fault.',
  async build(model) {
    const { links, time, input } = model;
    if (time === undefined || links.length === 0) return undefined;
    const slowest = highestLatencies(input.evidence.signals);
    const lanes = [
      ...links.map((figures) => {
        const lane = linkLane(figures, time.axis, 60);
        const p99 = slowest.get(`${figures.link.from}->${figures.link.to}`);
        return p99 === undefined
          ? lane
          : { ...lane, note: `${lane.note}, ${unbroken(`p99 ≤ ${formatLatency(p99 * second)}`)}` };
      }),
      ...backgroundLanes(input.evidence.signals, time.axis),
    ];
    const count = Math.ceil(lanes.length / lanesInFigure);
    const size = Math.ceil(lanes.length / count);
    const figures = await Promise.all(
      Array.from({ length: count }, (_, at) => linkFigure(model, lanes.slice(at * size, (at + 1) * size))),
    );
    return html`${figures.filter((figure) => figure !== undefined)}`;
  },
};

/** In seconds, by link. */
function highestLatencies(signals: readonly SignalSample[]): ReadonlyMap<string | undefined, number> {
  const highest = new Map<string | undefined, number>();
  for (const { name, labels, value = 0 } of signals)
    if (name === proxySignals.latency)
      highest.set(labels?.['link'], Math.max(value, highest.get(labels?.['link']) ?? 0));
  return highest;
}
