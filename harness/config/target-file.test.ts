import { describe, expect, it } from 'vitest';
import { isTargetFile, targetFileIn } from './target-file.ts';
import { problemOf, resolveForTest } from './test-support/index.ts';

describe('a target', () => {
  it.each([
    ['./target', true],
    ['target.ts', true],
    ['pipelines/shop.mjs', true],
    ['C:\\shop\\target.js', true],
    ['reference', false],
    ['my-shop', false],
  ])('given as %s is a file: %s', (target, isFile) => {
    expect(isTargetFile(target)).toBe(isFile);
  });

  it('can be a file in a flag, the environment or the configuration file; the first of these that names a target decides', () => {
    const file = { path: 'harness.config.ts', config: { target: './from-file.ts' } };
    const environment = { SEAMPROOF_TARGET: './from-environment.ts' };
    expect(targetFileIn({ flags: {}, environment: {}, file })).toBe('./from-file.ts');
    expect(targetFileIn({ flags: {}, environment, file })).toBe('./from-environment.ts');
    expect(targetFileIn({ flags: { target: './from-flag.ts' }, environment, file })).toBe('./from-flag.ts');
    expect(targetFileIn({ flags: { target: 'reference' }, environment, file })).toBeUndefined();
  });

  const targetFile = {
    name: '/shop/target.ts',
    description: 'A shop.',
    options: { mode: { default: 'fast', description: 'How.' } },
  };

  it('from a file is stored with its absolute path, and has options like any other', () => {
    const flags = { target: './target.ts', 'target-option': 'mode=safe' };
    expect(resolveForTest({ flags, targetFile })).toMatchObject({
      target: '/shop/target.ts',
      targetOptions: { mode: 'safe' },
    });
  });

  it('from a file has no seeded bugs, because they are in the reference pipeline', () => {
    const flags = { target: './target.ts', bug: 'fence-one-replica-skips' };
    expect(problemOf(() => resolveForTest({ flags, targetFile }))).toMatchObject({ code: 'conflicting-settings' });
  });
});
