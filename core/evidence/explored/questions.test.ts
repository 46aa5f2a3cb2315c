import { expect, it } from 'vitest';
import { explorationOf, trialOf } from '../test-support/exploration.ts';
import { byTable, questionsOf } from './questions.ts';

it('asks once about each table, and keeps the name of each column', () => {
  const trials = [
    trialOf('error', 'GET /a', { suspects: ['shop.jobs.hits', 'shop.files.version', 'shop.log'] }),
    trialOf('late', 'GET /a', { suspects: ['shop.jobs.meta.seq'] }),
  ];
  const questions = ['shop.files.size', 'shop.files.mode'].map((name) => ({ name, text: `${name} varies` }));
  const journeys = [{ name: 'order', seams: [], effects: ['shop.jobs id=$id', 'shop.files'] }];
  const exploration = explorationOf(trials, { journeys, questions });
  expect(byTable(questionsOf(exploration), exploration)).toEqual([
    {
      names: ['shop.jobs.hits', 'shop.jobs.meta.seq'],
      text: 'shop.jobs.hits and shop.jobs.meta.seq differ after 2 trials, but may be only bookkeeping',
    },
    {
      names: ['shop.files.version', 'shop.files.size', 'shop.files.mode'],
      text: 'shop.files.version differs after 1 trial, but may be only bookkeeping; each of shop.files.size and shop.files.mode varies',
    },
    { names: ['shop.log'], text: 'shop.log differs after 1 trial, but may be only bookkeeping' },
  ]);
});
