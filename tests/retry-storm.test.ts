/**
 * A retry storm, sized for this machine: what the budget bounds, that goodput comes back, and what becomes of the same
 * storm without it.
 */

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  amplificationOf,
  expectedOn,
  type LinkLoad,
  type RoleLink,
  type Seconds,
  usualSecondsOf,
} from '../core/evidence/link-load.ts';
import type { Evidence } from '../core/history/index.ts';
import { deep } from './test-support/cases.ts';
import { type FinishedRun, nodesLeft, runExpecting, temporaryDirectory } from './test-support/whole-run.ts';

const directory = temporaryDirectory();
afterAll(() => directory.remove());

/** Both factors for each expected request. The declared one leaves out what the circuit breaker kept from the link. */
function factorsOf(run: FinishedRun) {
  const { runDirectory, checkers } = run.report();
  const read = (name: string) => JSON.parse(readFileSync(path.join(runDirectory, name), 'utf8'));
  const load: LinkLoad = read('links.json');
  const link = load.links.find(({ from, to }) => from === 'order' && to === 'payment') as RoleLink;
  const { stallStartedAt, stallEndedAt, graceMs } = read('faults.json')[0].facts;
  const span = { from: Math.round(stallStartedAt / 1e9), to: Math.round(stallEndedAt / 1e9 + graceMs / 1000) };
  const usual = usualSecondsOf(read('run.json').evidence.windows) as Seconds;
  const expected = expectedOn(link, load, usual, span);
  const figures = checkers['bounded-retries']?.evidence.find(({ data }) => data?.['stormOperations'])?.data;
  return {
    measured: amplificationOf(link, load, usual, span),
    declared: (Number(figures?.['amplification']) * Number(figures?.['stormOperations'])) / expected,
    // A link is counted in whole seconds, so each end of the span may be off by part of one.
    margin: (2 * Math.max(...link.requests)) / expected,
  };
}

describe('retry-storm against the reference pipeline', () => {
  let run: FinishedRun;
  let judged: Evidence['data'];
  beforeAll(async () => {
    // The control takes as long again.
    run = await runExpecting(
      'valid',
      directory.path,
      `test --nemesis retry-storm ${deep ? '--control' : ''} --seed 31 --json`,
    );
    judged = run.report().checkers['bounded-retries']?.evidence[0]?.data;
  }, 600_000);

  it('is valid: retries stayed bounded, and goodput recovered', () => {
    const { verdict, summary } = run.report();
    expect({ code: run.code, verdict, summary }).toEqual({
      code: 0,
      verdict: 'valid',
      summary: expect.stringMatching(/^Every property/),
    });
    expect(judged).toMatchObject({ bounded: 'valid', recovered: 'valid' });
  });

  it('measures on the link what the declared proof counts', () => {
    const { measured, declared, margin } = factorsOf(run);
    expect(Math.abs(measured - declared)).toBeLessThan(margin);
    expect(measured).toBeLessThan(2);
  });

  if (deep)
    it('does so with unbounded retries too', async () => {
      const flags = 'test --nemesis retry-storm --bug unbounded-retries --seed 31 --json';
      const { measured, declared, margin } = factorsOf(await runExpecting('invalid', directory.path, flags));
      expect(Math.abs(measured - declared)).toBeLessThan(margin);
      expect(measured).toBeGreaterThan(2);
    }, 600_000);

  it('cut calls at one instant, so that a missing jitter would have shown', () => {
    expect(judged?.['waves']).toBeGreaterThan(0);
  });

  if (deep)
    it('keeps beside it what the same storm did with unbounded retries: a bound broken, and twice the calls or no recovery', () => {
      const control = judged?.['control'] as {
        readonly amplification: number;
        readonly bounded: boolean;
        readonly recovered: boolean;
      };
      expect(control.bounded).toBe(false);
      expect(control.amplification > 2 || !control.recovered).toBe(true);
      expect(judged?.['amplification']).toBeLessThan(control.amplification);
    });

  it('draws its load in a graph, with that of the control', () => {
    expect(readFileSync(path.join(run.report().runDirectory, 'report.html'), 'utf8')).toContain(
      deep ? 'chart-storm-1-contrast' : 'chart-storm-1-load',
    );
  });

  it('leaves no process behind', () => {
    expect(nodesLeft(directory.path)).toEqual([]);
  });
});
