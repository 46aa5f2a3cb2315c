/**
 * What odd reads make of an ending. They can raise a finding, and never lower one: an orphaned basket and a doubled
 * post look alike from outside.
 */
import { breaksPromise, isCompensated } from '../../../core/evidence/exploration.ts';
import { type Effect, isNewRecord, isWaiting, lineOf } from '../model/index.ts';
import type { Comparison } from './compare.ts';
import type { JudgedEnding } from './finding.ts';
import { isIgnorableRead } from './ignorable.ts';
import { none, type OddRead, oddReadsInWords, tableOfRead } from './read-back.ts';

/**
 * `mayBeBehind`: the stores show that work is being tried again, or was taken back. `judgeWith` judges the ending
 * again, with these reads. An ending that breaks a promise already, or that the accept file rules on, keeps its kind
 * and its lines.
 */
export function raisedBy(
  odd: readonly OddRead[],
  comparison: Comparison,
  ofStores: JudgedEnding | undefined,
  mayBeBehind: boolean,
  judgeWith: (facts: { oddReads: readonly OddRead[] }, comparison: Comparison) => JudgedEnding | undefined,
): JudgedEnding | undefined {
  const isRuled = ofStores?.ruling !== undefined && !isCompensated(ofStores);
  if (ofStores !== undefined && (isRuled || breaksPromise(ofStores))) return withMentionOf(odd, ofStores);
  const harmful = odd.filter((read) => isHarmful(read, comparison, mayBeBehind || ofStores?.isUndone === true));
  const others = ofStores === undefined ? odd.map((read): OddRead => ({ ...read, is: 'other' })) : [];
  const reads = harmful.length > 0 ? harmful : others;
  const raised = reads.length === 0 ? undefined : judgeWith({ oddReads: reads }, withReads(comparison, reads));
  if (raised === undefined || (ofStores !== undefined && !breaksPromise(raised))) return ofStores;
  // To accept a read accepts no difference of the stores, and no other read.
  const rest = odd.filter(({ name }) => !reads.some((read) => read.name === name));
  const behind = raised.ruling?.is === 'accepted' && raisedBy(rest, comparison, ofStores, mayBeBehind, judgeWith);
  return behind || { ...raised, harm: 'read' };
}

function withMentionOf(odd: readonly OddRead[], finding: JudgedEnding): JudgedEnding {
  const words = oddReadsInWords(odd, 'failing') ?? oddReadsInWords(odd, 'stale');
  if (words === undefined || finding.hasFailedCheck) return finding;
  // What the customer reads is worse than a record, and the worst comes first.
  return finding.harm === 'record'
    ? { ...finding, summary: `${words}; and ${finding.summary}`, harm: 'read' }
    : { ...finding, summary: `${finding.summary}; and ${words}` };
}

/** A read may also be right to show an earlier state: if the work has stopped halfway, or still goes on. */
function isHarmful({ is, laterRows }: OddRead, { compared, differences }: Comparison, mayBeBehind: boolean): boolean {
  if (is !== 'stale') return is === 'failing';
  const { extra, saysOtherwise } = differences;
  if (mayBeBehind || saysOtherwise || extra.some(isWaiting)) return false;
  return laterRows === 'all' || (laterRows === 'most' && compared.told === 'success' && !extra.some(isNewRecord));
}

/**
 * Each read is a row on either side, so the accept file can rule on it as on any other. What differs in the stores is
 * left out, or their noise would make the ending another one in each trial.
 */
function withReads({ compared, differences }: Comparison, reads: readonly OddRead[]): Comparison {
  const rowsOn = (side: 'seen' | 'usual'): readonly Effect[] =>
    reads.map(({ name, fields }) => ({
      table: tableOfRead(name),
      kind: 'cache',
      is: 'added',
      cells: new Map(fields.map((one) => [one.field, one[side] ?? none])),
    }));
  const seen = rowsOn('seen');
  const usual = rowsOn('usual');
  const others = reads.filter(isIgnorableRead);
  return {
    compared: {
      ...compared,
      with: seen.map(lineOf),
      without: usual.map(lineOf),
      ignorable: others.map(({ name }) => tableOfRead(name)),
    },
    differences: {
      ...differences,
      missing: usual,
      extra: seen,
      unfamiliar: seen,
    },
  };
}
