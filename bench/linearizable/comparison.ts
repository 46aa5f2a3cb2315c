/**
 * Compares two builds on one history. They take turns, because the speed of a shared machine changes from minute to
 * minute.
 */
import type { Measurement } from './measure.ts';

/** Each figure of this build, divided by that of the other build in the same round. Median of the rounds. */
export interface Comparison {
  readonly verdict: string;
  readonly check: number;
  readonly endToEnd: number;
  readonly memory: number;
}

export function compare(ours: () => Measurement, theirs: () => Measurement, rounds: number): Comparison {
  const pairs = Array.from({ length: rounds }, (_, round) =>
    round % 2 === 0 ? { our: ours(), their: theirs() } : { their: theirs(), our: ours() },
  );
  const ratio = (figure: Exclude<keyof Measurement, 'verdict'>): number =>
    pairs.map(({ our, their }) => our[figure] / their[figure]).sort((a, b) => a - b)[rounds >> 1] ?? Number.NaN;
  return {
    // A build that is faster because it gave another verdict must not pass unnoticed.
    verdict: [...new Set(pairs.flatMap(({ our, their }) => [our.verdict, their.verdict]))].join(' ≠ '),
    check: ratio('processorMs'),
    endToEnd: ratio('endToEndMs'),
    memory: ratio('peakMegabytes'),
  };
}

export const comparisonHead =
  '| history | verdict | on CPU | read + check | peak memory |\n| --- | --- | --: | --: | --: |';

export function comparisonRow(name: string, { verdict, check, endToEnd, memory }: Comparison): string {
  return `| ${[name, verdict, ...[check, endToEnd, memory].map((ratio) => ratio.toFixed(2))].join(' | ')} |`;
}
