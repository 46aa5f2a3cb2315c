/** Writes that are easy to overlook. Each is seen, or asked about. */
import { describe, expect, it } from 'vitest';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import { explore, patient } from './support/project.ts';
import { diffsIn, expectVerdict, questionsIn } from './support/verdicts.ts';

const exploreRoute = (route: string, trial: string) =>
  explore('habits', { command: `sh journey.sh ${route}`, horizon: '2s', failFast: true, only: [trial] });

describe.runIf(hasOwnNetworksAnd('redis-server', 'curl'))('the explorer', patient, () => {
  it('asks about a random amount that is in no request', async () => {
    const report = await exploreRoute('prizes', 'lost-response api>cache');
    expectVerdict(report, 'unknown');
    expect(questionsIn(report)).toEqual(['cache/prize.value']);
  });

  it('misses the second event of a topic', async () =>
    expect(diffsIn(await exploreRoute('events', 'lost-request api>cache'))).toBe('-cache/events'));

  it('sees that a key stays which is older than the journey', async () => {
    const { exploration } = await exploreRoute('raises', 'lost-request api>cache DEL');
    expect(exploration.trials.flatMap(({ suspects = [] }) => suspects)).toEqual(['cache/shown']);
  });
});
