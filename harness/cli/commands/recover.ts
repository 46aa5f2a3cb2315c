/**
 * `harness recover` cleans up after killed runs. It ends their nodes, and undoes their changes to containers that they
 * only attached to. It touches only what the journal of a run names, and ends a process only if its ID hasn't been
 * reused by another process. Then it masks the secrets in their logs.
 */
import { existsSync } from 'node:fs';
import path from 'node:path';
import type { RecoveredProcess, Recovery } from '../../../drivers/index.ts';
import { defaults, environmentNameOf, exitCodes, UsageError } from '../../config/index.ts';
import type { Command } from '../command.ts';

export const recoverCommand: Command = {
  name: 'recover',
  positionals: '[runs-directory]',
  summary: 'Clean up after runs that were killed: end their nodes, and undo their changes to your containers',
  flags: [],
  examples: [
    { line: 'harness recover', explanation: 'clean up after the runs in ./runs, except those that are still going' },
  ],
  run: async (args, { io, registry, environment, workingDirectory }) => {
    const given = args['runs-directory'] ?? environment[environmentNameOf('runsDirectory')];
    const directory = path.resolve(
      workingDirectory,
      typeof given === 'string' && given !== '' ? given : defaults.runsDirectory,
    );
    if (!existsSync(directory) && args['runs-directory'] !== undefined) {
      throw new UsageError({
        code: 'run-not-found',
        happened: `there is no ${directory}`,
        expected: 'a directory with runs',
      });
    }
    const { recoverAll } = await import('../../../drivers/index.ts');
    const recoveries = existsSync(directory) ? await recoverAll(directory, { kinds: registry.drivers }) : [];
    io.stdout(describeRecoveries(recoveries, workingDirectory));
    await maskOutputAfter(recoveries);
    return recoveries.some(
      ({ outcome, left, elsewhere }) => outcome === 'unreadable' || left.length + elsewhere.left.length > 0,
    )
      ? exitCodes.leftovers.code
      : exitCodes.valid.code;
  },
};

/** Each start of a system has a journal, and several may belong to one run. */
async function maskOutputAfter(recoveries: readonly Recovery[]): Promise<void> {
  const { maskAbandonedOutput, runOf } = await import('../../runs/index.ts');
  for (const [run, parts] of Map.groupBy(recoveries, ({ runDirectory }) => runOf(runDirectory))) {
    const mayGoOn = parts.some(({ outcome }) => outcome === 'harness-alive' || outcome === 'no-journal');
    if (run !== undefined && !mayGoOn) await maskAbandonedOutput(run);
  }
}

export function describeRecoveries(recoveries: readonly Recovery[], workingDirectory: string): string {
  const lines = recoveries.flatMap(({ runDirectory, outcome, reason, ended, left, notOurs, elsewhere }) => {
    const run = path.relative(workingDirectory, runDirectory);
    return [
      ...(outcome === 'harness-alive' ? [`${run}: still going, left alone`] : []),
      ...(ended.length > 0 ? [`${run}: ended ${names(ended)}`] : []),
      ...(left.length > 0 ? [`${run}: could not end ${names(left)}`] : []),
      ...(notOurs.length > 0 ? [`${run}: left ${names(notOurs)} alone: not started by this run`] : []),
      ...elsewhere.removed.map((thing) => `${run}: removed ${thing}`),
      ...(elsewhere.healed ?? []).map((what) => `${run}: ${what}`),
      ...elsewhere.left.map((thing) => `${run}: could not remove ${thing}`),
      ...(outcome === 'unreadable'
        ? [`${run}: its journal is damaged, so more of this run may be left: ${reason ?? ''}`, damagedAdvice]
        : []),
    ];
  });
  return lines.length === 0 ? 'nothing to recover\n' : `${lines.join('\n')}\n`;
}

const damagedAdvice = '  Look for its nodes and containers yourself, then delete the directory of the run.';

function names(processes: readonly RecoveredProcess[]): string {
  return processes
    .map(({ node, pid }) => (node === undefined ? `process ${pid}` : `${node} (process ${pid})`))
    .join(', ');
}
