import { expect, it } from 'vitest';
import { clients } from '../../../nemesis/index.ts';
import { watchDowntime, watchSlowStarts } from './downtime.ts';

/** The system took 20 s to start. A customer calls `api`, a node is killed at 30 s, and the time is asked at 100 s. */
function downMs({ killed = 'api', servedAtS = Number.POSITIVE_INFINITY, sinceS = 25, config = {} }): number {
  let second = 20;
  const heard = { exit: (_node: string): void => undefined, record: (_record: object): void => undefined };
  const since = watchDowntime({
    ...{ config, openedAt: 0, clock: { now: () => second * 1e9 } },
    driver: { onExit: (exit: never) => Object.assign(heard, { exit }) },
    links: { onTraffic: (record: never) => Object.assign(heard, { record }) },
  } as never);
  const serve = (atS: number): void =>
    heard.record({ from: clients, to: 'api', outcome: 'completed', receivedAt: atS * 1e9 });
  serve(26);
  second = 30;
  heard.exit(killed);
  serve(servedAtS);
  second = 100;
  return since(sinceS * 1e9);
}

it.each([
  ['until the node serves again', { servedAtS: 45 }, 15_000],
  ['for two starts of the system at most', {}, 40_000],
  ['not if no customer calls the node', { killed: 'worker' }, 0],
  ['not for a later customer', { sinceS: 50 }, 0],
  ['not under a stated deadline', { config: { opDeadlineMs: 5000 } }, 0],
])("stops a customer's clock after a kill: %s", (_, given, ms) => {
  expect(downMs(given)).toBe(ms);
});

it.each([
  ['a server until it serves', 'payment', 60, ['payment>db'], true],
  ['a server that serves again', 'payment', 60, ['api>payment'], false],
  ['a worker that works again', 'worker', 60, ['worker>db'], false],
  ['a start that has only begun', 'payment', 33, [], false],
  ['a node that stays away', 'payment', 120, [], false],
])('tells whether a start is slow for %s', (_, killed, atS, requests, isSlow) => {
  let second = 20;
  const heard = { exit: (_node: string): void => undefined, record: (_record: object): void => undefined };
  const isStartSlow = watchSlowStarts({
    ...{ config: {}, openedAt: 0, clock: { now: () => second * 1e9 } },
    driver: { onExit: (exit: never) => Object.assign(heard, { exit }) },
    links: { onTraffic: (record: never) => Object.assign(heard, { record }) },
  } as never);
  const send = (link: string): void => {
    const [from, to] = link.split('>');
    heard.record({ from, to, purpose: 'work', outcome: 'completed', receivedAt: second * 1e9 });
  };
  send('api>payment');
  second = 30;
  heard.exit(killed);
  second = atS;
  for (const link of requests) send(link);
  expect(isStartSlow()).toBe(isSlow);
});
