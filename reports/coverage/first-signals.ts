/**
 * For each kind of fault: the signal that would have caught it first, or that none would. The proof, the dashboard and
 * the table of signals all read this, so they name the same one.
 */
import { z } from 'zod';
import { faultsOfWhole } from '../../core/evidence/coverage.ts';
import { minOf } from '../../core/util/extremes.ts';
import { formatLatency, listOf } from '../text/format.ts';
import { signalName } from '../text/signals.ts';
import type { ReportInput } from '../types.ts';

/** One fault, or several that began together. Times are nanoseconds since the first of them began. */
export interface Sample {
  readonly faults: readonly string[];
  /** A further lane or shard, whose clock `injectedAt` is of. */
  readonly part?: string | undefined;
  readonly injectedAt: number;
  /** The lines of the signals that were first, such as `link_error_ratio{link:api->db}`. Several are a tie. */
  readonly first: readonly string[];
  /** These two are infinite if there was no alarm, or if no customer noticed. */
  readonly alarmNs: number;
  readonly customerNs: number;
}

export interface FirstSignal {
  /** A nemesis, or several whose faults came together. */
  readonly kind: string;
  readonly samples: readonly Sample[];
  /** How many samples there are, and in how many a signal raised an alarm. */
  readonly times: number;
  readonly caught: number;
  /** The one that was first most often, and the samples in which it was. */
  readonly signal?: string;
  readonly wins: readonly Sample[];
  readonly sentence: string;
}

const detection = z.object({
  fault: z.string().default(''),
  nemesis: z.string(),
  part: z.string().optional(),
  injectedAt: z.number(),
  first: z.array(z.string()),
  firstMs: z.number().nullable(),
  customerMs: z.number().nullish(),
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
  const kinds = Map.groupBy([...Map.groupBy(detections, ({ part }) => part).values()].flatMap(burstsOf), (burst) =>
    listOf([...new Set(burst.map(({ nemesis }) => nemesis))].sort()),
  );
  const judged = [...kinds].map(([kind, bursts]) => firstSignalOf(kind, bursts.map(sampleOf)));
  // A run that was resumed has no signals of the trials before.
  const unsampled = [...new Set(faultsOfWhole(evidence).map(({ nemesis }) => nemesis))]
    .filter((nemesis) => !detections.some((one) => one.nemesis === nemesis))
    .map((kind) => ({ ...firstSignalOf(kind, []), sentence: `${kind}: no signal was sampled during it.` }));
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

function sampleOf(burst: readonly Detection[]): Sample {
  const injectedAt = burst[0]?.injectedAt ?? 0;
  const after = (one: Detection, ms: number | null | undefined): number =>
    one.injectedAt - injectedAt + 1e6 * (ms ?? Number.POSITIVE_INFINITY);
  const alarmNs = minOf(burst.map((one) => after(one, one.firstMs)));
  return {
    faults: burst.map(({ fault }) => fault),
    part: burst[0]?.part,
    injectedAt,
    first: [...new Set(burst.flatMap((one) => (after(one, one.firstMs) === alarmNs ? one.first : [])))],
    alarmNs,
    customerNs: minOf(burst.map((one) => after(one, one.customerMs))),
  };
}

/** The median of those that have such a time. */
export function medianOf(samples: readonly Sample[], time: 'alarmNs' | 'customerNs'): number | undefined {
  const times = samples.map((one) => one[time]).filter(Number.isFinite);
  return times.sort((a, b) => a - b)[times.length >> 1];
}

function firstSignalOf(kind: string, samples: readonly Sample[]): FirstSignal {
  const [times, caught] = [samples.length, samples.filter(({ first }) => first.length > 0).length];
  const [best] = [...new Set(samples.flatMap(({ first }) => first.map(signalName)))]
    .map((signal) => {
      const wins = samples.filter(({ first }) => first.map(signalName).includes(signal));
      return { signal, wins, afterNs: medianOf(wins, 'alarmNs') ?? 0 };
    })
    .sort((a, b) => b.wins.length - a.wins.length || a.afterNs - b.afterNs);
  const common = { kind, samples, times, caught };
  if (best === undefined) return { ...common, wins: [], sentence: `${kind}: no signal would have caught it.` };
  const { signal, wins, afterNs } = best;
  const share = times === 1 ? '' : ` in ${wins.length} of ${times} samples`;
  const missed = caught === times ? '' : `; ${times - caught} raised no alarm`;
  const sentence = `${kind}: ${signal} would have caught it first${share}, after ${formatLatency(afterNs)}${missed}.`;
  return { ...common, signal, wins, sentence };
}
