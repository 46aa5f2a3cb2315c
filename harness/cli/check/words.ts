/** Describes the result of a check: the verdict, what was judged, and why a history is impossible. */
import type { LinearizabilityResult } from '../../../checkers/index.ts';
import { formatCount, formatDuration, painter, plural, verdictMark, verdictTone } from '../../../reports/index.ts';
import type { CheckSettings, ModelCheck } from '../../commands/check/index.ts';
import { modelWords } from './model-words.ts';
import { violation } from './violation.ts';

export interface CheckReport {
  readonly file: string;
  readonly settings: CheckSettings;
  readonly done: ModelCheck;
}

export function describeReport({ file, settings, done }: CheckReport, colour: boolean, quiet: boolean): string {
  const { result, story } = done;
  const paint = painter(colour);
  const { verdict, summary } = result;
  const verdictLine = `${paint(verdictTone[verdict], `${verdictMark[verdict]} ${verdict.toUpperCase()}`)}  ${summary}`;
  if (quiet || done.isUnread === true) return `${verdictLine}\n`;
  const blocks = [
    [verdictLine],
    [paint('quiet', `  ${file}: ${facts(settings, done).join(' · ')}`)],
    ...(story === undefined ? [] : violation(story, paint)),
    ...(result.abortedReads ?? []).map(({ read, write }) => [
      `  Aborted read: ${read.description} by process ${read.process} (index ${read.invocation}) saw the value of ${write.description} (index ${write.invocation}), which failed.`,
    ]),
  ];
  return `${blocks.map((lines) => lines.join('\n')).join('\n\n')}\n`;
}

/** Returns the settings of the check, the number of operations, and the time it took. */
export function facts(settings: CheckSettings, done: ModelCheck): readonly string[] {
  const { result, readMs, checkMs } = done;
  return [
    readWords(done),
    modelWords(settings, done),
    examinedWords(result),
    `read in ${formatDuration(readMs)}, checked in ${formatDuration(checkMs)}`,
  ];
}

export function examinedWords({ examined }: LinearizabilityResult): string {
  const { operations, ok, fail, info, partitions } = examined;
  const keys = partitions > 1 ? ` on ${formatCount(partitions)} keys` : '';
  return `${plural(operations, 'operation')}${keys} (${formatCount(ok)} ok, ${formatCount(fail)} fail, ${formatCount(info)} info)`;
}

/** Which format and which order the reader took. */
export function readWords({ format, order }: Pick<ModelCheck, 'format' | 'order'>): string {
  return `${format}${order === undefined ? '' : `, in the order of its ${order}`}`;
}
