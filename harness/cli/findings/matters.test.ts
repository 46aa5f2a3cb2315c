import { expect, it } from 'vitest';
import { lostMail, member, teamExplored } from '../../../core/evidence/test-support/findings.ts';
import { mattersIn } from './matters.ts';

it('asks once for each finding, worst first, and offers one line for all lost mails', () => {
  const mail = { kind: 'lost', harmed: lostMail, ignorable: [] } as const;
  const matters = mattersIn(
    teamExplored([
      ['api>smtp DATA', mail],
      ['api>smtp DATA #2', mail],
      ['api>db INSERT members', { kind: 'locked out', harmed: member, ignorable: [] }],
    ]),
  );
  expect(matters.map(({ choices }) => [...choices.keys()].join())).toEqual(['a,r', 'b,a,r']);
  expect(matters[1]?.choices.get('b')?.rulings).toEqual([{ part: 'best-effort', name: 'smtp/mails' }]);
  expect(matters[1]?.choices.get('a')?.rulings).toHaveLength(2);
});

it('asks once about the columns of a table, and can ignore all of them or one', () => {
  const names = ['teams.hits', 'teams.seq'];
  const [matter, other] = mattersIn(teamExplored([['api>db INSERT teams', undefined, { suspects: names }]]));
  const [hits, seq] = names.map((name) => ({ part: 'ignore', name }));
  expect([other, [...(matter?.choices ?? [])].map(([key, { rulings }]) => [key, rulings])]).toEqual([
    undefined,
    [
      ['i', [hits, seq]],
      ['1', [hits]],
      ['2', [seq]],
    ],
  ]);
});
