/** Mistakes that no single failure shows, on real stores: races of two requests, swapped webhooks, a leak, and lag. */
import path from 'node:path';
import { seamproof } from 'seamproof/vitest';
import { describe, expect, it } from 'vitest';
import { explored } from './test-support/explored.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';

const target = path.join(import.meta.dirname, 'kinds/target.ts');
const repaired = seamproof(target, { targetOption: 'FIX=on' });

const mistakes = [
  ['invoice', 'of two customers', 'doubled'],
  ['edit', ' and POST', 'lost update'],
  ['subscribe', 'race-webhooks', 'lost'],
  ['reading', 'leak', 'stuck'],
  ['run', 'lag api>replica', 'lost'],
  ['transfer', 'lag api>ledger-replica', 'lost'],
] as const;

describe.runIf(hasOwnNetworksAnd('redis-server', 'psql', 'mariadbd'))('mistakes that no single failure shows', () => {
  it('are found', async () => {
    const { endings } = await explored({ target, only: mistakes.map(([journey, trial]) => `${journey}: *${trial}`) });
    const found = endings.map(({ journey, kind, isConfirmed }) => `${journey} ${kind} ${isConfirmed}`);
    expect(new Set(found), endings.map(({ summary }) => summary).join('\n')).toEqual(
      new Set(mistakes.map(([journey, , kind]) => `${journey} ${kind} true`)),
    );
  }, 900_000);

  // A test fails also if no trial has this name, or if its trial can't be made.
  describe('are aimed at by a test, and gone once they are repaired', () => {
    for (const [journey, only] of mistakes) repaired.explore(journey, { only });
  });
});
