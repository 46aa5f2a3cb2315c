import { describe, expect, it } from 'vitest';
import { NEMESIS } from '../../../core/history/index.ts';
import { longestStandstillNs } from './standstill.ts';

const history = [
  { process: 0, type: 'invoke', time: 0 },
  { process: 1, type: 'invoke', time: 10 },
  { process: 1, type: 'ok', time: 12 },
  { process: 1, type: 'invoke', time: 20 },
  { process: NEMESIS, type: 'info', time: 25 },
  { process: 0, type: 'info', time: 50 },
  { process: 2, type: 'invoke', time: 51 },
  { process: 2, type: 'fail', time: 55 },
  { process: 1, type: 'ok', time: 900 },
] as const;

describe('a standstill of the load', () => {
  it('lasts from the moment when the last client is busy until the first is free again', () => {
    expect(longestStandstillNs(history, 2)).toBe(30);
  });

  it('does not happen while one client is free, however long the others wait', () => {
    expect(longestStandstillNs(history, 3)).toBe(0);
  });
});
