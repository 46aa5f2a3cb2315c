import { describe, expect, it } from 'vitest';
import { problemOf, resolveForTest } from './test-support/index.ts';

const resolve = (flags: Readonly<Record<string, string>>) =>
  resolveForTest({ flags: { attach: 'pipeline', driver: 'docker', ...flags } });

describe('--attach', () => {
  it.each(['pipeline', 'com.example.stage=test', 'com.example.test='])(
    'accepts a compose project or a label: %s',
    (attach) => {
      expect(resolve({ attach, replicas: '5', lease: '3s' })).toMatchObject({ attach, replicas: 5, leaseMs: 3000 });
    },
  );

  it.each(['', '=value', 'two words'])('rejects any other value: "%s"', (attach) => {
    expect(problemOf(() => resolve({ attach }))).toMatchObject({ code: 'invalid-value' });
  });

  it('must name a namespace for the driver kubernetes', () => {
    expect(resolve({ driver: 'kubernetes', 'kube-context': 'test' })).toMatchObject({ kubeContext: 'test' });
    expect(problemOf(() => resolve({ driver: 'kubernetes', attach: 'a/../b' }))).toMatchObject({
      code: 'invalid-value',
    });
    expect(problemOf(() => resolveForTest({ flags: { driver: 'kubernetes' } }))).toMatchObject({
      advice: '--attach my-namespace',
    });
  });

  it('works only with containers', () => {
    expect(problemOf(() => resolve({ driver: 'local' }))).toMatchObject({
      code: 'conflicting-settings',
      advice: '--driver docker',
    });
  });

  it.each([
    { bug: 'fence-one-replica-skips' },
    { 'docker-base': 'node:22' },
    { 'node-memory-mb': '512' },
    { 'base-port': '4000' },
  ])('rejects settings that are only for nodes that the harness starts: %j', (flags) => {
    expect(problemOf(() => resolve(flags))).toMatchObject({
      code: 'conflicting-settings',
      happened: expect.stringContaining(`--${Object.keys(flags)[0] ?? ''}`),
    });
  });
});
