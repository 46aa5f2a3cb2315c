import { type CallRecord, evidenceOf, historyOf } from '../evidence.ts';
import type { Golden } from './golden.ts';

type Entries = readonly (readonly [number, unknown])[];
const run = (...calls: readonly CallRecord[]) => evidenceOf({ history: historyOf(calls) });
/** Each operation takes five ticks. `offset`: what the client learns, `null` for nothing. */
const append = (
  value: unknown,
  offset: number | null,
  from: number,
  outcome: CallRecord['outcome'] = 'ok',
): CallRecord => ({
  f: 'append',
  value,
  from,
  to: from + 5,
  outcome,
  result: offset,
});
const poll = (result: Entries, at: number, from = 0): CallRecord => ({
  f: 'poll',
  value: { from },
  from: at,
  to: at + 5,
  outcome: 'ok',
  result,
});
const [a, b] = [append('a', 0, 10), append('b', 1, 20)];
const both: Entries = [
  [0, 'a'],
  [1, 'b'],
];

export const logGolden: Golden = {
  clauses: {
    lost: {
      broken: run(a, b, poll([[1, 'b']], 30)),
      legal: {
        'a poll that got only the first part': run(a, b, poll([[0, 'a']], 30), poll(both, 40)),
        'an append with an unknown outcome that no poll shows': run(
          a,
          b,
          append('c', null, 25, 'info'),
          poll(both, 40),
        ),
        'a poll that began when the append was acknowledged': run(a, b, poll([], 25, 1), poll(both, 40)),
        'a gap that no entry was ever seen in': run(
          a,
          append('b', 5, 20),
          poll(
            [
              [0, 'a'],
              [5, 'b'],
            ],
            30,
          ),
        ),
      },
    },
    skipped: {
      broken: run(a, b, poll([[1, 'b']], 30), poll(both, 40)),
      legal: {
        'a poll that began further on': run(a, b, poll([[1, 'b']], 30, 1), poll(both, 40)),
        'an empty poll where reads may lag': {
          ...run(a, b, poll([], 30), poll(both, 40)),
          target: { readsMayLag: true },
        },
      },
    },
    duplicated: {
      broken: run(
        a,
        poll(
          [
            [0, 'a'],
            [1, 'a'],
          ],
          30,
        ),
      ),
      legal: {
        'a value that may have been appended twice': run(
          a,
          append('a', null, 20, 'info'),
          poll(
            [
              [0, 'a'],
              [1, 'a'],
            ],
            30,
          ),
        ),
        'a log that promises only at least once': {
          ...run(
            a,
            poll(
              [
                [0, 'a'],
                [1, 'a'],
              ],
              30,
            ),
          ),
          target: { delivers: 'at-least-once' },
        },
      },
    },
    unexpected: {
      broken: run(
        a,
        poll(
          [
            [0, 'a'],
            [1, 'x'],
          ],
          30,
        ),
      ),
      legal: {
        'an append with an unknown outcome': run(
          a,
          append('x', null, 20, 'info'),
          poll(
            [
              [0, 'a'],
              [1, 'x'],
            ],
            30,
          ),
        ),
      },
    },
    'offset-reused': {
      broken: run(a, poll([[0, 'a']], 20), append('b', 0, 21), poll([[0, 'b']], 30)),
      // The first value is nowhere any more, but the entry at its offset is there.
      legal: { 'the same entry seen twice': run(a, poll([[0, 'a']], 20), poll([[0, 'a']], 30)) },
    },
    reordered: {
      broken: run(
        append('a', 1, 10),
        append('b', 0, 20),
        poll(
          [
            [0, 'b'],
            [1, 'a'],
          ],
          30,
        ),
      ),
      legal: {
        'two appends at the same time': run(
          append('a', 1, 10),
          append('b', 0, 12),
          poll(
            [
              [0, 'b'],
              [1, 'a'],
            ],
            30,
          ),
        ),
      },
    },
  },
  vacuous: {
    'No append was acknowledged': run(append('a', null, 10, 'info'), poll([], 20)),
    '1 acknowledged entries were never looked for': run(a, b, poll([[0, 'a']], 30)),
  },
};
