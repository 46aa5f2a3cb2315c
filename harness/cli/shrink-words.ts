/**
 * Describes the result of `harness shrink`: its size, how often it fails, its faults, and the command that reproduces
 * it.
 */
import { table } from '../../core/util/table.ts';
import type { PlannedFault } from '../../nemesis/index.ts';
import { formatDuration, formatShare, plural } from '../../reports/index.ts';
import type { Shrunk, Tally } from '../commands/test/index.ts';

export interface ShrunkContext {
  /** `--max-runs` or `--max-time` was reached before everything smaller was tried. */
  readonly isCutShort: boolean;
  /** Directory of the run that was shrunk. */
  readonly directory: string;
}

export function describeShrunk(
  shrunk: Shrunk,
  faults: readonly PlannedFault[],
  { isCutShort, directory }: ShrunkContext,
): string {
  const { checker, from, to, original, reproduction, runs, tookMs, command } = shrunk;
  if (original.runs === 0) return 'Interrupted before the run could be repeated.\n';
  if (original.failures === 0) {
    return `Not reproduced: ${checker} found no violation in ${plural(original.runs, 'run')} of the same schedule. Try a larger number for --runs.\n`;
  }
  const lines = [
    `Shrunk from ${sizeText(from)}`,
    `         to ${sizeText(to)}, after ${plural(runs, 'run')} in ${formatDuration(tookMs)}${isCutShort ? '; stopped by --max-runs or --max-time, so a smaller one may exist' : ''}.`,
    `It ${rateText(reproduction, checker)}; the original ${rateText(original, checker)}.`,
    '',
    ...(faults.length === 0 ? ['It fails without any faults.'] : faultLines(faults)),
    '',
    'To reproduce it, run',
    `  ${command}`,
    `Stored in ${directory}/shrink`,
  ];
  return `${lines.join('\n')}\n`;
}

function sizeText({ faults, timeMs, ratePerSecond }: Shrunk['to']): string {
  return `${plural(faults, 'fault')} in ${formatDuration(timeMs)} at ${ratePerSecond}/s`;
}

function rateText({ failures, runs }: Tally, checker: string): string {
  return runs === 0
    ? 'was not measured'
    : `failed with ${checker} in ${failures} of ${plural(runs, 'run')} (${formatShare(failures, runs)})`;
}

function faultLines(faults: readonly PlannedFault[]): readonly string[] {
  const rows = faults.map(({ id, atMs, options, trial }) => {
    const values = Object.entries(options).map(([name, value]) => `${name}=${value}`);
    return [`${(atMs / 1000).toFixed(1)} s`, id, trial ?? values.join(' ')];
  });
  return table(rows, { indent: '    ', alignsRight: (column) => column === 0 });
}
