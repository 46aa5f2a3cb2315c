/** The lanes of the requests on a link, and of the customers who caused them. */
import { type LinkLoad, type PerSecond, type Seconds, sumIn } from '../../../core/evidence/link-load.ts';
import { maxOf } from '../../../core/util/extremes.ts';
import { axisBetween, binStarts, second, type TimeAxis } from '../../aggregate/axis.ts';
import type { LinkFigures } from '../../aggregate/links.ts';
import { formatCount, formatShare, plural } from '../../text/format.ts';
import type { Lane } from './lane.ts';
import type { Mark } from './marks.ts';

const maxBins = 320;

export const unbroken = (text: string): string => text.replaceAll(' ', '\u00a0');

const rateText = (rate: number): string => `${rate < 10 ? Number(rate.toPrecision(2)) : formatCount(rate)}/s`;

export function linkLane(figures: LinkFigures, axis: TimeAxis, heightPx: number): Lane {
  const { link, requests, failed, retries, usualPerSecond: usual } = figures;
  const all = ratesOf(axis, (sum) => sum(link.requests) + sum(link.failedConnects));
  const answered = ratesOf(axis, (sum) => sum(link.requests) - sum(link.failed));
  const first = ratesOf(axis, (sum) => sum(link.requests) + sum(link.failedConnects) - sum(retries));
  const peak = peakOf(all);
  // A calm link fills half of its lane, so that an amplified one stands out among many.
  const top = Math.max(peak, 2 * (usual ?? 0));
  const note = [
    ...(usual === undefined ? [] : [`usually ${rateText(usual)}`]),
    `peak ${rateText(peak)}`,
    ...(failed === 0 ? [] : [unbroken(`${formatShare(failed, requests)} failed`)]),
  ].join(', ');
  return {
    title: `${link.from} → ${link.to}`,
    note,
    description: `${plural(requests, 'request')} from ${link.from} to ${link.to} over time: ${note}.`,
    heightPx,
    domain: [0, top],
    layers: [...layersOf(all, answered), ...(hasRetries(figures) ? [bandOf('retried', first, all)] : [])],
    levels: [{ value: top, text: rateText(top) }, ...(usual === undefined ? [] : [{ value: usual, isUsual: true }])],
  };
}

/** `whole`: the seconds whose customers it counts. */
export function customersLane(
  { arrived, served }: LinkLoad['customers'],
  axis: TimeAxis,
  whole: Seconds = { from: 0, to: arrived.length },
): Lane {
  const all = ratesOf(axis, (sum) => sum(arrived));
  // A count would be taken for that of the run, which has further lanes, and customers beside the load.
  const note = `${formatShare(sumIn(served, whole), sumIn(arrived, whole))} served`;
  const top = peakOf(all) || 1;
  return {
    title: 'Customers',
    note,
    description: `Customers by the time of their arrival: ${note}.`,
    heightPx: 48,
    domain: [0, top],
    layers: layersOf(
      all,
      ratesOf(axis, (sum) => sum(served)),
    ),
    levels: [{ value: top, text: rateText(top) }],
  };
}

export const retriesKey = ['retried', 'retries, above the first tries (estimated)'] as const;

export const hasRetries = ({ retries }: LinkFigures): boolean => retries.some((count) => count > 0);

/** An outline that goes along `high`, and back along `low`. */
function bandOf(name: string, low: readonly Mark[], high: readonly Mark[]): Lane['layers'][number] {
  const back = low.map(({ at }, position) => ({ at, value: low[position - 1]?.value ?? 0 })).reverse();
  return { name, shape: 'steps', rows: [...high, ...back] };
}

const peakOf = (rows: readonly Mark[]): number => maxOf(rows.map(({ value }) => value ?? 0));

const layersOf = (all: readonly Mark[], good: readonly Mark[]): Lane['layers'] => [
  { name: 'failing', shape: 'steps', rows: all },
  { name: 'answered', shape: 'steps', rows: good },
];

/** Steps that begin and end at 0, so that they can be filled. */
function ratesOf({ fromNs, toNs }: TimeAxis, countOf: (sum: (counts: PerSecond) => number) => number): readonly Mark[] {
  const bins = axisBetween(fromNs, toNs, maxBins, 1);
  const end = Math.ceil(toNs / second);
  const rows = binStarts(bins).map((from) => {
    const to = Math.min(from + bins.binSeconds, end);
    return { at: from, value: countOf((counts) => sumIn(counts, { from, to })) / (to - from) };
  });
  return [{ at: bins.fromNs / second, value: 0 }, ...rows, { at: end, value: 0 }];
}
