/**
 * One visit under failures, until its ending is clear. Quiet is not done, and to wait out the longest timer each time
 * would take five times as long. So: stop if the state is expected; otherwise age the data; otherwise wait.
 */
import type { Ending } from '../../../core/evidence/exploration.ts';
import type { CheckOutcome, Subject } from '../../../core/evidence/journeys.ts';
import type { Rulings } from '../../explore/endings/accept-file.ts';
import type { Change } from '../../explore/endings/changes.ts';
import { type Comparison, compare } from '../../explore/endings/judge.ts';
import { digestOf, type Masks } from '../../explore/endings/masks.ts';
import type { PlannedTrial } from '../../explore/plan.ts';
import type { SeenSeam } from '../../explore/seams.ts';
import { patienceMsOf } from '../stage/checks.ts';
import type { ChangeLog, LateChange } from './change-log.ts';
import { type Injected, visitUnderFailures } from './inject.ts';
import type { Instance } from './instance.ts';
import type { Learned } from './learn.ts';
import type { Visit } from './sources/source.ts';

export interface Attempt {
  readonly learned: Learned;
  /** Absent: without faults. */
  readonly trial?: PlannedTrial;
  readonly retries: boolean;
  /** `watched`: without ageing, and for the whole horizon, whatever the state is. */
  readonly manner?: 'watched';
}

export interface Finding
  extends Omit<Comparison, 'wrong'>,
    Pick<Ending, 'id' | 'journey' | 'kind' | 'summary' | 'ruling'> {
  readonly hasFailedCheck: boolean;
}

export interface Outcome extends Injected {
  /** Absent: the ending is expected. */
  readonly finding: Finding | undefined;
  /** The user's own code went wrong, so the ending says nothing. */
  readonly mistake: string | undefined;
  readonly compared: Comparison;
  readonly seams: readonly SeenSeam[];
  readonly late: readonly LateChange<Attempt>[];
  readonly subject: Subject;
}

export interface Bench {
  readonly instance: Instance;
  readonly changeLog: ChangeLog<Attempt>;
  readonly masks: Masks;
  readonly rulings: Rulings;
  readonly ages: boolean;
  /** Ids of endings that have stayed for a horizon. They are not waited for again. */
  readonly lasting: Set<string>;
  /** Is called with an ending that has stayed for some seconds, while the wait goes on. */
  onSight(finding: Finding, attempt: Attempt): void;
}

const pollMs = 200;
const sightMs = 3000;
const agingsMax = 3;

export async function makeAttempt(bench: Bench, attempt: Attempt): Promise<Outcome> {
  const { instance, changeLog, lasting } = bench;
  const { clock, signal, stalls } = instance.run;
  const { activity, horizonMs, standIns } = instance.stage;
  const { learned, trial, retries, manner } = attempt;
  const [from, earlierMistakes] = [clock.now(), standIns.mistakes.length];
  const age = async (changes: readonly Change[]): Promise<boolean> => {
    const added = changes.filter(({ is }) => is === 'added');
    const hasAged = bench.ages && manner === undefined && (await instance.state.age(added)) > 0;
    if (hasAged) activity.markChanged();
    return hasAged;
  };
  const injected = await visitUnderFailures(instance, learned.name, trial?.planned ?? [], retries, async () =>
    age(await changeLog.read()),
  );
  const { visit } = injected;
  const stalledNs = stalls.totalNs();
  let restedAt: number | undefined;
  const msSince = (at: number): number => (clock.now() - at - (stalls.totalNs() - stalledNs)) / 1e6;
  let mayHurry = trial !== undefined;
  /** A target that tells of its unfinished orders is not quiet before its recovery job has come. */
  const hurry = async (): Promise<void> => {
    if (!mayHurry || standIns.pendingWork() !== undefined) return;
    mayHurry = false;
    await age(await changeLog.read());
  };
  for (let agings = 0; ; ) {
    const unsettled = await instance.settle(hurry);
    const { changedAt } = activity;
    // Only work counts against the system: not the time that a killed broker takes to start, nor a slow snapshot.
    restedAt ??= clock.now();
    const busy =
      unsettled ?? (changedAt - restedAt > patienceMsOf(instance.stage) * 1e6 ? activity.ongoing : undefined);
    const calmMs = msSince(changedAt);
    const { changes, ...seen } = await look(bench, attempt, visit, busy);
    // Work that began meanwhile may have left one store read before it, and another after.
    if (activity.changedAt !== changedAt && busy === undefined) continue;
    const { finding } = seen;
    const mistake = standIns.mistakes[earlierMistakes] ?? seen.mistake;
    const isRight = finding === undefined || finding.ruling?.is === 'accepted';
    const isFinal = manner === undefined && (isRight || finding.kind === 'doubled' || isOnlyTold(finding));
    if (!isFinal && busy === undefined && mistake === undefined) {
      if (agings++ < agingsMax && (await age(changes))) continue;
      const isKnown = manner === undefined && lasting.has(finding?.id ?? '');
      if (calmMs < (isKnown ? Math.min(horizonMs, sightMs) : horizonMs)) {
        if (finding !== undefined && calmMs > sightMs) bench.onSight(finding, attempt);
        await clock.sleep(pollMs, signal);
        continue;
      }
      if (finding !== undefined) lasting.add(finding.id);
    }
    changeLog.close({ owner: attempt, changes, ids: visit.ids });
    instance.died.clear();
    return {
      ...injected,
      ...seen,
      mistake,
      seams: instance.seams.seen,
      subject: { ...visit.subject, alone: { from, to: clock.now() } },
    };
  }
}

/** The state is right, so there is nothing to wait for. */
const isOnlyTold = (finding: Finding): boolean =>
  !finding.hasFailedCheck && finding.with.length + finding.without.length === 0;

type Look = Pick<Outcome, 'finding' | 'mistake' | 'compared' | 'late'> & { readonly changes: readonly Change[] };

async function look(
  { instance, changeLog, masks, rulings }: Bench,
  attempt: Attempt,
  visit: Visit,
  busy: string | undefined,
): Promise<Look> {
  const { learned } = attempt;
  const usual = new Set(learned.states.flat().map(({ text }) => text));
  const [changes, late]: [Change[], LateChange<Attempt>[]] = [[], []];
  for (const change of await changeLog.read(visit.ids)) {
    const owner = changeLog.ownerOf(change);
    const [effect] = masks.effectsOf([change]);
    // A journey may well change what the one before it has left.
    if (owner === undefined || (change.is !== 'added' && usual.has(effect?.text ?? ''))) changes.push(change);
    else if (effect !== undefined) late.push({ change, owner });
  }
  const compared = compare(visit.steps, masks.effectsOf(changes), learned, (table) => masks.isWritten(table));
  const check = visit.mistake === undefined ? await instance.seams.without(() => visit.check?.()) : undefined;
  const { mayBeBackground, ongoing } = instance.stage.activity;
  const kind = (mayBeBackground && busy === ongoing) || !instance.isWhole() ? 'review' : 'stuck';
  const restless =
    busy === undefined ? undefined : ({ kind, summary: `the system never comes to rest: ${busy}` } as const);
  const wrong =
    worstOf(compared, check, restless, [...instance.died].map(instance.roleOf)) ?? unanswered(attempt, visit);
  const mistake = visit.mistake ?? (check?.is === 'error' ? check.message : undefined);
  return {
    changes,
    late,
    compared,
    mistake,
    finding: wrong && findingOf(learned.name, compared, wrong, rulings, check?.is === 'failed'),
  };
}

type Wrong = NonNullable<Comparison['wrong']>;

function worstOf(
  { wrong }: Comparison,
  check: CheckOutcome | undefined,
  restless: Wrong | undefined,
  died: readonly string[],
): Wrong | undefined {
  if (wrong?.kind === 'doubled')
    return check?.is === 'failed' ? { ...wrong, summary: `${check.message}: ${wrong.summary}` } : wrong;
  if (died.length > 0) return { kind: 'died', summary: `${died.join(', ')} ends, and has no restart policy` };
  if (restless?.kind === 'stuck' && check?.is === 'failed')
    return { ...restless, summary: `the system never comes to rest, and ${check.message}` };
  if (restless !== undefined) return restless;
  return check?.is === 'failed' ? { kind: wrong?.kind === 'lost' ? 'lost' : 'check', summary: check.message } : wrong;
}

/** A node may take longer to start again, and an outage may last longer, than the customer keeps trying. */
function unanswered({ trial, retries }: Attempt, { steps, mayRetry }: Visit): Wrong | undefined {
  const step = steps.find(({ outcome, status = 500 }) => outcome === 'no answer' && status >= 500);
  if (
    !retries ||
    !mayRetry ||
    step === undefined ||
    trial?.planned.some(({ kind }) => kind.isLong ?? kind.failure.name === 'crash-point')
  )
    return undefined;
  return { kind: 'review', summary: `${step.name} still gets no answer after the failure is over` };
}

export function findingOf(
  journey: string,
  { wrong: _, ...compared }: Comparison,
  wrong: Wrong,
  rulings: Rulings,
  hasFailedCheck = false,
): Finding {
  // Messages contain ids and counts, which would make every ending a new one.
  const message = wrong.kind === 'check' || wrong.kind === 'died' ? wrong.summary.replace(/\S*\d\S*/g, '') : '';
  const id = digestOf(
    JSON.stringify([journey, compared.told, wrong.kind, compared.without, compared.with, message, hasFailedCheck]),
  );
  const found = { ...compared, ...wrong, id, journey, hasFailedCheck };
  const ruling = hasFailedCheck ? undefined : rulings.rulingOn(found);
  return { ...found, ...(ruling && { ruling }) };
}
