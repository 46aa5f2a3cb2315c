/** Judges a history file with a checker of runs. The rules for order, missing lines and time are those of the check with a model. */
import type { Checker } from '../../../checkers/index.ts';
import { type HistoryFormat, HistoryFormatError, type HistoryReading, readHistory } from '../../history/formats/index.ts';
import type { CheckResult, Operation } from '../../history/index.ts';
import { readText } from '../../history/text-file.ts';
import { judgeReadings, withKnownValues } from './all-readings.ts';
import { differingOrdersWords } from './both-orders.ts';
import { withTornLine } from './cut-off.ts';
import type { CheckInput } from './input.ts';
import { malformed, unreadable } from './judge.ts';
import type { CheckSettings } from './settings.ts';
import { afterReading, freeReadingMs, longestDelayMs, stillReadingWords } from './time-left.ts';

interface FileRequest extends CheckInput {
  /** The name of the file as the user wrote it. */
  readonly given: string;
  readonly format?: HistoryFormat | undefined;
  readonly settings: CheckSettings;
}

/** A file has only its history. Checkers that need more than that say so. */
const nothingElse = { traffic: [], logs: [], faults: [], windows: [], signals: [], nodes: [], replicas: [], nemeses: [] };

export async function judgeFile(checker: Checker, request: FileRequest, stderr: (text: string) => void): Promise<CheckResult> {
  const { file, run, settings } = request;
  const undecided = (summary: string, examined: CheckResult['examined'] = {}): CheckResult => {
    return { verdict: 'unknown', question: checker.question, summary, examined, evidence: [] };
  };
  const startedAt = performance.now();
  const reading = await readInTime(request);
  if (reading === undefined) return undecided(stillReadingWords(file, settings.timeMs));
  for (const warning of reading.warnings) stderr(`note: ${warning}\n`);
  const judge = async (history: readonly Operation[]): Promise<CheckResult> =>
    checker.check({ history, workload: run?.workload ?? '', ...nothingElse }, afterReading(settings, performance.now() - startedAt));

  const judgeOrders = async (one: HistoryReading): Promise<CheckResult> => {
    const { operations, byTimes } = one;
    const first = await judge(settings.order === 'times' ? (byTimes?.operations ?? operations) : operations);
    if (byTimes === undefined || settings.order !== undefined || first.verdict === 'unknown') return first;
    const timed = await judge(byTimes.operations);
    if (timed.verdict === 'unknown') return timed;
    return timed.verdict === first.verdict ? first : undecided(differingOrdersWords(one, first.verdict, timed.verdict), first.examined);
  };
  const { judged, doubt } = await judgeReadings(withKnownValues(reading, settings), judgeOrders);
  let result = doubt === undefined ? judged : undecided(doubt, judged.examined);
  // What is missing could still show a violation.
  if (run?.isCutOff === true && result.verdict === 'valid')
    result = undecided('Undecided: the run was cut off. What it recorded shows no violation.', result.examined);
  return withTornLine(result, reading.tornLine);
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
      if (isLate) throw new Error('nobody waits for this history any more');
      yield chunk;
    }
  }
  try {
    return await Promise.race([readHistory(untilLate(), format), late]);
  } catch (error) {
    if (error instanceof Error && 'code' in error && String(error.code).startsWith('Z_')) throw unreadable(given, error.message);
    throw error instanceof HistoryFormatError ? malformed(given, error.line, error.message.replace(/^Line \d+: /, '')) : error;
  } finally {
    isLate = true;
    clearTimeout(deadline);
  }
}
