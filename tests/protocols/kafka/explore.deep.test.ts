import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { explored } from '../../test-support/explored.ts';
import { hasKafka } from './server.ts';

const target = path.join(import.meta.dirname, 'billing-target.ts');

describe.runIf(hasKafka())('an exploration with Kafka', () => {
  it('loses the response to a fetch that was waiting already, and finds the charge for a resent record', async () => {
    const only = 'lost-response api>broker';
    const { verdict, summary, trials, endings } = await explored({ target, targetOption: 'mode=careless', only });
    expect(verdict, summary).toBe('invalid');
    expect(endings).toMatchObject([{ kind: 'doubled', trial: `order: ${only} Produce orders` }]);
    expect(trials.find(({ name }) => name.includes('Fetch'))).toMatchObject({ status: 'made', tries: 1 });
  });
});
