import { expect, it } from 'vitest';
import { failureKinds } from '../../../plan/index.ts';
import { entryOf } from './seams.ts';

/** What becomes of the kill of a broker. */
function planned({ survives = 'a kill', isAttached = false, killStores = false, role = '' }) {
  const seam = { from: 'worker', to: 'broker', request: 'deliver' };
  const kind = failureKinds.find(({ name }) => name === 'kill-broker');
  const journey = { seams: [seam], unsteady: [] };
  const state = { survives: new Map([['broker', survives]]), foreign: new Map(), stores: ['broker'] };
  const entry = entryOf(
    { name: 'order: kill-broker', planned: [{ kind, seam }] } as never,
    journey as never,
    { id: 'kill-1', nemesis: 'kill', atMs: 0, options: { targets: 'any', role } },
    { run: { config: { killStores } }, instance: { system: { isAttached, state } }, journeys: [journey] } as never,
  );
  return 'state' in entry ? [entry.state, entry.question?.name] : 'a step';
}

it.each([
  [{}, 'a step'],
  [{ isAttached: true, killStores: true }, 'a step'],
  [{ isAttached: true }, ['left out', 'kills:broker']],
  [{ isAttached: true, role: 'broker' }, ['left out', undefined]],
  [{ survives: 'nothing' }, ['left out', undefined]],
])('the kill of a broker with %j is %j', (setting, wanted) => expect(planned(setting)).toEqual(wanted));
