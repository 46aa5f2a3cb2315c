/**
 * The speed of a machine changes from second to second. So rounds are short, the ways take turns in each, and only
 * figures of the same round are compared.
 */
import { readFileSync } from 'node:fs';
import type { Way, Ways } from './stage.ts';

export const roundSeconds = 1;
const roundCount = 5;

export interface Figures {
  readonly megabytesPerSecond?: number;
  readonly perSecond?: number;
  readonly p50Us?: number;
  readonly p99Us?: number;
  /** CPU time of the proxy for each request. */
  readonly cpuUs?: number;
}

/** The figures of each round, by the name of the way. */
export type Rounds = readonly ReadonlyMap<string, Figures>[];

/** Cells by row and column. */
export type Table = Record<string, Record<string, string>>;

/** One more round comes first and is not counted: compilers and caches warm up in it. */
export async function measureInTurns(ways: Ways, measure: (way: Way) => Figures | Promise<Figures>): Promise<Rounds> {
  const rounds = Array.from({ length: roundCount + 1 }, () => new Map<string, Figures>());
  for (const round of rounds)
    for (const [name, way] of ways) {
      const before = cpuUsOf(way);
      const figures = await measure(way);
      const requests = (figures.perSecond ?? Number.NaN) * roundSeconds;
      round.set(name, { ...figures, cpuUs: (cpuUsOf(way) - before) / requests });
    }
  return rounds.slice(1);
}

const valuesOf = (rounds: Rounds, way: string, figure: keyof Figures): readonly number[] =>
  rounds.map((round) => round.get(way)?.[figure] ?? Number.NaN);

const sorted = (values: readonly number[]): readonly number[] => values.toSorted((a, b) => a - b);
const median = (values: readonly number[]): number => sorted(values)[Math.floor(values.length / 2)] ?? Number.NaN;

export function medianOf(rounds: Rounds, way: string, figure: keyof Figures, unit: string): string {
  const value = median(valuesOf(rounds, way, figure));
  return Number.isNaN(value) ? '' : `${value >= 100 ? Math.round(value) : value.toFixed(1)} ${unit}`;
}

/** The median of the ratios within each round, and the lowest and highest of them. */
export function ratioToToxiproxy(rounds: Rounds, way: string, figure: keyof Figures): string {
  const others = valuesOf(rounds, 'Toxiproxy', figure);
  const ratios = sorted(valuesOf(rounds, way, figure).map((value, at) => value / (others[at] ?? Number.NaN)));
  if (ratios.some(Number.isNaN)) return '';
  return `${median(ratios).toFixed(2)} (${ratios[0]?.toFixed(2)}–${ratios.at(-1)?.toFixed(2)})`;
}

/**
 * How long the proxy has computed so far, in its own code and in the system. Linux counts in hundredths of a second.
 */
function cpuUsOf({ pid }: Way): number {
  if (pid === undefined) return Number.NaN;
  const [user = 0, system = 0] = readFileSync(`/proc/${pid}/stat`, 'utf8')
    .replace(/^.*\) /, '')
    .split(' ')
    .slice(11, 13)
    .map(Number);
  return (user + system) * 10_000;
}
