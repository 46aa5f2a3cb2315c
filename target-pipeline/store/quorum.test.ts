import { describe, expect, it } from 'vitest';
import { createVirtualWorld } from '../runtime/virtual.ts';
import { ReplicaUnreachableError } from './protocol.ts';
import { fenceQuorum, gather, quorumProblem, responsesOf } from './quorum.ts';

describe('quorum sizes', () => {
  it('are accepted only if they are whole numbers from 1 to the number of replicas, and the quorums intersect', () => {
    for (let replicas = 1; replicas <= 7; replicas += 1) {
      for (let read = -1; read <= replicas + 1; read += 1) {
        for (let write = -1; write <= replicas + 1; write += 1) {
          const valid = read >= 1 && write >= 1 && read <= replicas && write <= replicas && read + write > replicas;
          expect(quorumProblem({ read, write }, replicas) === undefined).toBe(valid);
        }
      }
    }
    expect(quorumProblem({ read: 1.5, write: 3 }, 3)).toContain('the read quorum is 1.5');
    expect(quorumProblem({ read: 1, write: 2 }, 3)).toContain('R + W must be more than N');
  });

  it('give a fence quorum that leaves too few replicas for a prepare and too few for an accept', () => {
    for (let replicas = 1; replicas <= 7; replicas += 1) {
      for (let read = 1; read <= replicas; read += 1) {
        for (let write = replicas - read + 1; write <= replicas; write += 1) {
          const fenced = fenceQuorum({ read, write }, replicas);
          expect(fenced).toBeLessThanOrEqual(replicas);
          expect(replicas - fenced).toBeLessThan(Math.min(read, write));
          expect(replicas - (fenced - 1)).toBeGreaterThanOrEqual(Math.min(read, write));
        }
      }
    }
  });
});

describe('gathering responses', () => {
  const { timers } = createVirtualWorld({ seed: 1 }).node('a').runtime;
  const peers = [{ name: 'a' }, { name: 'b' }, { name: 'c' }];

  it('ends when the responses are enough', async () => {
    const results = await gather(
      peers,
      ({ name }) => (name === 'c' ? new Promise<string>(() => undefined) : Promise.resolve(name)),
      (results) => results.length >= 2,
    );
    expect(responsesOf(results)).toEqual(['a', 'b']);
  });

  it('ends when every peer has responded or failed, and does not count a failure as a response', async () => {
    const results = await gather(
      peers,
      ({ name }) => (name === 'a' ? Promise.resolve(name) : Promise.reject(new Error('down'))),
      () => false,
    );
    expect(responsesOf(results)).toEqual(['a']);
    expect(
      results.filter((result) => 'failure' in result && result.failure instanceof ReplicaUnreachableError),
    ).toHaveLength(2);
  });

  it('waits only for the grace period when the missing responses are no longer needed', async () => {
    const world = createVirtualWorld({ seed: 1 });
    const { runtime } = world.node('a');
    const slow = async ({ name }: { name: string }): Promise<string> => {
      await runtime.timers.sleep(name === 'c' ? 1_000 : 5);
      return name;
    };
    const results = await world.until(
      gather(peers, slow, () => false, {
        timers: runtime.timers,
        durationMs: 50,
        startsWhen: (results) => results.length >= 2,
      }),
    );
    expect([responsesOf(results), world.nowMs()]).toEqual([['a', 'b'], 55]);
  });

  it('waits for all peers if the grace period never starts', async () => {
    const results = await gather(
      peers,
      ({ name }) => Promise.resolve(name),
      () => false,
      { timers, durationMs: 0, startsWhen: () => false },
    );
    expect(results).toHaveLength(3);
  });
});
