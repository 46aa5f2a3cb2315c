import { describe, expect, it } from 'vitest';
import { bugs } from '../bugs/index.ts';
import { components } from '../components.ts';
import { defined } from '../runtime/defined.ts';
import { type Cluster, startCluster } from '../test-support/cluster.ts';
import { type Ballot, ballotDirectlyAfter, compareBallots } from './ballot.ts';
import type { Fence, Registers } from './index.ts';

const orders = (token: number): Fence => ({ scope: 'orders', token });
const consumer: Fence = { scope: 'consumer', token: 1 };

/**
 * Appends a letter to the text in the register, and waits until all requests have ended. Returns the new text, or how
 * the change failed.
 */
async function append({ world }: Cluster, registers: Registers, letter: string, fence?: Fence): Promise<string> {
  const outcome = await world.until(
    registers.change(
      'k',
      (value) => {
        const text = `${(value as string | null) ?? ''}${letter}`;
        return { kind: 'set', value: text, result: text };
      },
      { deadlineMs: 500, ...defined({ fence }) },
    ),
  );
  await world.advance(200);
  return outcome.kind === 'done' ? outcome.result : outcome.kind;
}

/** Reads through replica-2 and replica-3. */
async function read(cluster: Cluster): Promise<unknown> {
  cluster.world.network.planCall = ({ to }) => (to === 'replica-1' ? { fate: 'refused' } : {});
  const outcome = await cluster.world.until(cluster.registersOn('reader').read('k', { deadlineMs: 1_000 }));
  return outcome.kind === 'done' ? outcome.result : outcome;
}

const prepareRounds = ({ world }: Cluster): number =>
  world.network.calls.filter(({ to, path }) => to === 'replica-1' && path.includes('/prepare/')).length;

/** Keeps the requests of these nodes from replica-3, so that it doesn't learn their tokens. */
function hideFromLastReplica({ world }: Cluster, ...nodes: readonly string[]): void {
  world.network.planCall = ({ from, to }) => (nodes.includes(from) && to === 'replica-3' ? { fate: 'refused' } : {});
}

describe('the ballot directly after another', () => {
  it('is newer, however many follow each other, and older than the ballots of all other attempts that are newer than the first', () => {
    const others: readonly Ballot[] = [
      [1, 5, 'node~id.10'],
      [1, 5, 'node~id.2'],
      [1, 6, 'a'],
    ];
    let ballot: Ballot = [1, 5, 'node~id.1'];
    for (let count = 0; count < 120; count += 1) {
      const next = ballotDirectlyAfter(ballot);
      expect(compareBallots(next, ballot)).toBeGreaterThan(0);
      for (const other of others) expect(compareBallots(next, other)).toBeLessThan(0);
      ballot = next;
    }
  });
});

describe("a change after the node's own write", () => {
  it.each([
    { read: 2, write: 2 },
    { read: 1, write: 3 },
    { read: 3, write: 1 },
  ])('needs no prepare until another node has written, with R = $read and W = $write', async (quorum) => {
    const cluster = await startCluster({ seed: 1, quorum });
    const [writer, rival] = [cluster.registersOn('writer'), cluster.registersOn('rival')];
    for (const letter of 'abc') await append(cluster, writer, letter);
    expect(prepareRounds(cluster)).toBe(1);
    await append(cluster, rival, 'd');
    expect(await append(cluster, writer, 'e')).toBe('abcde');
  });

  it('needs one prepare for each scope that writes through this node', async () => {
    const cluster = await startCluster({ seed: 1 });
    const writer = cluster.registersOn('writer');
    for (const fence of [orders(4), consumer, orders(4), consumer, orders(4)])
      await append(cluster, writer, 'a', fence);
    expect(prepareRounds(cluster)).toBe(2);
  });

  it('succeeds, however many changes other nodes have made since then', async () => {
    const cluster = await startCluster({ seed: 1 });
    const [writer, rival] = [cluster.registersOn('writer'), cluster.registersOn('rival')];
    await append(cluster, writer, 'a');
    for (let count = 0; count < 60; count += 1) await append(cluster, rival, 'b');
    expect(await append(cluster, writer, 'c')).toBe(`a${'b'.repeat(60)}c`);
    expect((await cluster.acceptor('replica-1').read('k')).envelope?.operationIds).toHaveLength(2);
  });

  it('prepares if a change has failed since then, because that one may have been stored', async () => {
    const cluster = await startCluster({ seed: 1 });
    const writer = cluster.registersOn('writer');
    await append(cluster, writer, 'a');
    cluster.world.network.planCall = ({ path }) => ({
      fate: path.includes('/accept/') ? 'response-dropped' : 'refused',
    });
    expect(await append(cluster, writer, 'b')).toBe('indeterminate');
    expect(await read(cluster)).toBe('ab');
    expect(await append(cluster, writer, 'c')).toBe('abc');
  });

  it("prepares under a deposed leader's token if the successor has written through another node", async () => {
    const cluster = await startCluster({ seed: 1 });
    const [writer, other] = [cluster.registersOn('writer'), cluster.registersOn('other')];
    await append(cluster, writer, 'a', orders(4));
    hideFromLastReplica(cluster, 'other');
    await append(cluster, other, 'b', orders(5));
    await append(cluster, writer, 'c', consumer);
    expect(await append(cluster, writer, 'X', orders(4))).toBe('fenced');
    expect(await read(cluster)).toBe('abc');
  });

  it("is never acknowledged under a deposed leader's token, and can't appear after the successor has written", async () => {
    const cluster = await startCluster({ seed: 1 });
    const [deposed, successor] = [cluster.registersOn('deposed'), cluster.registersOn('successor')];
    await append(cluster, deposed, 'a', orders(4));
    hideFromLastReplica(cluster, 'successor');
    await append(cluster, successor, 'b', orders(5));
    expect(await append(cluster, deposed, 'X', orders(4))).toBe('fenced');
    expect((await cluster.acceptor('replica-3').read('k')).envelope?.value).toBe('aX');
    expect(await read(cluster)).toBe('ab');
  });
});

interface Case {
  readonly when: string;
  readonly bug: string;
  readonly run: (cluster: Cluster) => Promise<unknown>;
  readonly right: unknown;
  readonly wrong: unknown;
}

const cases: readonly Case[] = [
  {
    when: 'for the first write after a restart',
    bug: 'skips-first-prepare',
    async run(cluster) {
      await append(cluster, cluster.registersOn('writer'), 'a');
      return append(cluster, cluster.registersOn('writer'), 'b');
    },
    right: 'ab',
    wrong: 'b',
  },
  {
    when: 'after a refused accept',
    bug: 'skips-prepare-on-retry',
    async run(cluster) {
      const writer = cluster.registersOn('writer');
      await append(cluster, writer, 'a');
      await append(cluster, cluster.registersOn('rival'), 'b');
      return append(cluster, writer, 'c');
    },
    right: 'abc',
    wrong: 'ac',
  },
  {
    when: 'after an accept without a response',
    bug: 'skips-prepare-on-retry',
    async run(cluster) {
      const writer = cluster.registersOn('writer');
      await append(cluster, writer, 'a');
      await append(cluster, cluster.registersOn('x-rival'), 'b');
      let sent = 0;
      cluster.world.network.planCall = () => (++sent <= 3 ? { fate: 'request-dropped' } : {});
      return append(cluster, writer, 'c');
    },
    right: 'abc',
    wrong: 'ac',
  },
  {
    when: 'to keep the value',
    bug: 'skips-prepare-to-keep',
    async run(cluster) {
      const writer = cluster.registersOn('writer');
      await append(cluster, writer, 'a');
      await append(cluster, cluster.registersOn('rival'), 'b');
      return cluster.world.until(writer.change('k', (value) => ({ kind: 'keep', result: value }), { deadlineMs: 500 }));
    },
    right: { kind: 'done', result: 'ab' },
    wrong: { kind: 'done', result: 'a' },
  },
  {
    when: 'under a higher token',
    bug: 'skips-prepare-for-other-token',
    async run(cluster) {
      const writer = cluster.registersOn('writer');
      await append(cluster, writer, 'a', orders(4));
      await append(cluster, writer, 'b', orders(5));
      return { tokenOfBallot: (await cluster.acceptor('replica-1').read('k')).ballot?.[0] };
    },
    right: { tokenOfBallot: 5 },
    wrong: { tokenOfBallot: 4 },
  },
  {
    when: 'under a lower token',
    bug: 'skips-prepare-for-other-token',
    async run(cluster) {
      const writer = cluster.registersOn('writer');
      hideFromLastReplica(cluster, 'writer');
      await append(cluster, writer, 'a', orders(5));
      hideFromLastReplica(cluster);
      await append(cluster, writer, 'X', orders(4));
      return read(cluster);
    },
    right: 'a',
    wrong: 'aX',
  },
];

describe.each(cases)('a prepare $when', ({ bug, run, right, wrong }) => {
  it('is not skipped', async () => {
    expect(await run(await startCluster({ seed: 1 }))).toEqual(right);
  });

  it(`is missed with the bug ${bug}`, async () => {
    const rules = bugs.find(({ name }) => name === bug)?.apply(components, 'writer').proposerRules;
    expect(await run(await startCluster({ seed: 1, ...defined({ rules }) }))).toEqual(wrong);
  });
});
