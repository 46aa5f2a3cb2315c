/** A race or a customer who leaves arms no fault. Reports and checkers of a run count faults, so it gets a record. */
import type { FaultRecord } from '../../../../core/evidence/index.ts';
import type { Injected } from './inject.ts';
import type { Attempt, AttemptContext } from './types.ts';

export async function asFault(
  { instance: { system } }: AttemptContext,
  { trial }: Attempt,
  visit: () => Promise<Injected>,
): Promise<Injected> {
  const [failure] = trial?.failures ?? [];
  if (trial?.nemesis === undefined || failure === undefined || system.inject === undefined) return visit();
  const { from, to, request } = failure.seam;
  const made = Promise.withResolvers<boolean>();
  const { id, ended } = system.inject(
    trial.nemesis,
    `${request} (${from} → ${to})`,
    {
      async inject({ id: own, nemesis }, { now }): Promise<FaultRecord> {
        const startedAt = now();
        const proofs = [{ claim: failure.inWords, holds: await made.promise }];
        return { id: own, nemesis, targets: [`${from}->${to}`], startedAt, healedAt: now(), proofs, facts: {} };
      },
    },
    (record) => (record.proofs.every(({ holds }) => holds) ? record : []),
  );
  let visited: Injected | undefined;
  try {
    visited = await visit();
    return { ...visited, faults: [id] };
  } finally {
    made.resolve(visited !== undefined && (visited.missed ?? visited.apart) === undefined);
    await ended;
  }
}
