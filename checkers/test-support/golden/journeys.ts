import type { JourneyRecord, JourneysEvidence } from '../../../core/evidence/journeys.ts';
import { evidenceOf } from '../evidence.ts';
import type { Golden } from './golden.ts';

const held = { is: 'held' } as const;
const failed = { is: 'failed', message: 'charged twice' } as const;
const error = { is: 'error', message: 'TypeError: rows[0] is undefined' } as const;

const of = (records: readonly Partial<JourneyRecord>[], rest: Partial<JourneysEvidence> = {}) =>
  evidenceOf({
    journeys: {
      horizonMs: 1000,
      performed: records.map((record, at) => ({ name: 'checkout', key: `k${at}`, ok: true, words: [], ...record })),
      totals: [],
      doubts: [],
      ...rest,
    },
  });
const manyFailed = Array.from({ length: 12 }, () => ({ check: failed }));

export const journeysGolden: Golden = {
  clauses: {
    check: {
      broken: of([{ isDryRun: true, check: held }, { check: error }, ...manyFailed]),
      legal: {
        'a journey without an answer, whose check holds': of([{ check: held }, { ok: false, check: held }]),
        'an error of `run` after which the check holds': of([{ ok: false, thrown: error, check: held }]),
      },
    },
    'check-all': {
      broken: of([{ check: held }], { totals: [{ name: 'checkout', check: failed }] }),
      legal: { 'a journey that has only `checkAll`': of([{}], { totals: [{ name: 'checkout', check: held }] }) },
    },
  },
  vacuous: {
    'No journey with a check': of([{}]),
    '`check` of checkout came to no result: TypeError': of([{ check: held }, { check: error }]),
    '`run` of checkout came to no result': of([{ ok: false, thrown: error }]),
    '`check` of checkout failed (charged twice), but `run` had ended early': of([{ thrown: error, check: failed }]),
    '`checkAll` of checkout failed (charged twice), but `run` had ended early': of([{ thrown: error, check: held }], {
      totals: [{ name: 'checkout', check: failed }],
    }),
    'but a handler threw': of([{ check: failed }], { doubts: ['a handler threw'] }),
    'does it count what other customers did?': of([{ isDryRun: true, check: failed }, ...manyFailed]),
  },
};
