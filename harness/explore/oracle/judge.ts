/** Asks the rules in their order, and the excuses about what each finds. */

import assert from 'node:assert';
import { breaksPromise, type Ending } from '../../../core/evidence/exploration.ts';
import type { Secrets } from '../../../core/secrets/index.ts';
import { isOutside } from '../model/index.ts';
import { type Rulings, readAcceptFile } from '../policy/index.ts';
import { excuses } from './excuses.ts';
import type { Facts, Found, Violation } from './facts.ts';
import { type Rule, rules } from './rules.ts';

export interface Judgement
  extends Pick<Ending, 'kind' | 'summary' | 'isOutside' | 'excuses'>,
    Pick<Violation, 'isFinal'> {}

/** `undefined`: the ending is allowed. */
export function judge(facts: Facts, isOverruled: Rulings['isOverruled']): Judgement | undefined {
  // Of the worst violation that has any.
  let excused: Ending['excuses'];
  for (const rule of rules) {
    for (const violation of violationsOf(rule, facts)) {
      const applying = excuses.filter(
        (one) => one.rules.includes(rule.id) && one.applies(violation, facts) && !isOverruled(one.id),
      );
      const [first] = applying;
      if (first === undefined) return judgementOf(rule.kind, violation, excused);
      if (breaksPromise(rule)) excused ??= applying.map(({ id, because }) => ({ id, kind: rule.kind, because }));
      const summary = first.summaryOf?.(violation, facts);
      if (summary !== undefined) return judgementOf('review', { ...violation, summary }, excused);
    }
  }
  assert(excused === undefined, 'an excuse has made an ending allowed');
  return undefined;
}

function violationsOf({ always, afterFailure, afterRace }: Rule, facts: Facts): readonly Violation[] {
  const ofState = (): Found =>
    facts.race === undefined ? afterFailure?.(facts) : !facts.race.isAllowed && afterRace?.(facts);
  const found = always?.(facts) || ofState() || [];
  return typeof found === 'string' ? [{ summary: found }] : [found].flat();
}

function judgementOf(kind: Ending['kind'], violation: Violation, excused: Ending['excuses']): Judgement {
  const { summary, isFinal, effects = [] } = violation;
  return {
    kind,
    summary,
    ...(isFinal && { isFinal }),
    ...(effects.some(isOutside) && { isOutside: true }),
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
