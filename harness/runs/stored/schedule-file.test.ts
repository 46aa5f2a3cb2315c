import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { Secrets } from '../../../core/secrets/index.ts';
import { resolveForTest } from '../../config/test-support/index.ts';
import { registry } from '../../registry.ts';
import { planFor } from '../prepare/schedule.ts';
import { readSchedule, scheduleSettings, withRealRequests, writeSchedule } from './schedule-file.ts';

const { nemeses } = registry;

let directory = '';
let file = '';
beforeEach(() => {
  directory = mkdtempSync(path.join(tmpdir(), 'seamproof-schedule-'));
  file = path.join(directory, 'schedule.json');
});
afterEach(() => rmSync(directory, { recursive: true }));

const config = { ...resolveForTest(), timeMs: 60_000, nemeses: [{ name: 'random-pair', options: {} }] };
const plan = planFor({ config, nemeses });

describe('a schedule', () => {
  it('has masks in the names of its requests, which a replay takes off', () => {
    const secrets = new Secrets();
    secrets.learn({ API_KEY: 'sk_test_51Hx9' });
    const pick = { failure: 'lost-response', from: 'api', to: 'pay', request: 'POST /sk_test_51Hx9' };
    const faults = plan.faults.map((fault) => ({ ...fault, trial: pick.request, ...('number' in fault && { pick }) }));
    writeSchedule(file, { seed: 7, plan: { ...plan, faults } }, secrets);
    const stored = readSchedule(file, { nemeses, pickableFailures: ['lost-response'] }).plan.faults;
    expect(stored.flatMap(({ pick }) => pick?.request ?? [])).toContain('POST /***API_KEY***');
    expect(JSON.stringify(stored)).not.toContain('sk_test');
    expect(stored.map((fault) => withRealRequests(fault, secrets))).toEqual(faults);
  });

  it('is read back as it was written', () => {
    writeSchedule(file, { seed: 7, plan }, new Secrets());
    expect(plan.faults.length).toBeGreaterThanOrEqual(4);
    expect(readSchedule(file, { nemeses, pickableFailures: ['lost-response'] })).toEqual({ seed: 7, plan });
  });

  it('contains the length of the load and the names of its nemeses', () => {
    const settings = scheduleSettings({ seed: 7, plan });
    expect(settings).toEqual({
      seed: 7,
      timeMs: 60_000,
      nemeses: [...new Set(plan.faults.map(({ nemesis }) => nemesis))],
    });
    expect(scheduleSettings({ seed: 7, plan: { ...plan, faults: [] } }).nemeses).toEqual(['none']);
  });

  const [first, second] = plan.faults;
  const withFaults = (...faults: readonly unknown[]) => JSON.stringify({ schemaVersion: 1, seed: 7, ...plan, faults });
  it.each([
    ['that is not JSON', '{', /is not a valid schedule/],
    ['of another version', JSON.stringify({ schemaVersion: 2, seed: 7, ...plan }), /schemaVersion/],
    ['with a fault before its beginning', withFaults({ ...first, atMs: -1 }), /atMs/],
    ['with a fault after its end', withFaults({ ...first, atMs: 60_000 }), /begins after/],
    ['with two faults of the same id', withFaults(first, { ...second, id: first?.id }), /two faults have the id/],
    ['with an unknown nemesis', withFaults({ ...first, nemesis: 'meteor' }), /meteor, which does not exist/],
    [
      'with an option that its nemesis does not have',
      withFaults({ ...first, options: { __proto__: null, toString: 1 } }),
      /no option toString/,
    ],
    [
      'with an option of another type',
      withFaults({ id: 'p', nemesis: 'pause', atMs: 0, options: { targets: 3 } }),
      /not a string/,
    ],
  ])('%s is refused, with the reason', (_, text, reason) => {
    writeFileSync(file, text);
    expect(() => readSchedule(file, { nemeses, pickableFailures: ['lost-response'] })).toThrow(
      expect.objectContaining({
        problem: expect.objectContaining({ code: 'schedule-unreadable', happened: expect.stringMatching(reason) }),
      }),
    );
  });

  it('that does not exist has an error of its own', () => {
    expect(() => readSchedule(file, { nemeses, pickableFailures: ['lost-response'] })).toThrow(
      expect.objectContaining({ problem: expect.objectContaining({ code: 'schedule-not-found' }) }),
    );
  });
});
