import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { replayCommand } from './replay-command.ts';
import type { ResolvedConfig } from './resolved.ts';
import { resolveForTest, testCatalogue } from './test-support/index.ts';

const commandOf = (config: ResolvedConfig) => replayCommand(config, testCatalogue.nemeses);

/** Lets a shell split the command into words, and returns its flags. */
function flagsOf(command: string): Readonly<Record<string, string>> {
  const words = execFileSync('sh', ['-c', `for word in ${command}; do printf '%s\\n' "$word"; done`], {
    encoding: 'utf8',
  }).split('\n');
  const flags = words.flatMap((word, index) =>
    word.startsWith('--') ? [[word.slice(2), words[index + 1] ?? ''] as const] : [],
  );
  return Object.fromEntries(flags);
}

describe('the command that repeats a run', () => {
  it('leaves out defaults', () => {
    expect(commandOf(resolveForTest({ flags: { time: '300', seed: '7' } }))).toBe(
      'npx harness test --workload orders --nemesis none --time 300 --seed 7',
    );
  });

  it('names the schedule file if one was given, and leaves out the settings that the file contains', () => {
    const readSchedule = () => ({ seed: 11, timeMs: 41_000, nemeses: ['pause-leader'] });
    const config = resolveForTest({ flags: { schedule: 'runs/one/schedule.json', rate: '20' }, readSchedule });
    expect(config).toMatchObject({ seed: 11, timeMs: 41_000, nemeses: [{ name: 'pause-leader' }] });
    const command = commandOf(config);
    expect(command).toBe('npx harness test --workload orders --schedule runs/one/schedule.json --seed 11 --rate 20');
    expect(resolveForTest({ flags: flagsOf(command), readSchedule })).toEqual(config);
  });

  it('has a setting that it has never heard of', () => {
    const config = { ...resolveForTest({ flags: {} }), warmUpMs: 1500, dropsCaches: true, region: 'eu west' };
    expect(commandOf(config)).toMatch(/ --warm-up 1500ms --drops-caches --region 'eu west'$/);
  });

  it.each([
    {},
    { nemesis: 'pause-leader:hold=9s:strict,none', time: '1500ms', 'nemesis-interval': '90s' },
    { nemesis: "pause-leader:role=it's order-1->payment-2", seed: '9007199254740991' },
    { replicas: '5', 'read-quorum': '2', 'write-quorum': '4', lease: '750ms', 'base-port': '4000' },
    { driver: 'docker', attach: 'com.example.pipeline=one', replicas: '5' },
    { workload: 'registers', 'op-deadline': '750ms' },
    {
      workload: 'registers',
      rate: '12.5',
      concurrency: '40',
      checkers: 'saga,fencing',
      bug: 'fence-one-replica-skips',
    },
  ])('has every setting that influences the run: %j', (flags) => {
    const config = resolveForTest({ flags });
    expect(resolveForTest({ flags: flagsOf(commandOf(config)) })).toEqual(config);
  });
});
