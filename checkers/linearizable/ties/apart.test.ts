import { expect, it } from 'vitest';
import type { Operation } from '../../../core/history/index.ts';
import { cases } from '../../../tests/test-support/cases.ts';
import { pairCalls } from '../../evidence/index.ts';
import { models } from '../../models/index.ts';
import { expectOften } from '../test-support/often.ts';
import { randomFrom, randomHistory } from '../test-support/random-history.ts';
import { vocabularies } from '../test-support/vocabularies.ts';
import { timesApart } from './apart.ts';

/** All pairs of calls of which the first ended before the second began. */
function precedences(history: readonly Operation[], isBefore: (end: Operation, begin: Operation) => boolean): string[] {
  const calls = pairCalls(history);
  return calls.flatMap(({ completion: end }) =>
    end === undefined || end.type === 'info'
      ? []
      : calls
          .filter(({ invocation }) => isBefore(end, invocation))
          .map(({ invocation }) => `${end.index}<${invocation.index}`),
  );
}

const byTime = (end: Operation, begin: Operation) => end.time < begin.time;
const really = (end: Operation, begin: Operation) =>
  byTime(end, begin) || (end.process === begin.process && end.index < begin.index);

it('the times show exactly what is certain: earlier times, and the order of each client', () => {
  let withSeveral = 0;
  const seeds = cases(500);
  for (const seed of seeds) {
    const random = randomFrom(seed);
    const history = randomHistory(models.counter, vocabularies.counter, random, { calls: 8, processes: 3 });
    const { certain, recorded } = timesApart(history);
    const shown = new Set([...certain].flatMap((one) => precedences(one, byTime)));
    expect(shown, `seed ${seed}`).toEqual(new Set(precedences(history, really)));
    if (recorded === undefined) continue;
    withSeveral++;
    expect(precedences(recorded(), byTime), `seed ${seed}`).toEqual(expect.arrayContaining([...shown]));
  }
  expectOften(withSeveral, seeds.length / 50);
});
