import { describe, expect, it } from 'vitest';
import type { FaultRecord } from '../../../core/evidence/index.ts';
import { createRecorder } from '../../../core/history/index.ts';
import { type Nemesis, type NemesisContext, NoLeader, type PlannedFault } from '../../../nemesis/index.ts';
import { type FaultRunnerOptions, runFaults } from './fault-runner.ts';

const planned = (nemesis: string, number = 1): PlannedFault => ({
  id: `${nemesis}-${number}`,
  nemesis,
  atMs: 0,
  options: {},
});

function nemesisOf(name: string, inject: Nemesis['inject']): Nemesis {
  return { name, description: '', provenBy: '', options: {}, colour: '', typicalDurationMs: () => 0, inject };
}

function recordOf(fault: PlannedFault): FaultRecord {
  return {
    id: fault.id,
    nemesis: fault.nemesis,
    targets: ['order-1'],
    startedAt: 0,
    healedAt: 1,
    proofs: [],
    facts: {},
  };
}

/** Runs the faults with a fake clock and fake proxies. */
function run(
  faults: readonly PlannedFault[],
  nemeses: readonly Nemesis[],
  overrides: Partial<FaultRunnerOptions> = {},
) {
  let time = 0;
  const rules = new Set<unknown>();
  const unhealthy: string[] = [];
  const context = {
    now: () => time++,
    note: () => undefined,
    plane: {
      addRule: (rule: unknown) => {
        rules.add(rule);
        return () => rules.delete(rule);
      },
      onTraffic: () => () => undefined,
    },
  } as unknown as NemesisContext;
  const recorder = createRecorder({ now: () => time++ });
  const active = new Set<string>();
  const records = runFaults({
    faults,
    nemeses,
    contextFor: () => context,
    recorder,
    waitUntil: () => Promise.resolve(),
    awaitMoment: () => Promise.resolve(),
    hasTimeFor: () => true,
    limitsOf: () => ({ limitMs: 60_000, graceMs: 60_000 }),
    healthy: () => Promise.resolve(),
    onUnhealthy: (fault, reason) => unhealthy.push(`${fault}: ${reason}`),
    active,
    signal: new AbortController().signal,
    ...overrides,
  });
  return { records, recorder, active, rules, unhealthy };
}

const aborted = (signal: AbortSignal): Promise<void> =>
  new Promise((resolve) => {
    if (signal.aborted) resolve();
    signal.addEventListener('abort', () => resolve(), { once: true });
  });

describe('runFaults', () => {
  it('writes each fault into the history when it begins and when it is healed', async () => {
    const { records, recorder, active } = run(
      [planned('pause')],
      [nemesisOf('pause', async (fault) => recordOf(fault))],
    );
    expect(await records).toEqual([recordOf(planned('pause'))]);
    expect(
      recorder.operations.map(({ process, type, value }) => [process, type, (value as { phase: string }).phase]),
    ).toEqual([
      ['nemesis', 'info', 'inject'],
      ['nemesis', 'info', 'heal'],
    ]);
    expect(active.size).toBe(0);
  });

  it('does not record a fault as healed when its nemesis threw an error', async () => {
    const { records } = run(
      [planned('pause')],
      [nemesisOf('pause', () => Promise.reject(new Error('no such process')))],
    );
    const [record] = await records;
    expect(record).not.toHaveProperty('healedAt');
    expect(record?.proofs).toEqual([{ claim: 'the fault was carried out', holds: false, detail: 'no such process' }]);
  });

  it('records a fault that has found no leader as unproven, but with nothing left to heal', async () => {
    const { records } = run([planned('kill')], [nemesisOf('kill', () => Promise.reject(new NoLeader('no leader')))]);
    expect(await records).toMatchObject([{ healedAt: expect.any(Number), proofs: [{ holds: false }] }]);
  });

  it('removes the rules that a fault left at the proxies, and does not record it as healed', async () => {
    const forgetful = nemesisOf('latency', async (fault, { plane }) => {
      plane.addRule({ id: fault.id, decide: () => undefined });
      return recordOf(fault);
    });
    const { records, rules } = run([planned('latency')], [forgetful]);
    const [record] = await records;
    expect(rules.size).toBe(0);
    expect(record).not.toHaveProperty('healedAt');
    expect(record?.proofs).toContainEqual(expect.objectContaining({ holds: false }));
  });

  it('reports that the target is not healthy after a healed fault, and continues', async () => {
    const { records, unhealthy } = run(
      [planned('pause', 1), planned('pause', 2)],
      [nemesisOf('pause', async (fault) => recordOf(fault))],
      {
        healthy: () => Promise.reject(new Error('order-1 was not ready')),
      },
    );
    expect(await records).toHaveLength(2);
    expect(unhealthy).toEqual(['pause-1: order-1 was not ready', 'pause-2: order-1 was not ready']);
  });

  it('reports no unhealthy target when the run was stopped in the meantime', async () => {
    const stop = new AbortController();
    const { records, unhealthy } = run(
      [planned('pause', 1), planned('pause', 2)],
      [nemesisOf('pause', async (fault) => recordOf(fault))],
      {
        signal: stop.signal,
        healthy: () => {
          stop.abort(new Error('the load has ended'));
          return Promise.reject(new Error('the load has ended'));
        },
      },
    );
    expect(await records).toHaveLength(1);
    expect(unhealthy).toEqual([]);
  });

  it('waits until every other nemesis has healed its fault before it rejects', async () => {
    let healed = false;
    const slow = nemesisOf('partition', async (fault, _context, signal) => {
      await aborted(signal);
      await Promise.resolve();
      healed = true;
      return recordOf(fault);
    });
    const { records } = run([planned('partition'), planned('unknown')], [slow]);
    await expect(records).rejects.toThrow('there is no nemesis unknown');
    expect(healed).toBe(true);
  });

  it('skips a fault that the end of the load would cut off, and all later faults of its nemesis', async () => {
    const injected: string[] = [];
    const pause = nemesisOf('pause', async (fault) => {
      injected.push(fault.id);
      return recordOf(fault);
    });
    const { records } = run([planned('pause', 1), planned('pause', 2), planned('pause', 3)], [pause], {
      hasTimeFor: ({ id }) => id !== 'pause-2',
    });
    expect(await records).toHaveLength(1);
    expect(injected).toEqual(['pause-1']);
  });

  it('injects the first fault of each nemesis, however late a slow machine has made it', async () => {
    const nemeses = ['pause', 'kill'].map((name) => nemesisOf(name, async (fault) => recordOf(fault)));
    const { records } = run([planned('pause', 1), planned('kill', 1), planned('pause', 2)], nemeses, {
      hasTimeFor: () => false,
    });
    expect((await records).map(({ id }) => id).sort()).toEqual(['kill-1', 'pause-1']);
  });

  it('stops a fault that does not end, and adds a failed proof', async () => {
    const pause = nemesisOf('pause', async (fault, _context, signal) => {
      await aborted(signal);
      return { ...recordOf(fault), proofs: [{ claim: 'it was paused', holds: true }] };
    });
    const { records } = run([planned('pause')], [pause], { limitsOf: () => ({ limitMs: 1, graceMs: 60_000 }) });
    const [record] = await records;
    expect(record?.healedAt).toBe(1);
    expect(record?.proofs.at(-1)).toMatchObject({ claim: 'the fault ended in time', holds: false });
  });

  it('stops waiting for a fault that does not heal: not recorded as healed, its rules removed, and the next one begins', async () => {
    const hang = nemesisOf('hang', async (_fault, { plane }) => {
      plane.addRule({ id: 'left', decide: () => undefined });
      return new Promise<FaultRecord>(() => undefined);
    });
    const { records, rules, active } = run([planned('hang', 1), planned('hang', 2)], [hang], {
      limitsOf: () => ({ limitMs: 1, graceMs: 1 }),
    });
    const both = await records;
    expect(both.map(({ healedAt }) => healedAt)).toEqual([undefined, undefined]);
    expect(both[0]?.proofs[0]).toMatchObject({ holds: false, detail: expect.stringContaining('stopped waiting') });
    expect(rules.size).toBe(0);
    expect(active.size).toBe(0);
  });
});

it('waits until a fault is due, and tells also of the end of one that is left out', async () => {
  const due = Promise.withResolvers<number>();
  const waits: number[] = [];
  const nemeses = ['a', 'b'].map((name) => nemesisOf(name, async (fault) => recordOf(fault)));
  const { records } = run([planned('a'), planned('a', 2), planned('b')], nemeses, {
    hasTimeFor: () => false,
    waitUntil: async (atMs) => void waits.push(atMs),
    turns: {
      dueMs: async ({ id }) => (id === 'b-1' ? due.promise : 0),
      end: ({ id }) => (id === 'a-2' ? due.resolve(7) : undefined),
    },
  });
  expect((await records).map(({ id }) => id)).toEqual(['a-1', 'b-1']);
  expect(waits).toEqual([0, 0, 7]);
});
