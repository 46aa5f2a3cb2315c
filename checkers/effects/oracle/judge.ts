/** Asks the rules in their order, and the excuses about what each finds. */

import { breaksPromise, type Ending, harms } from '../../../core/evidence/exploration.ts';
import { defined } from '../../../core/util/defined.ts';
import { minOf } from '../../../core/util/extremes.ts';
import { isOutside } from '../model/index.ts';
import type { Rulings } from '../policy/index.ts';
import { crowdExcuses } from './crowd-excuses.ts';
import { excuses } from './excuses.ts';
import type { Facts, Found, Violation } from './facts.ts';
import { isOnlyDeadLetter } from './orphans.ts';
import { type Rule, rules } from './rules.ts';
import { harmOf } from './summary.ts';

export interface Judgement
  extends Pick<Ending, 'kind' | 'summary' | 'isOutside' | 'harm' | 'excuses' | 'fix' | 'wentOn'>,
    Pick<Violation, 'isFinal'> {
  readonly violation: Violation;
}

/** A violation, the rule that has found it, and the excuses that apply to it. */
interface Breach {
  readonly rule: Rule;
  readonly violation: Violation;
  readonly applying: typeof excuses;
}

/**
 * The first violation without an excuse names the ending. The judge passes over an excused one, unless its excuse has a
 * summary of its own. `undefined`: the ending is allowed.
 */
export function judge(facts: Facts, isOverruled: Rulings['isOverruled']): Judgement | undefined {
  const breaches = breachesIn(facts, isOverruled);
  const [first] = breaches;
  if (first === undefined) return undefined;

  // The reports print the excuses of the first broken promise that has any.
  let excused: Ending['excuses'];
  for (const breach of breaches) {
    const { rule, violation, applying } = breach;
    const [excuse] = applying;
    if (excuse === undefined) {
      // "There is more in payouts" would say less than "twice instead of once".
      if (!breaksPromise(rule) && first.applying.some((one) => crowdExcuses.includes(one))) break;
      const worst = mostHarmful(breach, breaches);
      return judgementOf(worst.rule, worst.violation, excused);
    }
    if (breaksPromise(rule)) excused ??= applying.map(({ id, because }) => ({ id, kind: rule.kind, because }));
    const summary = excuse.summaryOf?.(violation, facts);
    if (summary !== undefined) return judgementOf(forReview(rule), { ...violation, summary }, excused);
  }
  // Every broken promise is excused. An excuse is only a guess, so a person must still review the ending.
  return judgementOf(forReview(first.rule), first.violation, excused);
}

/** In the order of the rules. */
function breachesIn(facts: Facts, isOverruled: Rulings['isOverruled']): readonly Breach[] {
  return rules.flatMap((rule) =>
    violationsIn(ask(rule, facts)).map((violation) => ({
      rule,
      violation,
      applying: excuses.filter(
        (excuse) => excuse.rules.includes(rule.id) && excuse.applies(violation, facts) && !isOverruled(excuse.id),
      ),
    })),
  );
}

/** A broken promise about effects gives way to one that does more harm, as a doubled row does to a lost payment. */
function mostHarmful(first: Breach, all: readonly Breach[]): Breach {
  if (!breaksPromise(first.rule) || first.violation.effects === undefined) return first;
  return all
    .filter(({ rule, applying }) => breaksPromise(rule) && applying.length === 0)
    .reduce((worst, other) => (harmIn(other.violation) < harmIn(worst.violation) ? other : worst));
}

const forReview = (rule: Rule): Rule => ({ ...rule, kind: 'review' });

/** Lower is worse. */
const harmIn = ({ effects = [] }: Violation): number => minOf([harms.length, ...effects.map(harmOf)]);

function ask({ always, afterFailure, afterRace, afterSecondTry }: Rule, facts: Facts): Found {
  if (facts.race !== undefined) return always?.(facts) || (!facts.race.isAllowed && afterRace?.(facts));
  if (isOnlyDeadLetter(facts)) return always?.(facts);
  if (facts.again !== undefined) return afterSecondTry?.(facts, facts.again);
  return always?.(facts) || afterFailure?.(facts);
}

const violationsIn = (found: Found): readonly Violation[] =>
  [found || []].flat().map((one) => (typeof one === 'string' ? { summary: one } : one));

export function judgementOf(
  { kind, fix }: Pick<Rule, 'kind' | 'fix'>,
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
    ...defined({ harm: harms[harmIn(violation)] }),
    ...(excused && !breaksPromise({ kind }) && { excuses: excused }),
  };
}
