/**
 * Sends the customer's reads again, once the stores have been judged. A read may fill a cache, or complete the very
 * write that the fault has lost. So the stores are not judged again, and reading back can only raise a finding.
 */

import type { Reads } from '../../../customers/index.ts';
import { type LateChange, namesOf, type Readings, type UsualReads } from '../../../learn/index.ts';
import { lookPauseMs, noteAfterMs } from '../../../runs/index.ts';
import type { JudgedCustomer } from './crowd/index.ts';
import type { Attempt, AttemptContext, Outcome } from './types.ts';

/** The first read may start a refresh of the cache, and each connection of a pool may be broken. */
const triesLeast = { usual: 3, failing: 12 };

export async function readBack(context: AttemptContext, attempt: Attempt, outcome: Outcome): Promise<Outcome> {
  const { activity } = context.instance.system.settler;
  const { visit, seen, compared, missed, mistake } = outcome;
  const usual = attempt.learned.reads?.usual;
  if (usual === undefined || visit.reads === undefined || seen.busy !== undefined) return outcome;
  const isJudged = (missed ?? mistake) === undefined && compared.told !== 'another answer';
  if (!isJudged || usual.requestsOf(visit.reads).size === 0) return outcome;
  const changesBefore = activity.ownReads.changes;
  const readings = await readUntilLasting(context, attempt, outcome, usual, visit.reads);
  const hasCausedWork = activity.ownReads.changes > changesBefore;
  if (hasCausedWork) activity.markChanged();
  const mayHaveChanged = hasCausedWork || usual.changed.size > 0;
  const late = mayHaveChanged ? await changesAfter(context, usual, attempt) : [];
  const assessed = withReadings(context, outcome, usual, readings);
  return {
    ...assessed,
    late: [...outcome.late, ...late],
    ...(isNews(assessed, outcome) && { oddReadings: readings }),
  };
}

/**
 * For the customers of a group. Resolves with those whose reads show anything odd, or can't all be sent. One look is
 * enough, since they then get a try of their own.
 */
export async function readOddly(
  context: AttemptContext,
  customers: readonly JudgedCustomer[],
): Promise<{ readonly odd: readonly JudgedCustomer[]; readonly late: readonly LateChange<Attempt>[] }> {
  const { instance, oracle } = context;
  const { activity } = instance.system.settler;
  const changesBefore = activity.ownReads.changes;
  const learned = customers[0]?.customer.learned;
  const usual = learned?.reads?.usual;
  if (learned === undefined || usual === undefined || usual.names.length === 0) return { odd: [], late: [] };
  const odd: JudgedCustomer[] = [];
  for (const one of customers) {
    const reads = one.customer.reads();
    const isWhole = reads !== undefined && usual.requestsOf(reads).size >= usual.names.length;
    const readings = isWhole ? await instance.seams.without(() => usual.read(reads)) : undefined;
    const readBack = readings && { reads: usual.compare(readings), hasAged: false };
    if (readBack === undefined || oracle.assess({ ...one.seen, readBack }).oddReads?.length) odd.push(one);
  }
  const hasCausedWork = activity.ownReads.changes > changesBefore;
  if (hasCausedWork) activity.markChanged();
  const control = { purpose: 'control', learned, retries: false } as const;
  return { odd, late: hasCausedWork || usual.changed.size > 0 ? await changesAfter(context, usual, control) : [] };
}

export function withReadings(
  { oracle }: AttemptContext,
  outcome: Outcome,
  usual: UsualReads,
  readings: Readings,
): Outcome {
  const seen = { ...outcome.seen, readBack: { reads: usual.compare(readings), hasAged: outcome.hasAged } };
  const { finding, oddReads = [] } = oracle.assess(seen);
  return { ...outcome, finding, seen, oddReads };
}

/** Harm counts also behind a finding of the stores, which an accept file may take away later. */
const isNews = ({ oddReads = [] }: Outcome, ofStores: Outcome): boolean =>
  oddReads.some(({ is }) => is !== 'other' || ofStores.finding === undefined);

/** An index may lag. So what is odd must last for a horizon, as in the stores. */
async function readUntilLasting(
  context: AttemptContext,
  { mode, watchMs }: Attempt,
  outcome: Outcome,
  usual: UsualReads,
  reads: Reads,
): Promise<Readings> {
  const { instance, lasting } = context;
  const { settler, clock, signal } = instance.system;
  const wait = settler.beginWait();
  for (let tries = 1; ; tries += 1) {
    const { seen, calmMs, isOverdue } = await wait.look(() => instance.seams.without(() => usual.read(reads)));
    const assessed = withReadings(context, outcome, usual, seen);
    if (!isNews(assessed, outcome)) return seen;
    const key = JSON.stringify(assessed.oddReads);
    const isKnown = mode === undefined && lasting.has(key);
    const leftMs = (watchMs || Math.min(settler.horizonMs, isKnown ? noteAfterMs : settler.horizonMs)) - calmMs;
    const isFailing = assessed.oddReads?.some(({ is }) => is === 'failing');
    if ((leftMs <= 0 || isOverdue) && tries >= triesLeast[isFailing ? 'failing' : 'usual']) {
      lasting.add(key);
      return seen;
    }
    // The pauses grow, so that no rate limit is met.
    await clock.sleep(
      Math.min(lookPauseMs.first * 2 ** tries, settler.horizonMs, Math.max(leftMs, lookPauseMs.max)),
      signal,
    );
  }
}

/** What the reads have changed is nobody's effect. Anything else that has changed meanwhile is late. */
async function changesAfter(
  { instance, changeLog, masks, oracle }: AttemptContext,
  usual: UsualReads,
  attempt: Attempt,
): Promise<readonly LateChange<Attempt>[]> {
  const { settler, clock } = instance.system;
  await settler.activity.ownReads.outlastEchoes();
  await instance.settle();
  const changes = await changeLog.take();
  return changes
    .filter((change) =>
      oracle
        .withoutSuspects(masks.effectsOf([change]))
        .flatMap(namesOf)
        .some((name) => !usual.changed.has(name)),
    )
    .map((change) => ({ change, owner: changeLog.ownerOf(change) ?? attempt, at: clock.now() }));
}
