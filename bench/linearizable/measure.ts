/**
 * Measures the check of some files in this process. It measures elapsed time and CPU time of the thread that checks. On
 * an idle machine both are the same. On a busy machine, only the CPU time is meaningful.
 */
import { readFileSync } from 'node:fs';
import { checkLinearizable } from '../../checkers/linearizable/index.ts';
import { modelNamed } from '../../checkers/models/index.ts';
import { readHistoryFile } from '../../core/formats/index.ts';

export interface Measurement {
  /** The verdict, or for several files how many have each verdict. */
  readonly verdict: string;
  readonly operations: number;
  /** Elapsed time to check all files, without reading them. Median of the runs. */
  readonly checkMs: number;
  /** CPU time to check all files. Median of the runs. */
  readonly processorMs: number;
  /** CPU time for the slowest file. Median of the runs. */
  readonly slowestFileMs: number;
  /** Elapsed time to read the files, check them once and find the evidence. */
  readonly endToEndMs: number;
  /** Additional CPU time to find the evidence of violations. Median of the runs. */
  readonly evidenceMs: number;
  readonly peakMegabytes: number;
  /** The largest number of configurations that one search held at a time. */
  readonly mostHeld: number;
}

const limits = { timeMs: 120_000, memoryBytes: 6e9 };

export async function measure({
  files,
  model: modelName,
  runs,
}: {
  readonly files: readonly string[];
  readonly model: string;
  readonly runs: number;
}): Promise<Measurement> {
  const model = modelNamed(modelName);
  if (model === undefined) throw new Error(`expected the name of a model, got ${modelName}`);
  const begin = performance.now();
  const histories = [];
  for (const file of files) histories.push((await readHistoryFile(file)).operations);
  const readMs = performance.now() - begin;
  const runsMs: RunMs[] = [];
  const verdicts = new Map<string, number>();
  let mostHeld = 0;
  let endToEndMs = readMs;
  for (let run = 0; run < runs; run++) {
    const sum = { clock: 0, cpu: 0, slowest: 0, evidence: 0 };
    for (const operations of histories) {
      const check = (evidence: 'full' | 'none') => checkLinearizable(operations, { model, limits, evidence });
      const { result, clockMs, processorMs } = timed(() => check('none'));
      sum.clock += clockMs;
      sum.cpu += processorMs;
      sum.slowest = Math.max(sum.slowest, processorMs);
      const explained = result.verdict === 'invalid' ? timed(() => check('full')) : undefined;
      if (explained !== undefined) sum.evidence += Math.max(0, explained.processorMs - processorMs);
      if (run > 0) continue;
      verdicts.set(result.verdict, (verdicts.get(result.verdict) ?? 0) + 1);
      mostHeld = Math.max(mostHeld, result.examined.mostHeld);
      endToEndMs += (explained ?? { clockMs }).clockMs;
    }
    runsMs.push(sum);
  }
  const medianOf = (part: (ms: RunMs) => number): number => median(runsMs.map(part));
  return {
    verdict: [...verdicts].map(([verdict, count]) => (files.length === 1 ? verdict : `${count} ${verdict}`)).join(', '),
    operations: histories.reduce(
      (sum, operations) => sum + operations.filter(({ type }) => type === 'invoke').length,
      0,
    ),
    checkMs: medianOf(({ clock }) => clock),
    processorMs: medianOf(({ cpu }) => cpu),
    slowestFileMs: medianOf(({ slowest }) => slowest),
    endToEndMs,
    evidenceMs: medianOf(({ evidence }) => evidence),
    peakMegabytes: process.resourceUsage().maxRSS / 1024,
    mostHeld,
  };
}

interface RunMs {
  readonly clock: number;
  readonly cpu: number;
  readonly slowest: number;
  readonly evidence: number;
}

function timed<T>(act: () => T): { readonly result: T; readonly clockMs: number; readonly processorMs: number } {
  const clock = performance.now();
  const cpu = cpuTimeMs();
  const result = act();
  return { result, clockMs: performance.now() - clock, processorMs: cpuTimeMs() - cpu };
}

/** CPU time of this thread in milliseconds. Only Linux reports it; other systems get the elapsed time. */
function cpuTimeMs(): number {
  try {
    // Linux updates the figure only every few milliseconds, or when a thread asks for the time of its process.
    process.cpuUsage();
    return Number(readFileSync('/proc/thread-self/schedstat', 'utf8').split(' ')[0]) / 1e6;
  } catch {
    return performance.now();
  }
}

function median(values: readonly number[]): number {
  return [...values].sort((a, b) => a - b)[values.length >> 1] ?? 0;
}
