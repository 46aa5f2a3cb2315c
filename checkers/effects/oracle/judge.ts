/**
 * The verdict on one ending: the laws that it breaks, less the breaches that are in doubt. If one is left, the ending
 * is a harm. If none is, and nothing else differs or all is undone, it passes. Anything else is to review.
 */

import { breaksPromise, type Ending, type EndingKind, harms } from '../../../core/evidence/exploration.ts';
import { defined } from '../../../core/util/defined.ts';
import { minOf } from '../../../core/util/extremes.ts';
import { sortedByRanks } from '../../../core/util/sorted-by-ranks.ts';
import { isOutside } from '../model/index.ts';
import type { Rulings } from '../policy/index.ts';
import { excusesFor } from './excuses.ts';
import type { Breach, Excuse, Facts, Finder, Found, Violation } from './facts.ts';
import { type Law, laws, ownLaws } from './laws.ts';
import { descriptions } from './open.ts';
import { isOnlyDeadLetter } from './orphans.ts';
import { gravityOf, harmOf, recordGravity } from './summary.ts';
import { whollyUndone } from './undone.ts';

export interface Judgement
  extends Pick<Ending, 'kind' | 'summary' | 'isOutside' | 'harm' | 'excuses' | 'fix' | 'wentOn'>,
    Pick<Violation, 'isFinal'> {
  readonly violation: Violation;
  /** It passes, unless the accept file rejects it. */
  readonly isUndone?: true;
}

type Doubted = Breach & { readonly against: readonly Excuse[] };

/** `undefined`: the ending is allowed. */
export function judge(
  facts: Facts,
  isOverruled: Rulings['isOverruled'],
  all = [...laws, ownLaws],
): Judgement | undefined {
  const undoing = facts.race === undefined ? whollyUndone(facts) : undefined;
  const undone = undoing && !isOverruled('compensation') ? undoing : undefined;
  const breaches = worstBreachFirst(
    all.flatMap((law) => (undone && law.allowsUndoing ? [] : breachesOf(law, facts))),
  ).map((breach): Doubted => ({ ...breach, against: excusesFor(breach, facts).filter(({ id }) => !isOverruled(id)) }));

  const sure = breaches.find(({ against }) => against.length === 0);
  if (sure !== undefined) return judgementOf(sure, sure, undefined);

  const [open] = descriptions
    .filter(({ isOfSystem }) => undone === undefined || isOfSystem || breaches.length > 0)
    .flatMap((one) => violationsIn(ask(one, facts)).map((violation) => ({ ...one, violation })));
  if (breaches.length > 0) return inDoubt(breaches, open, facts);
  if (open !== undefined) return judgementOf(open, open.violation, undefined);
  return undone && { ...judgementOf({ kind: 'review', fix: 'compensation' }, undone, undefined), isUndone: true };
}

function breachesOf(law: Law, facts: Facts): readonly Breach[] {
  // A stored run has seen this ending come right by itself.
  const isPast = (found: Violation): boolean => facts.repairedAfterMs !== undefined && !found.isOfAll;
  return law.ways.flatMap(({ kind, fix, ...way }) =>
    violationsIn(ask(way, facts))
      .filter((found) => !isPast(found))
      .map((found) => ({ ...found, kind, fix: found.fix ?? fix, isOfRows: law.isOfRows === true })),
  );
}

/** Of breaches that do the same harm, the one that says most. */
const telling: readonly EndingKind[] = [
  'two winners',
  'doubled',
  'stuck',
  'deposed',
  'crashed',
  'orphaned',
  'lost',
  'lost update',
  'check',
  'refused but done',
  'paid for nothing',
  'locked out',
  'torn',
  'unreadable',
  'stale',
];

/** This only chooses the headline. */
const worstBreachFirst = (breaches: readonly Breach[]): readonly Breach[] =>
  sortedByRanks(breaches, ({ isOfAll, effects = [], columns, kind }) => [
    Number(!isOfAll),
    effects.length === 0 ? recordGravity : minOf(effects.map(gravityOf)),
    // A whole row, or what a check says, tells more than one column.
    Math.max(
      telling.indexOf(kind),
      columns && effects.length > 0 && kind !== 'lost update' ? telling.indexOf('check') + 0.5 : 0,
    ),
    telling.indexOf(kind),
  ]);

/** An excuse is only a guess, so a person must still review the ending. */
function inDoubt(
  breaches: readonly Doubted[],
  open: (Pick<Breach, 'kind' | 'fix'> & { readonly violation: Violation; readonly isOfSystem?: true }) | undefined,
  facts: Facts,
): Judgement {
  const [worst] = breaches as [Doubted];
  const [own] = breaches.flatMap((breach) => {
    const summary = breach.against[0]?.summaryOf?.(breach, facts);
    return summary === undefined ? [] : { ...breach, summary };
  });
  if (open !== undefined && (own === undefined || (open.isOfSystem && open.kind !== 'review')))
    return judgementOf(open, open.violation, excusesOf(worst));
  // The reader must first learn why the breach in the headline is in doubt.
  const named = own ?? worst;
  const further = excusesOf(worst).filter(({ id }) => !named.against.some((one) => one.id === id));
  return judgementOf({ ...named, kind: 'review' }, named, [...excusesOf(named), ...further]);
}

const excusesOf = ({ against, kind }: Doubted): NonNullable<Ending['excuses']> =>
  against.map(({ id, because }) => ({ id, kind, because }));

function ask({ always, afterFailure, afterRace, afterSecondTry }: Finder, facts: Facts): Found {
  if (facts.race !== undefined) return always?.(facts) || (!facts.race.isAllowed && afterRace?.(facts));
  if (isOnlyDeadLetter(facts)) return always?.(facts);
  if (facts.again !== undefined) return afterSecondTry?.(facts, facts.again);
  return always?.(facts) || afterFailure?.(facts);
}

const violationsIn = (found: Found): readonly Violation[] =>
  [found || []].flat().map((one) => (typeof one === 'string' ? { summary: one } : one));

export function judgementOf(
  { kind, fix }: Pick<Breach, 'kind' | 'fix'>,
  violation: Violation,
  excused: Ending['excuses'],
): Judgement {
  const { summary, isFinal, wentOn, effects = [] } = violation;
  return {
    kind,
    summary,
    fix: violation.fix ?? fix,
    violation,
    ...defined({ isFinal, wentOn }),
    ...(effects.some(isOutside) && { isOutside: true }),
    ...defined({ harm: violation.harm ?? harms[minOf([harms.length, ...effects.map(harmOf)])] }),
    ...(excused && !breaksPromise({ kind }) && { excuses: excused }),
  };
}
