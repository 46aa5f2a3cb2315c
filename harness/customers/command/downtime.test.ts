import { expect, it } from 'vitest';
import { watchSlowStarts } from './downtime.ts';

it.each<[string, string, number, string[], boolean, object?]>([
  ['a server until it serves', 'payment', 60, ['payment>db'], true],
  ['a server that serves again', 'payment', 60, ['api>payment'], false],
  ['a worker that works again', 'worker', 60, ['worker>db'], false],
  ['a start that has only begun', 'payment', 33, [], false],
  ['a node that stays away', 'payment', 120, [], false],
  ['a run with a stated deadline', 'payment', 60, [], false, { opDeadlineMs: 5000 }],
])('tells whether a start is slow for %s', (_, killed, atS, requests, isSlow, config = {}) => {
  let second = 20;
  const heard = { exit: (_node: string): void => undefined, record: (_record: object): void => undefined };
  const isStartSlow = watchSlowStarts({
    ...{ config, openedAt: 0, clock: { now: () => second * 1e9 } },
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
