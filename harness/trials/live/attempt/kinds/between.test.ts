import { expect, it } from 'vitest';
import type { Change } from '../../../../../checkers/effects/model/change.ts';
import type { Effect } from '../../../../../checkers/effects/model/effect.ts';
import type { Instance } from '../../../../learn/instance/instance.ts';
import type { PlannedFailure } from '../../../../plan/plan.ts';
import { DataLost, disturb } from './between.ts';

const restart = { kind: { failure: { name: 'restart' } }, seam: { to: 'db' } } as PlannedFailure;
const tables = ['db/orders', 'db/sessions'];
const final = tables.map((table): Effect => ({ table, kind: 'rows', is: 'added', cells: new Map() }));

function restartThatEmpties(emptied: readonly string[]): Promise<string | undefined> {
  let changes: readonly Change[] = [];
  const stop = (): void => {
    changes = emptied.map((table) => ({ table, kind: 'rows', is: 'removed' }) as Change);
  };
  const instance = { isWhole: true, settle: () => undefined, system: { nodes: [{ name: 'db-1', role: 'db' }], stop } };
  return disturb(instance as unknown as Instance, { read: async () => changes }, restart, final);
}

// Lost data excuse the trial, so a verdict could be valid without it.
it('does not take a table that a service prunes during a restart for data that the store has lost', async () => {
  await expect(restartThatEmpties(['db/sessions'])).resolves.toBeUndefined();
  await expect(restartThatEmpties(tables)).rejects.toThrow(DataLost);
});
