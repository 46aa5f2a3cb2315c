/** Builds explorations whose endings have causes. */
import type { Ending, Exploration, Harmed, Seam, Trial } from '../exploration.ts';
import { endingOf, explorationOf } from './exploration.ts';

const seamOf = (text: string): Seam => {
  const [, from = '', to = '', request = ''] = /^(\w+)>(\w+) (.*)$/.exec(text) ?? [];
  return { from, to, request };
};

export const teamSeams = [
  'client>api POST /teams',
  'api>db INSERT teams',
  'api>db INSERT members',
  'api>smtp DATA',
  'client>api POST /join',
  'api>db INSERT members #2',
  'api>smtp DATA #2',
];

export const member: Harmed = { table: 'members', is: 'missing', of: 'row', left: 'teams' };
export const lostMail: Harmed = { table: 'smtp/mails', is: 'missing', of: 'mail', isNotification: true };

/** The mail has gone out, and only the time of that is missing. */
export const lostStamp: Partial<Ending> = {
  kind: 'unfinished',
  harmed: { table: 'teams', column: 'mailed', is: 'missing', of: 'row' },
  excuses: [{ id: 'only-a-stamp', kind: 'lost', because: '' }],
};
export const lostMailAndStamp: Partial<Ending> = { kind: 'lost', harmed: lostMail, without: ['smtp/mails', 'teams'] };

/** A seam such as `api>db INSERT teams`, and how its trial ends. Absent: it holds. */
export type Met = readonly [seam: string, ending?: Partial<Ending> | undefined, trial?: Partial<Trial>];

/** The ending of each is confirmed, and has its position as its id. */
export function teamExplored(met: readonly Met[], seams = teamSeams, rest: Partial<Exploration> = {}): Exploration {
  const trials = met.map(
    ([seam, ending, own], at): Trial => ({
      name: `team: lost-request ${seam}`,
      journey: 'team',
      failures: [{ failure: 'lost-request', seam: seamOf(seam), inWords: `${seam} is lost` }],
      ...{ isRequired: true, status: 'made', tries: 1, reached: 1 },
      endings: ending === undefined ? [] : [String(at)],
      ...own,
    }),
  );
  const endings = trials.flatMap((trial, at) => {
    const own = met[at]?.[1];
    const usual = { isConfirmed: true, fix: 'one-transaction', with: [], without: [own?.harmed?.table ?? ''] } as const;
    return own === undefined ? [] : endingOf(trial, { ...usual, ...own });
  });
  const journeys = [{ name: 'team', seams: seams.map(seamOf), effects: ['teams', 'members', 'smtp/mails'] }];
  return explorationOf(trials, { endings, journeys, ...rest });
}
