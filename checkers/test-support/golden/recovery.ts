/** A load of ten seconds, a fault from the second to the fourth, and what was served afterwards. */
import type { FaultRecord, RunEvidence } from '../../../core/evidence/index.ts';
import { onBusyMachine } from '../cpu.ts';
import { type CallRecord, evidenceOf, type GoldenEvidence, historyOf } from '../evidence.ts';
import type { Golden } from './golden.ts';

const second = 1e9;
const unhealed: FaultRecord = {
  id: 'pause-1',
  nemesis: 'pause',
  targets: ['api-1'],
  startedAt: 2 * second,
  proofs: [],
  facts: {},
};
export const pause: FaultRecord = { ...unhealed, healedAt: 4 * second };

const at = (f: string, seconds: number) => ({ f, from: seconds * second, to: seconds * second + 1e6 });
export const served = (f: string, seconds: number): CallRecord => ({ ...at(f, seconds), outcome: 'ok' });
export const failing = (f: string, seconds: number, times: number, code = 'server-error'): readonly CallRecord[] =>
  Array.from({ length: times }, (_, n) => ({ ...at(f, seconds + n / 10), outcome: 'fail', code }));

export function run(calls: readonly CallRecord[], parts: Partial<GoldenEvidence> = {}, isUsedUp = true): RunEvidence {
  const overtime = { from: 10 * second, to: (isUsedUp ? 40 : 12) * second, isUsedUp };
  return evidenceOf({
    history: historyOf([served('read', 1), served('write', 1), served('write', 5), ...calls]),
    faults: [pause],
    recovery: { withinMs: 30_000, overtime },
    ...parts,
  });
}

export const recoveryGolden: Golden = {
  clauses: {
    'never-served-again': {
      broken: run([...failing('read', 3, 2), ...failing('read', 10, 5)]),
      legal: {
        'served again during the load': run([served('read', 9)], { recovery: { withinMs: 30_000 } }),
        'served again in the overtime': run([...failing('read', 10, 9), served('read', 11)], {}, false),
        'served again at the last moment': run([...failing('read', 10, 9), served('read', 39.9999)]),
        'refused, which is an answer': run(failing('read', 10, 5, 'refused')),
        'no longer asked for': run(failing('read', 3, 9)),
        'a kind that was never served': run([served('read', 9), ...failing('cas', 1, 5), ...failing('cas', 10, 5)]),
      },
    },
  },
  vacuous: {
    'did not wait': evidenceOf({ history: historyOf([served('read', 1), ...failing('read', 5, 9)]), faults: [pause] }),
    'no fault': run([], { faults: [], recovery: { withinMs: 30_000 } }),
    '4 of the 5 tries': run([...failing('read', 5, 9), ...failing('read', 10, 4)]),
    'the machine starved the run for 30 s': onBusyMachine(run(failing('read', 10, 9)), [10, 40]),
    'the run was stopped': run(failing('read', 10, 9), {}, false),
    'pause-1 may not have healed': run(failing('read', 10, 9), { faults: [unhealed] }),
  },
};
