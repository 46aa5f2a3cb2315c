/** Operations of each workload, as a client brings them, and what they must return. */
import { expect } from 'vitest';
import { registry } from '../../harness/registry.ts';
import type { OwnClient } from '../../harness/workloads/client/index.ts';

/** Workload, operation, value, result as the workload reads it. Each workload has a key of its own. */
const steps: readonly (readonly [string, string, unknown, unknown])[] = [
  ['registers', 'read', null, null],
  ['registers', 'write', 1, 1],
  ['registers', 'cas', [1, 2], [1, 2]],
  ['registers', 'cas', [1, 3], 'the target responded that it did not replace the value'],
  ['registers', 'read', null, 2],
  ['unique-registers', 'cas', [null, 1], [null, 1]],
  ['unique-registers', 'cas', [null, 2], 'the target responded that it did not replace the value'],
  ['bank', 'transfer', { from: 0, to: 1, amount: 5 }, { from: 0, to: 1, amount: 5 }],
  ['bank', 'transfer', { from: 1, to: 0, amount: 500 }, 'too little money'],
  ['bank', 'read', null, { 0: 95, 1: 105, 2: 100, 3: 100, 4: 100, 5: 100, 6: 100, 7: 100 }],
  ['set', 'add', 1, 1],
  ['set', 'add', 2, 2],
  ['set', 'read', null, [1, 2]],
  ['counter', 'read', null, 0],
  ['counter', 'add', 5, 5],
  ['counter', 'add', -2, -2],
  ['counter', 'read', null, 3],
  ['queue', 'enqueue', 1, 1],
  ['queue', 'enqueue', 2, 2],
  ['queue', 'dequeue', null, 1],
  ['queue', 'dequeue', null, 2],
  ['queue', 'dequeue', null, null],
  ['log', 'append', 7, 0],
  ['log', 'append', 8, 1],
  ['log', 'poll', { from: 1 }, [[1, 8]]],
  ['log', 'poll', { from: 2 }, []],
  ['lock', 'acquire', null, 1],
  ['lock', 'acquire', null, 'another client holds the lock'],
  ['lock', 'use', 1, 1],
  ['lock', 'release', 1, 1],
  ['lock', 'acquire', null, 2],
  ['lock', 'use', 2, 2],
  ['lock', 'use', 1, 'a newer token was there'],
  ['unique-ids', 'generate', null, 1],
  ['unique-ids', 'generate', null, 2],
];

export async function performWorkloads<Session>(
  client: OwnClient<Session>,
  session: Session,
  library: (name: string) => Promise<unknown>,
) {
  const done = new Set<string>();
  for (const [name, f, value, expected] of steps) {
    const workload = registry.workloads.find((known) => known.name === name);
    const calls = client.workloads?.[name];
    const context = { workload: name, options: {}, signal: new AbortController().signal, library };
    if (!done.has(name)) await calls?.setup?.(session, { workload: name, initial: workload?.initial });
    done.add(name);
    const operation = { f, value, key: `${name}-1`, process: 1 };
    const perform = async (): Promise<unknown> => {
      const answer = await calls?.operations[f]?.(operation, client.forOperation?.(session) ?? session, context);
      // Through JSON, as from the thread of the client.
      return workload?.functions[f]?.result(
        answer === undefined ? undefined : JSON.parse(JSON.stringify(answer)),
        operation,
      );
    };
    const result = await perform().catch((error: Error) => error.message);
    expect(result, `${name} ${f} ${JSON.stringify(value)}`).toEqual(expected);
  }
}
