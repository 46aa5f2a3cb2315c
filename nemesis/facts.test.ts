import { expect, it } from 'vitest';
import { generalFaults } from '../core/evidence/facts.ts';
import { pauseLeader } from '../core/evidence/fencing.ts';
import { retryStorm } from '../core/evidence/retries.ts';
import { registry } from '../harness/registry.ts';

/** These nemeses have no faults of their own. */
const withoutFaults: ReadonlySet<string> = new Set(['none']);

it('every nemesis has a schema for the facts that it records, under its own name', () => {
  const kinds = [...generalFaults, pauseLeader, retryStorm].map(({ nemesis }) => nemesis);
  expect(new Set(kinds)).toEqual(
    new Set(
      registry.nemeses.flatMap(({ name, isOnlyPlanned }) => (isOnlyPlanned || withoutFaults.has(name) ? [] : name)),
    ),
  );
  expect(kinds).toHaveLength(new Set(kinds).size);
});
