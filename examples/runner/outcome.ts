/** What a run found, and whether its set-up should have ended so. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import type { Setup } from './examples.ts';

/** The part of what `--json` prints that matters here. */
export interface Report {
  readonly verdict: string;
  readonly summary: string;
  readonly runDirectory: string;
  readonly checkers: Readonly<
    Record<
      string,
      { readonly verdict: string; readonly evidence: readonly { readonly data?: { readonly clause?: string } }[] }
    >
  >;
}

/** The part of an ending in `exploration.json` that matters here. */
interface Ending {
  readonly trial: string;
  readonly with: readonly string[];
  readonly foundAfterMs: number;
}

export function firstEndingOf({ runDirectory }: Report): Ending | undefined {
  const text = readFileSync(path.join(runDirectory, 'exploration.json'), 'utf8');
  return (JSON.parse(text) as { endings: readonly Ending[] }).endings[0];
}

/** `checker/rule` for each rule that was broken; the checker alone if it has no rules. */
export function anomaliesIn({ checkers }: Pick<Report, 'checkers'>): readonly string[] {
  return Object.entries(checkers).flatMap(([name, { verdict, evidence }]) => {
    if (verdict !== 'invalid') return [];
    const rules = new Set(evidence.flatMap(({ data }) => data?.clause ?? []));
    return rules.size === 0 ? [name] : [...rules].map((rule) => `${name}/${rule}`);
  });
}

/**
 * A weak set-up must be invalid for the reasons that it names. Any other violation would be no proof that its weakness
 * was found.
 */
export function isExpected(report: Pick<Report, 'verdict' | 'checkers'>, { finds }: Pick<Setup, 'finds'>): boolean {
  if (finds === undefined) return report.verdict === 'valid';
  const found = anomaliesIn(report);
  return (
    report.verdict === 'invalid' &&
    finds.every((wanted) => found.some((one) => one === wanted || one.startsWith(`${wanted}/`)))
  );
}
