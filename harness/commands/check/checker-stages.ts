/** Checks a history with a checker of runs. The rules for guesses, order and missing lines are those of a model. */

import { everyChecker } from '../../../checkers/every-checker.ts';
import { type Checker, pairPositions } from '../../../checkers/index.ts';
import {
  type EventList,
  HistoryFormatError,
  type HistoryReading,
  looksIndependent,
  splitIndependent,
} from '../../../core/formats/index.ts';
import type { CheckResult } from '../../../core/history/index.ts';
import { defined } from '../../../core/util/defined.ts';
import { checkerOutcomes, type Judge, judgeRefusals, judgeTies } from './checker-interpretations.ts';
import { withTornLine } from './cut-off.ts';
import { checkInterpretations } from './interpretations.ts';
import { namingMap, readerNotes } from './map-note.ts';
import { normaliseRemovals } from './normalise/empty-words.ts';
import { emptyWhereMissing, readsOnlyFrom } from './normalise/missing-objects.ts';
import type { Normalised } from './normalise/read-values.ts';
import type { Caller, CheckerCheck, CheckerTask, CheckRequest } from './protocol.ts';
import { readOperations } from './read.ts';
import type { CheckSettings } from './settings.ts';
import { afterReading, countdown } from './time-left.ts';
import { evidenceOf } from './user-code.ts';

export async function checkWithChecker(
  request: CheckRequest,
  { name, question, isOwn }: CheckerTask,
  caller: Caller,
): Promise<CheckerCheck> {
  const { run, settings } = request;
  const startedAt = performance.now();
  const reading = await readOperations(request, caller, 'kept');
  const leftMs = countdown(afterReading(settings, performance.now() - startedAt).timeMs);
  caller.report({ kind: 'checking', operations: reading.operations.length });

  const check: Judge = async (history) => {
    const limits = { ...settings, timeMs: leftMs() };
    if (isOwn) return caller.check(history, limits);
    return (everyChecker.find((one) => one.name === name) as Checker).check(evidenceOf(history, run), limits);
  };
  const tied =
    'Undecided: several clients did more than one operation at the same time by the clock. Record an index or finer times.';
  const checkTies: Judge = async (history) =>
    (await judgeTies(name, history, check, () => leftMs() <= 1)) ?? {
      verdict: 'unknown',
      question,
      summary: tied,
      examined: {},
      evidence: [],
    };
  const notes = new Set(readerNotes(reading));
  const found = await checkInterpretations(reading, settings.order, checkerOutcomes, (events) => {
    // The harness records nothing that needs normalising.
    if (run !== undefined) return check(events.operations);
    const normalised = normalise(name, events, reading, settings);
    for (const note of normalised.notes) notes.add(note);
    return judgeRefusals(normalised.operations, reading, checkTies);
  });

  const order = settings.order === 'times' && reading.byTimes !== undefined ? 'times' : reading.order;
  const result = withTornLine(unlessIncomplete(found, request, reading), reading.tornLine);
  return { kind: 'checker', result, notes: [...notes], read: { format: reading.format, ...defined({ order }) } };
}

/**
 * Takes keys out of `[key value]`, and replaces words such as `"empty"` and reads that found nothing. Throws a
 * `HistoryFormatError` if the events are no history.
 */
function normalise(
  checker: string,
  events: EventList,
  reading: HistoryReading,
  { partition, nilReads }: CheckSettings,
): Normalised {
  const paired = pairPositions(events.operations);
  if ('problem' in paired)
    throw new HistoryFormatError(events.lines[paired.problem.position] ?? 0, paired.problem.message);
  const infers = reading.isMapped !== true;
  const hasPairs = partition === undefined ? infers && looksIndependent(events.operations) : partition === 'tuple';
  const split = (hasPairs ? splitIndependent(events) : events).operations;
  const { operations, notes } = infers ? normaliseRemovals(split, undefined) : { operations: split, notes: [] };
  const inferred = { operations, notes: notes.map((note) => namingMap(note, reading)) };
  return nilReads === 'value' && readsOnlyFrom(checker, operations) ? emptyWhereMissing(inferred, checker) : inferred;
}

function unlessIncomplete(result: CheckResult, { run }: CheckRequest, { lacksOperation }: HistoryReading): CheckResult {
  // What is missing could still show a violation.
  if (run?.isCutOff === true && result.verdict === 'valid')
    return checkerOutcomes.undecided(result, 'Undecided: the run was cut off. What it recorded shows no violation.');
  // The torn line described a whole operation, which may have begun at any time.
  if (lacksOperation === true && result.verdict === 'invalid')
    return checkerOutcomes.undecided(result, `Undecided: that operation may explain this. ${result.summary}`);
  return result;
}
