import { AssertionError } from 'node:assert';
import type { Judged } from './messages.ts';

/** Only a violation is an `AssertionError`. Both kinds have a `verdict`. */
export function throwIfWrong({ problem }: Judged): void {
  if (problem === undefined) return;
  const { verdict, text } = problem;
  const message = `${verdict.toUpperCase()}: ${text}`;
  throw Object.assign(verdict === 'invalid' ? new AssertionError({ message }) : new Error(message), {
    verdict,
    showDiff: false,
  });
}
