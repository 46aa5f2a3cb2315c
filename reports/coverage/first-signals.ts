/** For each kind of fault: the signal that would have caught it first, or that none would. */
import { z } from 'zod';
import { faultsOfWhole } from '../../core/evidence/coverage.ts';
import { minOf } from '../../core/util/extremes.ts';
import { formatLatency, listOf } from '../text/format.ts';
import { signalName } from '../text/signals.ts';
import type { ReportInput } from '../types.ts';

export interface FirstSignal {
  /** A nemesis, or several whose faults came together. */
  readonly kind: string;
  /** How often signals were compared during it, and how often one raised an alarm. */
  readonly times: number;
  readonly caught: number;
  /** The one that was first most often. */
  readonly signal?: string;
  readonly sentence: string;
}

const detection = z.object({
  nemesis: z.string(),
  injectedAt: z.number(),
  first: z.array(z.string()),
  firstMs: z.number().nullable(),
});
type Detection = z.infer<typeof detection>;

/** An alarm takes so long, so it can't be traced to one of several faults that begin closer together. */
const togetherNs = 1.5e9;

/** The kinds that are caught most often come first. */
export function firstSignalsIn({ verdict, evidence }: ReportInput): readonly FirstSignal[] {
  const detections = (verdict.checkers['signals']?.evidence ?? []).flatMap(
    ({ data }) => detection.safeParse(data).data ?? [],
  );
  if (detections.length === 0) return [];
  const kinds = Map.groupBy(burstsOf(detections), (burst) =>
    listOf([...new Set(burst.map(({ nemesis }) => nemesis))].sort()),
  );
  const judged = [...kinds].map(([kind, bursts]) => firstSignalOf(kind, bursts));
  // Only the first lane samples signals.
  const unsampled = [...new Set(faultsOfWhole(evidence).map(({ nemesis }) => nemesis))]
    .filter((nemesis) => !detections.some((one) => one.nemesis === nemesis))
    .map((kind) => ({ kind, times: 0, caught: 0, sentence: `${kind}: no signal was sampled during it.` }));
  return [...judged.sort((a, b) => b.caught / b.times - a.caught / a.times), ...unsampled];
}

function burstsOf(detections: readonly Detection[]): readonly (readonly Detection[])[] {
  const bursts: Detection[][] = [];
  for (const one of detections.toSorted((a, b) => a.injectedAt - b.injectedAt)) {
    const last = bursts.at(-1);
    if (last !== undefined && one.injectedAt - (last[0]?.injectedAt ?? 0) < togetherNs) last.push(one);
    else bursts.push([one]);
  }
  return bursts;
}

/** The first signals, each with the time since the burst began. */
function alarmsOf(burst: readonly Detection[]): readonly { readonly name: string; readonly afterNs: number }[] {
  const raisedAt = ({ injectedAt, firstMs }: Detection): number =>
    injectedAt + 1e6 * (firstMs ?? Number.POSITIVE_INFINITY);
  const soonest = minOf(burst.map(raisedAt));
  const names = burst.flatMap((one) => (raisedAt(one) === soonest ? one.first.map(signalName) : []));
  return [...new Set(names)].map((name) => ({ name, afterNs: soonest - (burst[0]?.injectedAt ?? 0) }));
}

function firstSignalOf(kind: string, bursts: readonly (readonly Detection[])[]): FirstSignal {
  const alarms = bursts.map(alarmsOf);
  const counts = { kind, times: bursts.length, caught: alarms.filter(({ length }) => length > 0).length };
  const [best] = [...Map.groupBy(alarms.flat(), ({ name }) => name)].sort(([, a], [, b]) => b.length - a.length);
  if (best === undefined) return { ...counts, sentence: `${kind}: no signal would have caught it.` };
  const [signal, wins] = best;
  const median = wins.map(({ afterNs }) => afterNs).sort((a, b) => a - b)[wins.length >> 1] ?? 0;
  const share = counts.times === 1 ? 'it' : `${wins.length} of ${counts.times}`;
  const missed = counts.caught === counts.times ? '' : `; ${counts.times - counts.caught} raised no alarm`;
  const sentence = `${kind}: ${signal} would have caught ${share} first, after ${formatLatency(median)}${missed}.`;
  return { ...counts, signal, sentence };
}
