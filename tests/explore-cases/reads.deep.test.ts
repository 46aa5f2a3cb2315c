/** Which requests are sent again after a trial. */
import { describe, expect, it } from 'vitest';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import { explore, patient } from './support/project.ts';

describe.runIf(hasOwnNetworksAnd('redis-server'))('reading back', patient, () => {
  it('leaves out a GET that writes but none that fills a cache, and asks about one without an answer', async () => {
    const { exploration } = await explore('get-that-writes', {
      command: 'sh journey.sh',
      horizon: '2s',
      only: ['lost-response client>api POST'],
      more: ['--read-back', '/silent'],
    });
    const writing = exploration.notCompared?.filter(({ why }) => why.includes('it writes'));
    expect(writing?.map(({ name }) => name)).toEqual(['the response to GET /confirm/:id']);
    expect(exploration.questions?.map(({ name }) => name)).toContain('GET:/silent');
  });
});
