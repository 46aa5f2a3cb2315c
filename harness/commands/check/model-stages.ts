/** Checks the linearizability of a history that the fast path has left open, and explains a violation. */
import { type EventColumns, readingOf } from '../../../core/formats/fast/columns/index.ts';
import { HistoryFormatError, type HistoryReading, looksIndependent } from '../../../core/formats/index.ts';
import { defined } from '../../../core/util/defined.ts';
import { withTornLine } from './cut-off.ts';
import { findHint } from './explain/hints.ts';
import { notesOn, tuplesFound } from './explain/notes.ts';
import { storyOf } from './explain/story.ts';
import { violationNotes } from './explain/violation-notes.ts';
import { canBeMapped, namingMap, readerNotes } from './map-note.ts';
import { countNilReads, type Judging, judgeHistory, type ModelOutcome, optionsFor } from './model.ts';
import { modelFor } from './model-for.ts';
import type { Caller, CheckRequest, ModelCheck } from './protocol.ts';
import { readOperations } from './read.ts';
import { unknownFunction } from './refusals.ts';
import { afterReading, withWholeLimit } from './time-left.ts';

/** Time limit for finding other settings under which the history is valid, within that of the check. */
const hintMs = 5_000;

/** `columns`: the history, if it was read into columns already, which took `columnsMs`. */
export async function checkOperations(
  request: CheckRequest,
  caller: Caller,
  columns: EventColumns | undefined,
  columnsMs: number,
): Promise<ModelCheck> {
  const readingSince = performance.now();
  const reading = columns === undefined ? await readOperations(request, caller) : readingOf(columns);
  const readMs = columnsMs + performance.now() - readingSince;
  const settings = afterReading(request.settings, readMs);
  const isRun = request.run !== undefined;
  const showsTuples =
    settings.partition === undefined && !isRun && reading.isMapped !== true && looksIndependent(reading.operations);
  const partition = settings.partition ?? (showsTuples ? 'tuple' : 'key');
  const checkingSince = performance.now();
  const judging: Judging = { reading, partition, isRun };
  const checkOf = (
    outcome: ModelOutcome,
    checkMs: number,
    more: Pick<ModelCheck, 'story' | 'hint'> = {},
  ): ModelCheck => ({
    kind: 'model',
    format: reading.format,
    ...defined({ order: reading.order }),
    notes: [
      ...readerNotes(reading),
      ...(showsTuples ? [namingMap(tuplesFound, reading)] : []),
      ...notesOn(outcome, settings),
      ...violationNotes(outcome, reading, settings, partition),
      ...(more.hint === undefined ? [] : [more.hint.message]),
    ],
    partition,
    nilReads: countNilReads(outcome),
    result: withTornLine(withWholeLimit(outcome.result, request.settings), reading.tornLine),
    readMs,
    checkMs,
    ...more,
  });
  const outcome = await judgeHistory(
    {
      ...judging,
      onBegin: (operations) => caller.report({ kind: 'checking', operations }),
      onViolation: (found) =>
        caller.report({ kind: 'decided', check: checkOf(found, performance.now() - checkingSince) }),
    },
    settings,
    request.verdictOnly === true ? 'none' : 'full',
  );
  refuseMalformed(outcome, request, reading);
  const checkMs = performance.now() - checkingSince;
  if (outcome.result.verdict !== 'invalid' || request.verdictOnly === true) return checkOf(outcome, checkMs);
  if (outcome.result.firstImpossible !== undefined) caller.report({ kind: 'explaining' });
  const story = defined({ story: storyOf(outcome, optionsFor(settings, isRun), settings.anyInitial === true) });
  caller.report({ kind: 'explained', check: checkOf(outcome, checkMs, story) });
  const hint = await findHint(
    judging,
    settings,
    outcome,
    Math.min(hintMs, settings.timeMs - (performance.now() - checkingSince)),
  );
  return checkOf(outcome, checkMs, { ...story, ...defined({ hint }) });
}

function refuseMalformed(
  { events, result: { reason } }: ModelOutcome,
  { name, settings }: CheckRequest,
  reading: HistoryReading,
): void {
  if (reason?.kind !== 'invalid-history') return;
  const error = new HistoryFormatError(events.lines[reason.position] ?? 0, reason.problem ?? reason.message);
  const operation = events.operations[reason.position];
  if (operation?.type !== 'invoke' || modelFor(settings).functions.includes(operation.f)) throw error;
  throw unknownFunction(name, error, operation.f, canBeMapped(reading));
}
