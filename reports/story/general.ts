/**
 * Headlines for promises that any system can make. Most evidence of these checkers begins with a short sentence anyway.
 */
import type { Rules } from './rules.ts';

export const generalRules: Rules = {
  set: { lost: { lasting: true } },
  queue: { lost: { lasting: true } },
  log: { lost: { lasting: true }, 'offset-reused': { lasting: true } },
  recovery: { 'never-served-again': { headline: 'The system {what}: {f} is no longer served', lasting: true } },
  bank: { 'wrong-total': { headline: 'Money appeared or disappeared between accounts' } },
};
