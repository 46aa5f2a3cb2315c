/**
 * The difference between runs that matters most, in one sentence: their verdicts, or else the figure that changed most.
 */
import { listOf } from '../text/format.ts';
import type { ComparedRun } from './figures.ts';

/** In the order of their weight when two changed alike. */
const figures = [
  'served',
  'operations',
  'longest outage',
  'p99, fault window',
  'p99, clean, before faults',
  'endings',
  'trials',
] as const;
/** Smaller differences also occur between two runs that are alike. */
const leastFactor = 1.3;

export function headlineOf(runs: readonly ComparedRun[]): string {
  const verdicts = new Map<string, string[]>();
  for (const run of runs) {
    const verdict = textOf(run, 'verdict');
    verdicts.set(verdict, [...(verdicts.get(verdict) ?? []), run.title]);
  }
  if (verdicts.size > 1)
    return [...verdicts]
      .map(([verdict, titles]) => `${listOf(titles)} ${titles.length === 1 ? 'is' : 'are'} ${verdict}`)
      .join(', ');
  const changes = figures.flatMap((name) => {
    const values = runs.flatMap((run) => {
      const value = run.figures.find((figure) => figure.name === name)?.value;
      return typeof value === 'number' && value > 0 ? [{ run, value }] : [];
    });
    const sorted = values.sort((a, b) => a.value - b.value);
    const [least, most] = [sorted[0], sorted.at(-1)];
    return least === undefined || most === undefined
      ? []
      : [{ name, least: least.run, most: most.run, factor: most.value / least.value }];
  });
  const largest = changes.reduce<(typeof changes)[number] | undefined>(
    (best, one) => (one.factor > (best?.factor ?? leastFactor) ? one : best),
    undefined,
  );
  if (largest === undefined) return `${listOf(runs.map(({ title }) => title))} hardly differ`;
  const { name, least, most } = largest;
  return `${name}: ${textOf(least, name)} with ${least.title}, ${textOf(most, name)} with ${most.title}`;
}

function textOf({ figures: own }: ComparedRun, name: string): string {
  return own.find((figure) => figure.name === name)?.text ?? '–';
}
