/** Judges a history file with a checker of runs. The rules for order, missing lines and time are those of the check with a model. */
import type { Checker } from '../../checkers/index.ts';
import {
  type EventList,
  type HistoryFormat,
  HistoryFormatError,
  type HistoryReading,
  readHistoryChunks,
} from '../../core/formats/index.ts';
import type { CheckResult } from '../../core/history/index.ts';
import { readText } from '../../core/history/text-file.ts';
import { defined } from '../../core/util/defined.ts';
import type { CheckInput } from '../cli/check/input.ts';
import { differingOrdersWords } from './both-orders.ts';
import { type Judge, judgeRefusals, judgeTies, plainHistory } from './checker-ties.ts';
import { withTornLine } from './cut-off.ts';
import { judgeReadings } from './interpretations.ts';
import type { CheckSettings } from './settings.ts';
import { malformed, unreadable } from './supervise.ts';
import { afterReading, freeReadingMs, longestDelayMs, stillReadingWords } from './time-left.ts';

interface FileRequest extends CheckInput {
  /** The name of the file as the user wrote it. */
  readonly given: string;
  readonly format?: HistoryFormat | undefined;
  readonly settings: CheckSettings;
}

/** A file has only its history. Checkers that need more than that say so. */
const nothingElse = { traffic: [], logs: [], faults: [], windows: [], signals: [], nodes: [], replicas: [], nemeses: [] };

/** `read`: how the file was understood. Absent if the time ran out before its end. */
export type FileResult = CheckResult & { readonly read?: Pick<HistoryReading, 'format' | 'order'> };

export async function judgeFile(checker: Checker, request: FileRequest, stderr: (text: string) => void): Promise<FileResult> {
  const { file, given, run, settings } = request;
  const undecided = (summary: string, examined: CheckResult['examined'] = {}): CheckResult => {
    return { verdict: 'unknown', question: checker.question, summary, examined, evidence: [] };
  };
  const startedAt = performance.now();
  const reading = await readInTime(request);
  if (reading === undefined) return undecided(stillReadingWords(file, settings.timeMs));
  const notes = new Set(reading.warnings);
  const deadline = performance.now() + afterReading(settings, performance.now() - startedAt).timeMs;
  const check: Judge = async (history) =>
    checker.check(
      { history, workload: run?.workload ?? '', ...nothingElse },
      { ...settings, timeMs: Math.max(1, deadline - performance.now()) },
    );
  const checkTies: Judge = async (history) =>
    (await judgeTies(checker, history, check, () => performance.now() > deadline)) ??
    undecided('Undecided: several clients did more than one operation at the same time by the clock. Record an index or finer times.');
  const judge = (events: EventList): Promise<CheckResult> => {
    // The harness records nothing that needs explaining.
    if (run !== undefined) return check(events.operations);
    const plain = plainHistory(checker, events, settings);
    for (const note of plain.notes) notes.add(note);
    return judgeRefusals(plain.operations, checkTies);
  };
  const judgeOrders = async (one: HistoryReading): Promise<CheckResult> => {
    const { byTimes } = one;
    const first = await judge(settings.order === 'times' ? (byTimes ?? one) : one);
    if (byTimes === undefined || settings.order !== undefined || first.verdict === 'unknown') return first;
    const timed = await judge(byTimes);
    if (timed.verdict === 'unknown') return timed;
    return timed.verdict === first.verdict ? first : undecided(differingOrdersWords(one, first.verdict, timed.verdict), first.examined);
  };
  const { judged, doubt } = await judgeReadings(reading, judgeOrders).catch((error: unknown) => {
    throw explained(error, given);
  });
  for (const note of notes) stderr(`note: ${note}\n`);
  let result = doubt === undefined ? judged : undecided(doubt, judged.examined);
  // What is missing could still show a violation.
  if (run?.isCutOff === true && result.verdict === 'valid')
    result = undecided('Undecided: the run was cut off. What it recorded shows no violation.', result.examined);
  // The torn line described a whole operation, which may have begun at any time.
  if (reading.lacksOperation === true && result.verdict === 'invalid')
    result = undecided(`Undecided: that operation may explain this. ${result.summary}`, result.examined);
  const order = settings.order === 'times' && reading.byTimes !== undefined ? 'times' : reading.order;
  return { ...withTornLine(result, reading.tornLine), read: { format: reading.format, ...defined({ order }) } };
}

/** `undefined`: the time ran out. */
async function readInTime({ file, given, format, settings }: FileRequest): Promise<HistoryReading | undefined> {
  let isLate = false;
  let deadline: NodeJS.Timeout | undefined;
  const late = new Promise<undefined>((resolve) => {
    deadline = setTimeout(resolve, Math.min(Math.max(settings.timeMs, freeReadingMs), longestDelayMs), undefined);
  });
  async function* untilLate(): AsyncGenerator<string> {
    for await (const chunk of readText(file)) {
      if (isLate) throw new Error('the time limit has ended the reading');
      yield chunk;
    }
  }
  try {
    return await Promise.race([readHistoryChunks(untilLate(), format, 'kept'), late]);
  } catch (error) {
    throw explained(error, given);
  } finally {
    isLate = true;
    clearTimeout(deadline);
  }
}

/** Turns an error about the file into one for the user. */
function explained(error: unknown, given: string): unknown {
  if (error instanceof Error && 'code' in error && String(error.code).startsWith('Z_')) return unreadable(given, error.message);
  return error instanceof HistoryFormatError ? malformed(given, error.line, error.message.replace(/^Line \d+: /, '')) : error;
}
