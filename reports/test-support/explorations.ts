/** Explorations as reporters get them. */

import type { Exploration } from '../../core/evidence/exploration.ts';
import { endingOf, explorationOf, trialOf } from '../../core/evidence/test-support/exploration.ts';
import type { Verdict } from '../../core/history/index.ts';
import { migratedExploration } from '../../harness/runs/migrations/explorations.ts';
import type { SubjectStory } from '../sequence/story.ts';
import type { ReportInput } from '../types.ts';
import { smallInput, smallResult } from './small.ts';

/** The endings of tests don't say what they harm, so the migration reads that from their lines. */
export function explored(verdict: Verdict, given: Exploration): ReportInput {
  const exploration = migratedExploration(given);
  return smallInput({ endings: smallResult({ verdict }) }, { evidence: { exploration } });
}

const story: SubjectStory = {
  title: 'place',
  rows: [
    { kind: 'request', at: 0, from: 'api', to: 'payments', text: 'POST /charges', repeat: 'sent twice', weight: 3 },
  ],
  logLines: [],
  omitted: 0,
};
const refunded = trialOf('lost-response', 'POST /refunds', { endings: ['refunded'] });
const halfDone = trialOf('error', 'POST /charges', { endings: ['half'] });
const doubled = trialOf('lost-response', 'POST /charges', { endings: ['doubled'] });
const optional = { status: 'skipped', isRequired: false, tries: 0, reached: 0, why: 'only with --budget' } as const;

/** A cell of each kind. The worst ending was found last. */
export const mixed = explorationOf(
  [
    doubled,
    halfDone,
    refunded,
    trialOf('late', 'POST /charges'),
    trialOf('error', 'POST /refunds', { status: 'not reached', why: 'it never came', endings: ['refunded'] }),
    trialOf('late', 'POST /refunds', optional),
    trialOf('silence', 'GET /rates', optional),
    { ...doubled, name: 'place: a pair', failures: [...halfDone.failures, ...refunded.failures] },
  ],
  {
    endings: [
      endingOf(refunded, { kind: 'review', ruling: { is: 'accepted', because: 'it is refunded' } }),
      endingOf(halfDone, {
        kind: 'half done',
        summary: 'something is missing in invoices',
        with: [],
        without: ['invoices'],
        ignorable: [],
      }),
      endingOf(doubled, { isConfirmed: true, retries: true, story }),
    ],
    masks: ['orders.id'],
    doubts: ['the state of broker is not read'],
    notices: ['the system was started 2 times'],
  },
);

const many = Array.from({ length: 1600 }, (_, at) =>
  trialOf(`failure-${at % 16}`, `COMMIT(UPDATE orders, INSERT outbox, INSERT handled_events) #${Math.floor(at / 16)}`, {
    endings: at % 57 === 0 ? [`e${at}`] : [],
  }),
);

/** 100 seams, 16 failures and 29 endings. */
export const large = explorationOf(many, {
  endings: many.filter(({ endings }) => endings.length > 0).map((trial) => endingOf(trial, { isConfirmed: true })),
});

/** `mixed`, with this after each text that a user or a system can choose. */
export function mixedWith(text: string): Exploration {
  return JSON.parse(JSON.stringify(mixed), (key, value: unknown) =>
    typeof value === 'string' && !['status', 'kind', 'told', 'is'].includes(key) ? value + text : value,
  ) as Exploration;
}
