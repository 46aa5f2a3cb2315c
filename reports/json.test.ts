import { describe, expect, it } from 'vitest';
import { createJsonReporter } from './json.ts';
import { collectingOutput, hostile, smallInput, smallResult } from './test-support/small.ts';

describe('the json reporter', () => {
  it('prints one object on one line: the verdict, every checker by name, the seed and the run directory', async () => {
    const out = collectingOutput('');
    await createJsonReporter({}).report(
      smallInput({ fencing: smallResult({ verdict: 'invalid', summary: hostile }) }),
      out,
    );
    expect(out.printed.join('').trimEnd().split('\n')).toHaveLength(1);
    expect(JSON.parse(out.printed.join(''))).toMatchObject({
      schemaVersion: 1,
      verdict: 'invalid',
      seed: 7,
      runDirectory: 'runs/register/1',
      stats: { ops: {}, opsPerSecond: 0 },
      checkers: {
        fencing: {
          verdict: 'invalid',
          question: 'Does it hold?',
          examined: { things: 1 },
          evidence: [],
          summary: hostile,
        },
      },
    });
  });
});
