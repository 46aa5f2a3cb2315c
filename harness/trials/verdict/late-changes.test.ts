import { expect, it } from 'vitest';
import { servedAfterFaultsMs } from './late-changes.ts';
import type { Log } from './log.ts';

const customer = (fromMs: number, more = {}) => ({
  ...{ journey: 'order', outcome: 'served', from: fromMs * 1e6, to: (fromMs + 100) * 1e6 },
  ...more,
});
const probe = (fromMs: number, more = {}) => ({ is: 'attempted', purpose: 'probe', customer: customer(fromMs, more) });
const crowd = (purpose: string, ...customers: object[]) => ({ is: 'crowded', purpose, customers });
const storm = crowd('storm', customer(1000, { lastWriteAt: 9000e6 }), customer(2000));

it.each([
  ['the probe that has followed it', [probe(9500), storm, { is: 'attempted', purpose: 'crowd', trial: 'a' }], 9600],
  ['no probe before its last write', [probe(8000), storm], 12_100],
  ['no probe that was turned away', [probe(9500, { outcome: 'failed' }), storm], 12_100],
  ['no probe before a reset', [probe(9500), storm, { is: 'timers ended' }], 12_100],
])('counts the horizon after a storm from %s', (_, entries, ms) => {
  const log = [...entries, crowd('control', customer(12_000))] as unknown as Log;
  expect(servedAfterFaultsMs(log, ['order'], () => false)).toBe(ms);
});
