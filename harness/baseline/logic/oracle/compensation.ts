/**
 * What may make up for missing work: an outside call, a new row, or a state that no fault-free run has, and only if it
 * is this customer's.
 */
import { areAlike, columnsBetween, type Effect, type Form, isWaiting } from '../model/index.ts';
import { namesState } from '../policy/index.ts';
import type { FailureFacts } from './facts.ts';
import { formsOn } from './path.ts';
import { hostOf } from './payments.ts';

export function compensationIn({
  unfamiliar,
  effects,
  missing,
  path,
  isJobStuck,
  untied = [],
}: FailureFacts): readonly Effect[] {
  const usual = [...missing, ...formsOn(path)];
  // A refund may name nothing but the provider's own id of the charge.
  const providers = effects.flatMap(({ kind, table }) =>
    kind === 'call' && !untied.includes(table) ? hostOf(table) : [],
  );
  return unfamiliar
    .filter((effect) => !(isJobStuck && isWaiting(effect)))
    .filter(({ kind, table }) => !untied.includes(table) || (kind === 'call' && providers.includes(hostOf(table))))
    .filter((effect) => !usual.some((form) => fallsShortOf(effect, form)));
}

/**
 * It has only fewer values or smaller numbers. That shows that work was skipped, and not that it was undone. But a call
 * with a smaller amount may take a part back.
 */
function fallsShortOf(effect: Effect, usual: Form): boolean {
  const isLess = (column: string): boolean => {
    const share = Number(effect.cells.get(column)) / Number(usual.cells.get(column));
    return !effect.cells.has(column) || (effect.kind === 'rows' && share >= 0 && share < 1 && !namesState(column));
  };
  return effect.cells.size > 0 && areAlike(effect, usual) && columnsBetween(effect, usual).every(isLess);
}
