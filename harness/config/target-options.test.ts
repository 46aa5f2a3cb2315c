import { describe, expect, it } from 'vitest';
import { replayCommand } from './replay-command.ts';
import { problemOf, resolveForTest, testCatalogue } from './test-support/index.ts';

const catalogue = {
  ...testCatalogue,
  targets: [
    {
      name: 'reference',
      description: 'About reference.',
      options: {
        workMs: { default: 5, under: { storm: 60 }, description: 'How long.' },
        queue: { default: 64, description: 'How many.' },
        strict: { default: false, description: 'Whether.' },
        acks: { default: 'all', values: ['1', 'all'], description: 'Which.' },
        mode: { default: 'plain', description: 'How.' },
      },
    },
  ],
  nemeses: [
    ...testCatalogue.nemeses,
    {
      name: 'storm',
      description: 'Storms.',
      provenBy: 'Wind.',
      options: {},
      needs: { timeMs: 75_000 },
    },
  ],
};
const resolve = (flags: Readonly<Record<string, unknown>>) => resolveForTest({ catalogue, flags });

describe('options of the target', () => {
  it('are read in the type of their defaults, and only kept if they differ from them', () => {
    expect(resolve({ 'target-option': ['workMs=7,queue=64', 'strict=true', 'mode=odd'] }).targetOptions).toEqual({
      workMs: 7,
      strict: true,
      mode: 'odd',
    });
    expect(resolve({}).targetOptions).toEqual({});
  });

  it('have the values that the target names for a nemesis, if the user does not set them', () => {
    expect(resolve({ nemesis: ['storm'] }).targetOptions).toEqual({ workMs: 60 });
    expect(resolve({ nemesis: ['storm'], 'target-option': ['workMs=9'] }).targetOptions).toEqual({ workMs: 9 });
  });

  it('are part of the command that repeats the run', () => {
    const config = resolve({ 'target-option': ['workMs=7', 'mode=odd'] });
    expect(replayCommand(config, catalogue.nemeses)).toContain('--target-option workMs=7,mode=odd');
  });

  it.each([
    ['workMs', 'invalid-value', 'name=value'],
    ['workMs=soon', 'invalid-value', 'a whole number from 1 up'],
    ['workMs=0', 'invalid-value', 'a whole number from 1 up'],
    ['strict=perhaps', 'invalid-value', 'true or false'],
    ['wrokMs=7', 'unknown-target-option', 'one of workMs, queue, strict, acks, mode'],
  ])('are rejected if they are %s', (given, code, expected) => {
    expect(problemOf(() => resolve({ 'target-option': [given] }))).toMatchObject({ code, expected });
  });
});

describe('the length of a run', () => {
  it('is as long as its faults need, unless it is given', () => {
    expect(resolve({ nemesis: ['storm'] }).timeMs).toBe(75_000);
    expect(resolve({ nemesis: ['pause-leader'] }).timeMs).toBe(60_000);
    expect(resolve({ nemesis: ['storm'], time: '20' }).timeMs).toBe(20_000);
  });
});

it('an option with a list of values refuses every other', () => {
  expect(resolve({ 'target-option': 'acks=1' }).targetOptions).toEqual({ acks: '1' });
  expect(problemOf(() => resolve({ 'target-option': 'acks=al' }))).toMatchObject({
    code: 'invalid-value',
    expected: 'one of 1, all',
  });
});
