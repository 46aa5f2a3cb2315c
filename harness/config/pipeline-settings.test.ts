import { describe, expect, it } from 'vitest';
import { problemOf, resolveForTest } from './test-support/index.ts';

const targetFile = { name: '/shop/target.ts', description: 'A shop.' };
const flags = { target: './target.ts' };

describe('a setting that describes the target', () => {
  it.each([
    { replicas: '5' },
    { 'read-quorum': '2' },
    { 'write-quorum': '3' },
    { lease: '3s' },
    { 'inventory-consistency': 'eventual' },
  ])('is rejected if the target does not use it: %j', (given) => {
    expect(problemOf(() => resolveForTest({ flags: { ...flags, ...given }, targetFile }))).toMatchObject({
      code: 'conflicting-settings',
      happened: expect.stringMatching(`^--${Object.keys(given)[0]} has no effect on the target that --target names$`),
    });
  });

  it('is accepted if the target lists it in `settings`; others are still rejected', () => {
    const scalable = { ...targetFile, settings: ['replicas'] as const };
    expect(resolveForTest({ flags: { ...flags, replicas: '5' }, targetFile: scalable })).toMatchObject({ replicas: 5 });
    expect(
      problemOf(() => resolveForTest({ flags: { ...flags, replicas: '5', lease: '3s' }, targetFile: scalable })),
    ).toMatchObject({
      expected: 'only settings that the target uses: replicas',
      advice: expect.stringContaining("settings: ['lease']"),
    });
  });
});
