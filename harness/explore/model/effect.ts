/** What a journey has left in a store or at a stand-in, without the values that differ in every run. */
import type { Change } from './change.ts';

export interface Effect extends Pick<Change, 'table' | 'kind' | 'is'> {
  /** `payments kind=capture amount=1250`, `stock changed available=-1`. Equal effects have equal texts. */
  readonly text: string;
}

/** It can't be taken back. */
export const isOutside = ({ kind }: Pick<Effect, 'kind'>): boolean => kind === 'call' || kind === 'mail';

/** What `all` has more often than `others`. */
export function minus(all: readonly Effect[], others: readonly Effect[]): readonly Effect[] {
  const left = new Map<string, number>();
  for (const { text } of others) left.set(text, (left.get(text) ?? 0) + 1);
  return all.filter(({ text }) => (left.set(text, (left.get(text) ?? 0) - 1).get(text) ?? 0) < 0);
}

/** Leaves out masked columns, unless a row of `others` differs only in that they are null. */
export function linesOf(effects: readonly Effect[], others: readonly Effect[] = []): readonly string[] {
  const short = ({ text, is }: Effect): string => (is === 'changed' ? text : text.replace(/ \S+=\*(?= |$)/g, ''));
  return effects
    .map((effect) => (others.some((other) => short(other) === short(effect)) ? effect.text : short(effect)))
    .sort();
}
