/** What the cases demand of a report. */
import { expect } from 'vitest';
import { type Ending, type EndingKind, questionsOf, verdictOfEnding } from '../../../core/evidence/exploration.ts';
import type { Verdict } from '../../../core/history/index.ts';
import type { Report } from './project.ts';

const exitCodes = { valid: 0, invalid: 1, unknown: 2 } as const;

export const trialsMade = ({ exploration }: Report): readonly string[] =>
  exploration.trials.filter(({ status }) => status === 'made').map(({ name }) => name);

export const kindsIn = ({ exploration }: Report): readonly EndingKind[] => exploration.endings.map(({ kind }) => kind);

export const questionsIn = ({ exploration }: Report): readonly string[] =>
  questionsOf(exploration).map(({ name }) => name);

/** As in a diff: `-orders id=$order` is missing, and `+orders id=$order` is too much. */
const diffOf = (ending: Ending): string =>
  [...ending.without.map((line) => `-${line}`), ...ending.with.map((line) => `+${line}`)].join('\n');

export const diffsIn = ({ exploration }: Report): string => exploration.endings.map(diffOf).join('\n');

/** Notices, doubts and remarks are only text. Look for a name in them, and never for a sentence. */
export const notesIn = ({ exploration, remarks }: Report): string =>
  [...exploration.doubts, ...exploration.notices, ...remarks.map(({ text }) => text)].join('\n');

/** Also demands a trial, since a run that has tried nothing is `unknown` too. */
export function expectVerdict(report: Report, ...allowed: readonly Verdict[]): void {
  expect(report.verdict).toBeOneOf([...allowed]);
  expect(report.exitCode).toBe(exitCodes[report.verdict]);
  expect(trialsMade(report)).not.toEqual([]);
}

/** The verdict is `invalid`, because of a confirmed ending of this kind whose diff matches. */
export function expectFinding(report: Report, kind: EndingKind, diff = /^/): void {
  expectVerdict(report, 'invalid');
  const confirmed = report.exploration.endings.filter((ending) => verdictOfEnding(ending) === 'invalid');
  const found = confirmed.map((ending) => ({ kind: ending.kind, diff: diffOf(ending) }));
  expect(found).toContainEqual({ kind, diff: expect.stringMatching(diff) });
}
