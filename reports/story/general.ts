/**
 * Headlines for promises that any system can make. Most evidence of these checkers begins with a short sentence anyway.
 */
import type { Rules } from './rules.ts';
import { sentencesOf } from './violations.ts';

export const generalRules: Rules = {
  set: { lost: { lasting: true } },
  queue: { lost: { lasting: true } },
  log: { lost: { lasting: true }, 'offset-reused': { lasting: true } },
  recovery: {
    'never-served-again': {
      headline: 'The system did not recover after {nemesis}: {f} is no longer served',
      lasting: true,
      atEnd: '{f} is still not served',
      explain: ({ summary }) => sentencesOf(summary).explanation,
    },
  },
  journeys: { check: { lasting: true, outlastsOperations: true }, 'check-all': { lasting: true } },
  effects: {
    doubled: { lasting: true, atMember: 'atMs' },
    lost: { lasting: true, atMember: 'atMs' },
    'wrong-state': { lasting: true, atMember: 'atMs' },
  },
  storms: {
    amplified: { lasting: true, atMember: 'atMs' },
    metastable: { lasting: true, atMember: 'atMs' },
    'no-recovery': { lasting: true, atMember: 'atMs' },
  },
  endings: {
    doubled: { lasting: true },
    lost: { lasting: true },
    stuck: { lasting: true },
    check: { lasting: true },
    rejected: { lasting: true },
  },
  bank: { 'wrong-total': { headline: 'Money appeared or disappeared between accounts' } },
};
