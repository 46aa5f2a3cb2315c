import type { Operation } from '../../../core/history/index.ts';
import { evidenceOf } from '../evidence.ts';
import type { Golden } from './golden.ts';

/** One operation of a process: when it began and ended, and the token that it got or showed. */
type Step = readonly [
  process: number,
  f: 'acquire' | 'use' | 'release',
  from: number,
  to: number,
  token?: number | undefined,
];

function run(...steps: readonly Step[]) {
  const halves = steps.flatMap(([process, f, from, to, token = null]): Omit<Operation, 'index'>[] => [
    { process, f, type: 'invoke', time: from, value: f === 'acquire' ? null : token },
    { process, f, type: 'ok', time: to, value: token },
  ]);
  return evidenceOf({ history: halves.sort((x, y) => x.time - y.time).map((half, index) => ({ index, ...half })) });
}

const turn = (process: number, at: number, token?: number): readonly Step[] => [
  [process, 'acquire', at, at + 1, token],
  [process, 'use', at + 2, at + 3, token],
  [process, 'release', at + 4, at + 5, token],
];

export const lockGolden: Golden = {
  clauses: {
    'held-twice': {
      broken: run(
        [1, 'acquire', 0, 1],
        [2, 'acquire', 2, 3],
        [1, 'use', 4, 5],
        [1, 'release', 6, 7],
        [2, 'release', 8, 9],
      ),
      legal: {
        'one after the other': run(...turn(1, 0), ...turn(2, 10)),
        'a release that took effect before its response': run(
          [1, 'acquire', 0, 1],
          [1, 'use', 2, 3],
          [1, 'release', 4, 9],
          ...turn(2, 5),
        ),
        'a holder that never did anything again': run([1, 'acquire', 0, 1], ...turn(2, 10)),
        'an old holder whose token was refused': run([1, 'acquire', 0, 1, 1], ...turn(2, 10, 2), [
          1,
          'release',
          20,
          21,
          1,
        ]),
      },
    },
    'token-not-newer': {
      broken: run(...turn(1, 0, 5), ...turn(2, 10, 5)),
      legal: { 'tokens with gaps': run(...turn(1, 0, 5), ...turn(2, 10, 9)) },
    },
    'old-token-accepted': {
      broken: run([1, 'acquire', 0, 1, 1], ...turn(2, 10, 2), [1, 'use', 20, 21, 1]),
      legal: {
        'two uses at the same time': run(
          [1, 'acquire', 0, 1, 1],
          [2, 'acquire', 2, 3, 2],
          [2, 'use', 4, 9, 2],
          [1, 'use', 5, 8, 1],
        ),
      },
    },
  },
  vacuous: {
    'acquired 1 time, too few to tell': run(...turn(1, 0)),
    'Nobody used what the lock protects': run([1, 'acquire', 0, 1], [1, 'release', 2, 3], [2, 'acquire', 4, 5]),
  },
};
