import { describe, expect, it } from 'vitest';
import { testCatalogue } from '../config/test-support/index.ts';
import { listCommand } from './commands/list.ts';
import { testCommand } from './commands/test.ts';
import { complete } from './completion.ts';

const known = {
  commands: [testCommand, listCommand],
  catalogue: testCatalogue,
  models: ['set', 'stack'],
  formats: ['jsonl', 'edn'],
};
const completions = (...words: readonly string[]) => complete(['harness', ...words], known);

describe('completion', () => {
  it('offers commands', () => {
    expect(completions('')).toEqual(['test', 'list']);
    expect(completions('t')).toEqual(['test']);
  });

  it('offers flags of the command that are not on the line yet', () => {
    expect(completions('test', '--')).toEqual(expect.arrayContaining(['--time', '--read-quorum', '--help']));
    expect(completions('test', '--read')).toEqual(['--read-back', '--read-quorum']);
    expect(completions('test', '--json', '--j')).toEqual([]);
  });

  it('offers the values of a flag, also for the last item of a list', () => {
    expect(completions('test', '--nemesis', 'p')).toEqual(['pause-leader']);
    expect(completions('test', '--nemesis', 'none,p')).toEqual(['none,pause-leader']);
    expect(completions('test', '--workload', '')).toEqual(['orders', 'registers']);
    expect(completions('check', '--model', 'st')).toEqual(['stack']);
    expect(completions('check', '--format', 'e')).toEqual(['edn']);
    expect(completions('list', 'ne')).toEqual(['nemeses']);
  });

  it('offers nothing for a value such as a path, so that the shell completes it', () => {
    expect(completions('test', '--runs-directory', 'ru')).toEqual([]);
  });
});
