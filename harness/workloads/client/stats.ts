/**
 * Counts operations by outcome. Latencies are not counted here: the history has them, measured from the intended start.
 */
import type { CompletionType } from '../../../core/history/index.ts';

export interface FunctionStats {
  readonly invoked: number;
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
}

export interface ClientStats extends FunctionStats {
  readonly byFunction: Readonly<Record<string, FunctionStats>>;
  /** Operations that were due but never invoked, because too many others were waiting or the run ended. */
  readonly missed: number;
  /** The largest number of operations that waited for a free process at the same time. */
  readonly maxWaiting: number;
}

export interface StatsCounter {
  invoked(f: string): void;
  completed(f: string, type: CompletionType): void;
  missed(count: number): void;
  waiting(count: number): void;
  total(): ClientStats;
}

export function createStats(): StatsCounter {
  const byFunction = new Map<string, { -readonly [Name in keyof FunctionStats]: number }>();
  let missed = 0;
  let maxWaiting = 0;
  const of = (f: string): { -readonly [Name in keyof FunctionStats]: number } => {
    const counts = byFunction.get(f) ?? { invoked: 0, ok: 0, fail: 0, info: 0 };
    byFunction.set(f, counts);
    return counts;
  };
  return {
    invoked: (f) => {
      of(f).invoked++;
    },
    completed: (f, type) => {
      of(f)[type]++;
    },
    missed: (count) => {
      missed += count;
    },
    waiting: (count) => {
      maxWaiting = Math.max(maxWaiting, count);
    },
    total: () => {
      const sum = { invoked: 0, ok: 0, fail: 0, info: 0 };
      for (const counts of byFunction.values()) {
        for (const name of ['invoked', 'ok', 'fail', 'info'] as const) sum[name] += counts[name];
      }
      return {
        ...sum,
        byFunction: Object.fromEntries([...byFunction].map(([f, counts]) => [f, { ...counts }])),
        missed,
        maxWaiting,
      };
    },
  };
}

/** The counts of two loads of one run, one after the other. */
export function sumOfStats(first: ClientStats, second: ClientStats): ClientStats {
  const plus = (a: FunctionStats, b: FunctionStats | undefined): FunctionStats => ({
    invoked: a.invoked + (b?.invoked ?? 0),
    ok: a.ok + (b?.ok ?? 0),
    fail: a.fail + (b?.fail ?? 0),
    info: a.info + (b?.info ?? 0),
  });
  const byFunction = { ...second.byFunction };
  for (const [f, counts] of Object.entries(first.byFunction)) byFunction[f] = plus(counts, second.byFunction[f]);
  return {
    ...plus(first, second),
    byFunction,
    missed: first.missed + second.missed,
    maxWaiting: Math.max(first.maxWaiting, second.maxWaiting),
  };
}

/** The counts of a run in which no client started. */
export const noStats: ClientStats = createStats().total();
