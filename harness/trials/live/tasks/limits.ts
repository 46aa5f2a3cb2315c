/** The times that bound an exploration, by the clock of one lane. */
import type { ExplorerOptions } from './lane.ts';

/** What a gate without a budget may take for the trials that it doesn't need. */
const gateMs = 5 * 60_000;
/** It gives them so long even if starting and learning have taken all of that. */
export const spareLeastMs = 60_000;

/** `spareMs`: until then a gate begins such trials. */
export function limitsOf({ budgetMs, spentMs = 0 }: Pick<ExplorerOptions, 'budgetMs' | 'spentMs'>): {
  readonly budgetMs: number | undefined;
  readonly spareMs: number;
} {
  return { budgetMs: budgetMs === undefined ? undefined : budgetMs - spentMs, spareMs: (budgetMs ?? gateMs) - spentMs };
}
