import { expect, it } from 'vitest';
import { hasPolledInVain } from './aimed.ts';

const polls = ['POST /orders', 'GET /orders/:id', 'GET /orders/:id'];
const answers = (to: string, ...digests: string[]) => digests.map((responseDigest) => ({ to, responseDigest }));

it.each([
  ['it has polled while the killed node was starting', 'killed', ['payment'], polls, true],
  ['the node is back', 'killed', [], polls, false],
  ['the node has crashed by itself', 'crashed', ['payment'], polls, false],
  ['it has only checked once', 'killed', ['payment'], polls.slice(0, 2), false],
])('excuses a command only for the wait for a slow start: %s', async (_, how, closed, names, isExcused) => {
  const system = { ends: [{ node: 'payment', how }], closedNodes: async () => closed };
  const steps = names.map((name) => ({ name, outcome: 'ok', attempts: 1 }) as const);
  expect(await hasPolledInVain(system as never, 0, steps, answers('api', 'pending', 'pending'))).toBe(isExcused);
  expect(await hasPolledInVain(system as never, 0, steps, answers('api', 'pending', 'a wrong total'))).toBe(false);
});

it('excuses a command whose polls the starting node itself has refused, whatever it had answered before', async () => {
  const system = { ends: [{ node: 'api', how: 'killed' }], closedNodes: async () => ['api'] };
  const steps = polls.map((name) => ({ name, outcome: 'ok', attempts: 1 }) as const);
  expect(await hasPolledInVain(system as never, 0, steps, answers('api', 'new', 'paid'))).toBe(true);
  expect(await hasPolledInVain(system as never, 0, steps, answers('api', 'new', 'paid'), 2)).toBe(false);
});
