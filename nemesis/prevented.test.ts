/** If a fault had no effect, the run proves nothing about the target. This must hold for every nemesis. */
import { describe, expect, test } from 'vitest';
import { checkEfficacy } from '../checkers/efficacy.ts';
import { evidenceOf } from '../checkers/test-support/evidence.ts';
import type { FaultRecord } from '../core/evidence/index.ts';
import { registry } from '../harness/registry.ts';
import { createWorld } from './test-support/index.ts';

const { nemeses } = registry;

const doNothing = (): Promise<void> => Promise.resolve();
/** These nemeses have no faults of their own. */
const withoutFaults: ReadonlySet<string> = new Set(['none']);

describe.each(nemeses.filter(({ name }) => !withoutFaults.has(name)))('$name', (nemesis) => {
  const verdictOf = (record: FaultRecord) =>
    checkEfficacy(evidenceOf({ nemeses: [nemesis.name], faults: [record] })).verdict;

  test('makes the verdict unknown when signals have no effect, nodes ignore faults, and there are no requests', async () => {
    const world = createWorld({
      driver: { kill: doNothing, stop: doNothing, pause: doNothing, resume: doNothing, restart: doNothing },
      nodesIgnoreFaults: true,
    });
    // The record that the runner writes when a nemesis throws.
    const failed = (error: Error): FaultRecord => ({
      id: `${nemesis.name}-1`,
      nemesis: nemesis.name,
      targets: [],
      startedAt: 0,
      proofs: [{ claim: 'the fault was carried through', holds: false, detail: error.message }],
      facts: {},
    });
    const record = await world.inject(nemesis, {}).catch(failed);
    expect(verdictOf(record)).toBe('unknown');
    expect(world.rules.size).toBe(0);
  });
});
