/**
 * The attempts on one instance that have ended wrong. A timer may still repair them, so their own rows are judged again
 * when they change. That lets many of them share one wait.
 */
import {
  type Assessment,
  type Change,
  type Effect,
  isAmong,
  isOpen,
  minus,
  type Observation,
  type Oracle,
} from '../../../../checkers/effects/index.ts';
import { isAbsence } from '../../../../core/evidence/exploration.ts';
import type { Visit } from '../../../customers/index.ts';
import { type ChangeLog, ChangesSince, type Learned, type Masks, rowOf, withNames } from '../../../learn/index.ts';

type Assessed = Assessment & { readonly seen: Observation };

interface Ended extends Assessed {
  readonly number: number;
  readonly visit: Visit;
  readonly changes: readonly Change[];
  readonly hadCompany?: true;
}

interface Open {
  readonly learned: Learned;
  readonly outcome: Ended;
  /** When it began, in milliseconds since 1970. */
  readonly fromMs: number;
  /** Its rows that have changed since. See `rowOf`. */
  readonly touched: Set<string>;
  /** What it lacks, and no change without an owner has supplied so far. */
  lacking: readonly Effect[];
  /** Such a change fits it. It may just as well be another customer's. */
  isUnclear: boolean;
  /** A message has no owner, and a topic counts once. */
  readonly topics: Change[];
}

interface Context {
  readonly changeLog: Pick<ChangeLog<never>, 'first' | 'latest' | 'noise'>;
  readonly masks: Masks;
  readonly oracle: Oracle;
}

export class OpenEndings {
  /** By the number of the attempt. */
  readonly #all = new Map<number | undefined, Open>();
  #changes: ChangesSince | undefined;

  /** Does nothing if its data are gone, or mixed with those of another request. */
  add(learned: Learned, outcome: Ended, fromMs: number): void {
    const { finding, visit, seen, hadCompany } = outcome;
    if (
      !isOpen(finding) ||
      (visit.cleanUp ?? visit.notice ?? hadCompany ?? seen.secondTry ?? seen.race ?? seen.busy) !== undefined
    )
      return;
    const lacking = minus(learned.states.at(-1) ?? [], seen.effects);
    this.#all.set(outcome.number, {
      learned,
      outcome,
      fromMs,
      touched: new Set(),
      lacking,
      isUnclear: false,
      topics: [],
    });
  }

  has(attempt: number | undefined): boolean {
    return this.#all.has(attempt);
  }

  isUnclear(attempt: number): boolean {
    return this.#all.get(attempt)?.isUnclear === true;
  }

  /** A message or a cached key may have come during another attempt, or have gone again, so those don't count. */
  lacksOwnEffect(context: Context, attempt: number): boolean {
    const open = this.#all.get(attempt);
    if (open === undefined || open.isUnclear) return false;
    const { finding, seen } = this.judge(context, attempt);
    const lacking = minus(open.learned.states.at(-1) ?? [], seen.effects);
    return isOpen(finding) && isAbsence(finding) && lacking.some(({ kind }) => kind !== 'topic' && kind !== 'cache');
  }

  touch(attempt: number | undefined, change: Change): void {
    this.#all.get(attempt)?.touched.add(rowOf(change));
  }

  /** For a change without an owner. Returns whether it is what one of them lacks, and so is no news. */
  explain({ masks }: Context, change: Change): boolean {
    const [effect] = masks.effectsOf([change]);
    const fitting = [...this.#all.values()].filter(({ lacking }) =>
      lacking.some(({ table }) => table === change.table),
    );
    for (const open of fitting)
      if (change.kind === 'topic') open.topics.push(change);
      else open.isUnclear = true;
    const open = effect && fitting.find(({ lacking }) => isAmong(effect, lacking));
    if (open && change.kind !== 'topic') open.lacking = minus(open.lacking, [effect]);
    return open !== undefined;
  }

  /** By the last read of the stores. `check`: what the journey's check and the invariants say now. */
  judge(context: Context, number: number, check?: Pick<Observation, 'failedCheck' | 'brokenRows'>): Assessed {
    const { changeLog, masks, oracle } = context;
    const { learned, outcome, fromMs, touched, topics } = this.#all.get(number) as Open;
    const { first, latest, noise } = changeLog;
    this.#changes ??= new ChangesSince(first);
    const period = { fromMs, toMs: latest.atMs ?? Date.now() };
    const isTouched = (row: Pick<Change, 'table' | 'key'>): boolean => touched.has(rowOf(row));
    const all = touched.size === 0 ? [] : this.#changes.until(latest)((row) => (isTouched(row) ? period : undefined));
    const now = withNames(noise.without(all.filter(isTouched)), outcome.visit.ids);
    const published = touched.size === 0 ? [] : [...new Map(topics.map((one) => [one.table, one])).values()];
    const changes = [...outcome.changes.filter((one) => !isTouched(one)), ...now, ...published];
    const effects = minus(masks.effectsOf(changes), noise.drift.get(learned.name) ?? []);
    // Its reads were of the state before.
    const { readBack: _, ...stored } = outcome.seen;
    const seen = {
      ...(touched.size === 0 ? outcome.seen : { ...stored, effects }),
      ...check,
    };
    return { ...oracle.assess(seen), seen };
  }
}
