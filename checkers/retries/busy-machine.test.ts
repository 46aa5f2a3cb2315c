import { describe, expect, it } from 'vitest';
import { onBusyMachine } from '../test-support/cpu.ts';
import { clausesOf } from '../test-support/evidence.ts';
import { boundedRetriesGolden } from '../test-support/golden/bounded-retries.ts';
import { outsideStall, second, storm } from '../test-support/storm.ts';
import { controlFigures } from './control.ts';
import { checkBoundedRetries } from './index.ts';

const judge = (...given: Parameters<typeof onBusyMachine>) => checkBoundedRetries(onBusyMachine(...given));
const unknown = (reason: string) => ({ verdict: 'unknown', summary: expect.stringContaining(reason) });
const { clauses } = boundedRetriesGolden;

describe('goodput that stays low after a storm', () => {
  const low = clauses['D6-metastable'].broken;

  it.each([
    ['processes outside the run took 70 %', { others: 0.7, waited: 0.6 }],
    ['the hypervisor withheld 40 %', { steal: 0.4 }],
    ['the harness stood still for 50 %', { stalled: 0.5 }],
  ])('is unknown if %s', (reason, busy) => {
    expect(judge(low, [16, 70], busy)).toMatchObject(unknown(reason));
  });

  it.each([
    ['the target used up the CPUs by itself', [16, 70], { waited: 0.9 }],
    ['other processes used only what the run left', [16, 70], { others: 0.8 }],
    ['the machine was busy for a moment', [40, 41], undefined],
    ['the machine was busy only before the storm ended', [0, 16], undefined],
    ['the machine was quiet again for long enough', [16, 20], undefined],
  ] as const)('is invalid if %s', (_why, seconds, busy) => {
    expect(clausesOf(judge(low, seconds, busy))).toEqual(['D5-recovery', 'D6-metastable']);
  });

  it('is unknown while the backlog of a starvation may last', () => {
    expect(judge(low, [16, 35])).toMatchObject(unknown('starved'));
  });

  it('is not called metastable for the time in which it was starved', () => {
    expect(clausesOf(judge(low, [16, 24]))).toEqual(['D5-recovery']);
  });

  it('shows no harm in a control that was starved', () => {
    const late = storm({ sends: (at) => at < 16 * second || at > 45 * second });
    expect(controlFigures(onBusyMachine(late, [16, 45]))).not.toHaveProperty('recoveryMs');
  });
});

describe('on a busy machine', () => {
  it('a target that recovers all the same is valid', () => {
    expect(judge(storm(), [0, 70]).verdict).toBe('valid');
  });

  it.each(['D1-attempts', 'D2-budget', 'D3-end-to-end', 'D7-jitter'] as const)('%s is still violated', (clause) => {
    expect(clausesOf(judge(clauses[clause].broken, [0, 70]))).toContain(clause);
  });

  it('a load above the capacity is unknown if it may be a backlog, or if the calibration was starved', () => {
    const { broken } = clauses['D4-capacity'];
    expect(judge(broken, [30, 50])).toMatchObject(unknown('above the measured capacity'));
    expect(judge(broken, [0, 2])).toMatchObject(unknown('above the measured capacity'));
    expect(clausesOf(judge(broken, [5, 20]))).toEqual(['D4-capacity']);
  });

  it('a new leader proves no recovery, unless goodput was back before it', () => {
    const run = storm();
    const takenOverAt = (at: number) => ({
      ...run,
      traffic: run.traffic.map((record) =>
        record.receivedAt < at * second ? record : { ...record, fencingToken: 99 },
      ),
    });
    expect(judge(takenOverAt(20), [16, 70])).toMatchObject(unknown('under a new leader'));
    expect(judge(takenOverAt(60), [16, 70]).verdict).toBe('valid');
  });

  it('a baseline that was lowered proves no recovery', () => {
    const halved = storm({ sends: (at) => !outsideStall(at) || Math.floor(at / (second / 50)) % 2 === 0 });
    expect(judge(halved, [0, 0]).verdict).toBe('valid');
    expect(judge(halved, [4, 14])).toMatchObject(unknown('goodput was low before it'));
  });
});
