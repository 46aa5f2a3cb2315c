import type { Ending, Exploration, Trial } from '../../../core/evidence/exploration.ts';
import { endingOf, explorationOf, trialOf } from '../../../core/evidence/test-support/exploration.ts';
import { evidenceOf } from '../evidence.ts';
import type { Golden, GoldenClause } from './golden.ts';

const held = trialOf('error', 'POST /charges');
const struck = trialOf('lost-response', 'POST /charges', { endings: ['a'] });
const missing = 'something is missing in invoices';
const accepted = { is: 'accepted', because: 'it is refunded' } as const;
const rejected = { is: 'rejected', because: 'it is never refunded' } as const;

const of = (trials: readonly Trial[], rest?: Partial<Exploration>) =>
  evidenceOf({ exploration: explorationOf(trials, rest) });
const ended = (...endings: readonly Partial<Ending>[]) =>
  of([held, struck], { endings: endings.map((rest) => endingOf(struck, rest)) });
const beside = (rest: Partial<Trial>) => of([held, trialOf('late', 'POST /charges', rest)]);

const clause = (kind: Ending['kind'], summary: string): GoldenClause => ({
  broken: ended({ kind, summary, isConfirmed: true }),
  legal: { 'the same ending, accepted': ended({ kind, isConfirmed: true, ruling: accepted }) },
});

export const endingsGolden: Golden = {
  clauses: {
    doubled: clause('doubled', 'payments kind=capture is there twice instead of once'),
    lost: clause('lost', `the customer saw success, but ${missing}`),
    'refused but done': clause(
      'refused but done',
      'pay.example/charges took effect, but the customer was refused: POST /orders → 402',
    ),
    'paid for nothing': clause(
      'paid for nothing',
      'pay.example/charges took effect, but its order is stored as failed',
    ),
    orphaned: clause('orphaned', 'charges stays, although its purchase is stored as orders status=failed'),
    deposed: clause('deposed', "the old leader of worker doesn't step down"),
    'locked out': clause('locked out', 'members stays missing, and a second try of POST /teams gets 409'),
    torn: clause('torn', 'lines is there without orders, which one transaction writes with it'),
    'two winners': clause('two winners', 'both were told 201; one after the other, the second is told 409'),
    'lost update': clause('lost update', 'accounts.balance is 110, as after ann alone, and not 130'),
    unreadable: clause('unreadable', 'GET /orders/:id gets 500 instead of 200'),
    stale: clause('stale', 'GET /orders/:id shows status=new instead of paid, as in an earlier state'),
    crashed: clause('crashed', 'api crashes'),
    stuck: clause('stuck', 'the system never comes to rest'),
    check: {
      broken: ended({ kind: 'check', summary: 'the customer was charged 2 times', isConfirmed: true }),
      legal: {
        'a trial that passed, beside one that is not required': beside({ status: 'skipped', isRequired: false }),
      },
    },
    rejected: {
      ...clause('half done', missing),
      broken: ended({ kind: 'half done', summary: missing, isConfirmed: true, ruling: rejected }),
    },
  },
  vacuous: {
    'No trial was run': of([]),
    '1 ending is to review': ended({ kind: 'half done', isConfirmed: true }),
    '3 endings are to review': ended({}, { id: 'b', isConfirmed: false }, { id: 'c', ruling: rejected }),
    '1 trial was not reached': beside({ status: 'not reached' }),
    '1 trial was skipped: the time was up': beside({ status: 'skipped', why: 'the time was up' }),
    'log differs after 1 trial': beside({ suspects: ['log'] }),
    'explore again': of([held], { needs: ['log is no longer under `ignore`, so explore again'] }),
    'the state of db is not read': of([held], { doubts: ['the state of db is not read'] }),
  },
};
