import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { compareVersions, type ReplicaCell } from '../../core/evidence/fencing.ts';
import { clausesOf, evidenceOf, ledgerOf, trafficOf } from '../test-support/evidence.ts';
import { simulate } from '../test-support/simulated-replicas.ts';
import { simulation } from '../test-support/simulations.ts';
import { checkFencing } from './index.ts';

describe('fencing on simulated replicas', () => {
  it('never reports replicas that fence correctly, whatever the network and restarts do', async () => {
    let staleArrivals = 0;
    let violations: readonly string[] = [];
    await fc.assert(
      fc.property(simulation(new Set()), (run) => {
        const result = checkFencing(simulate(run));
        staleArrivals += result.examined['staleArrivals'] ?? 0;
        violations = clausesOf(result);
        expect(violations).toEqual([]);
      }),
      { numRuns: 1000 },
    );
    expect(staleArrivals).toBeGreaterThan(50);
  });

  it('never reports replicas that fence correctly when only some of the requests were observed', async () => {
    await fc.assert(
      fc.property(simulation(new Set()), fc.integer({ min: 2, max: 4 }), (run, seenShare) => {
        const evidence = simulate(run);
        const traffic = evidence.traffic.filter((_, position) => position % seenShare === 0);
        expect(clausesOf(checkFencing({ ...evidence, traffic, attached: true }))).toEqual([]);
      }),
      { numRuns: 1000 },
    );
  });

  it('reports a replica that does not fence whenever it was seen to accept a stale write', async () => {
    let found = 0;
    await fc.assert(
      fc.property(simulation(new Set([0])), (run) => {
        const evidence = simulate(run);
        const seen = evidence.traffic.some(
          (write) =>
            write.kind === 'replica-write' &&
            write.status === 200 &&
            evidence.traffic.some(
              (other) =>
                other.to === write.to &&
                other.status === 200 &&
                (other.fencingToken ?? 0) > (write.fencingToken ?? 0) &&
                (other.respondedAt ?? Number.POSITIVE_INFINITY) < (write.forwardedAt ?? 0),
            ),
        );
        const clauses = clausesOf(checkFencing(evidence));
        expect(clauses.includes('stale-write-accepted')).toBe(seen);
        if (seen) found += 1;
      }),
      { numRuns: 1000 },
    );
    expect(found).toBeGreaterThan(50);
  });
});

describe('fencing, final reads through every possible read quorum', () => {
  const subsets = <Item>(items: readonly Item[], size: number): readonly (readonly Item[])[] =>
    size === 0
      ? [[]]
      : items.flatMap((item, at) => subsets(items.slice(at + 1), size - 1).map((rest) => [item, ...rest]));

  it('reports a hidden acknowledged write if, and only if, the newest value in some read quorum has a lower token', async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: 3, max: 6 }).chain((replicas) =>
          fc.record({
            readQuorum: fc.integer({ min: 1, max: replicas }),
            tokens: fc.array(fc.option(fc.integer({ min: 1, max: 3 })), { minLength: replicas, maxLength: replicas }),
          }),
        ),
        ({ readQuorum, tokens }) => {
          const replicas = tokens.map((_, at) => `replica-${at + 1}`);
          const cells = tokens.map((token, at): ReplicaCell => {
            const version = token === null ? null : ([token, 1, 'order'] as const);
            return { replica: `replica-${at + 1}`, key: 'order/a', version, value: token };
          });
          const shown = subsets(cells, readQuorum).map((subset) =>
            subset.reduce((newest, cell) => (compareVersions(cell.version, newest.version) > 0 ? cell : newest)),
          );
          const traffic = trafficOf(
            replicas.map((to) => ({
              kind: 'replica-write',
              from: 'order-2',
              to,
              token: 2,
              key: 'order/a',
              digest: 'd',
              at: 10,
              answeredAt: 20,
              status: 200,
            })),
          );
          const result = checkFencing(evidenceOf({ replicas, traffic, ledger: ledgerOf({ cells, readQuorum }) }));
          expect(clausesOf(result).includes('final-read-hides-acknowledged-write')).toBe(
            shown.some((cell) => (cell.version?.[0] ?? 0) < 2),
          );
        },
      ),
      { numRuns: 1000 },
    );
  });
});
