/** Asks the rules in their order, and the excuses about what each finds. */

import { breaksPromise, type Ending, harms } from '../../../../core/evidence/exploration.ts';
import type { Secrets } from '../../../../core/secrets/index.ts';
import { defined } from '../../../../core/util/defined.ts';
import { minOf } from '../../../../core/util/extremes.ts';
import { isOutside } from '../model/index.ts';
import { type Rulings, readAcceptFile } from '../policy/index.ts';
import { excuses } from './excuses.ts';
import type { Facts, Found, Violation } from './facts.ts';
import { type Rule, rules } from './rules.ts';
import { harmOf } from './summary.ts';

export interface Judgement
  extends Pick<Ending, 'kind' | 'summary' | 'isOutside' | 'harm' | 'excuses' | 'fix' | 'wentOn'>,
    Pick<Violation, 'isFinal'> {
  readonly violation: Violation;
}

/** `undefined`: the ending is allowed. */
export function judge(facts: Facts, isOverruled: Rulings['isOverruled']): Judgement | undefined {
  const found = rules.flatMap((rule) =>
    violationsIn(ask(rule, facts)).map((violation) => {
      const applying = excuses.filter((one) => one.rules.includes(rule.id) && one.applies(violation, facts));
      return { rule, violation, applying: applying.filter(({ id }) => !isOverruled(id)) };
    }),
  );
  // Of the worst violation that has any.
  let excused: Ending['excuses'];
  for (const { rule, violation, applying } of found) {
    const [excuse] = applying;
    if (excuse === undefined && breaksPromise(rule) && violation.effects !== undefined) {
      // Of two broken promises, the ending is named after that which does more harm.
      const broken = found.filter((one) => breaksPromise(one.rule) && one.applying.length === 0);
      const worst = broken.reduce((one, other) => (harmIn(other.violation) < harmIn(one.violation) ? other : one));
      return judgementOf(worst.rule, worst.violation, excused);
    }
    if (excuse === undefined) return judgementOf(rule, violation, excused);
    if (breaksPromise(rule)) excused ??= applying.map(({ id, because }) => ({ id, kind: rule.kind, because }));
    const summary = excuse.summaryOf?.(violation, facts);
    if (summary !== undefined) return judgementOf({ ...rule, kind: 'review' }, { ...violation, summary }, excused);
  }
  // No excuse makes an ending allowed.
  return found[0] && judgementOf({ ...found[0].rule, kind: 'review' }, found[0].violation, excused);
}

/** Lower is worse. */
const harmIn = ({ effects = [] }: Violation): number => minOf([harms.length, ...effects.map(harmOf)]);

function ask({ always, afterFailure, afterRace, afterSecondTry }: Rule, facts: Facts): Found {
  if (facts.race !== undefined) return always?.(facts) || (!facts.race.isAllowed && afterRace?.(facts));
  return facts.again ? afterSecondTry?.(facts, facts.again) : always?.(facts) || afterFailure?.(facts);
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

/** `readAcceptFile`, which knows no excuses. Throws a `UsageError` for one that doesn't exist. */
export const readRulings = (file: string, secrets?: Secrets): Rulings =>
  readAcceptFile(
    file,
    excuses.map(({ id }) => id),
    secrets,
  );
