/** Reads a history into operations, judges them, and explains a violation. */
import { allowedResults, type LinearizabilityOptions } from '../../checkers/index.ts';
import { type EventColumns, readingOf } from '../../core/formats/fast/columns/index.ts';
import { type HistoryReading, looksIndependent, readHistoryChunks } from '../../core/formats/index.ts';
import type { Operation } from '../../core/history/index.ts';
import { readText } from '../../core/history/text-file.ts';
import { defined } from '../../core/util/defined.ts';
import { type Story, tellStory } from '../../reports/index.ts';
import { withTornLine } from './cut-off.ts';
import { findHint } from './explain/hints.ts';
import { warningsFor } from './explain/notes.ts';
import { violationNotes } from './explain/violation-notes.ts';
import { countNilReads, type Judging, judgeHistory, type ModelOutcome, optionsFor } from './model.ts';
import { type CheckDone, type CheckRequest, reportEveryCharacters, type Send } from './protocol.ts';
import type { Partitioning } from './settings.ts';
import { afterReading, withWholeLimit } from './time-left.ts';

/** Time limit for finding the results that the impossible operation could have had. A shorter time limit of the check applies here too. */
const explainMs = 5_000;
/** Time limit for finding other settings under which the history is valid, within that of the check. */
const hintMs = 5_000;

/** `columns`: the history, if it was read into columns already, which took `columnsMs`. */
export async function checkOperations(
  request: CheckRequest,
  send: Send,
  columns: EventColumns | undefined,
  columnsMs: number,
): Promise<void> {
  const readingSince = performance.now();
  const given = columns === undefined ? await readHistoryChunks(readWithProgress(request.file, send), request.format) : readingOf(columns);
  const readMs = columnsMs + performance.now() - readingSince;
  const settings = afterReading(request.settings, readMs);
  const partition = partitioningOf(request, given);
  const checkingSince = performance.now();
  const judging: Judging = { reading: given, partition, isRun: request.onlyKnown };
  const doneWith = (judged: ModelOutcome, checkMs: number, more: Pick<CheckDone, 'story' | 'hint'> = {}): CheckDone => ({
    kind: 'done',
    format: given.format,
    ...defined({ order: given.order }),
    warnings: [
      ...given.warnings,
      ...warningsFor(judged, settings, partition),
      ...violationNotes(judged, given, settings, partition),
      ...(more.hint === undefined ? [] : [more.hint.message]),
    ],
    partition,
    nilReads: countNilReads(judged),
    result: withTornLine(withWholeLimit(judged.result, request.settings), given.tornLine),
    ...defined({ problemLine: problemLineOf(judged) }),
    readMs,
    checkMs,
    ...more,
  });
  const judged = await judgeHistory(
    {
      ...judging,
      onBegin: (operations) => send({ kind: 'checking', operations }),
      onViolation: (found) => send({ kind: 'decided', done: doneWith(found, performance.now() - checkingSince) }),
    },
    settings,
    request.verdictOnly === true ? 'none' : 'full',
  );
  const checkMs = performance.now() - checkingSince;
  if (judged.result.verdict !== 'invalid' || request.verdictOnly === true) return send(doneWith(judged, checkMs));
  const story = defined({ story: storyOf(judged, optionsFor(settings, request.onlyKnown), settings.anyInitial === true, send) });
  send({ kind: 'explained', done: doneWith(judged, checkMs, story) });
  const timeMs = Math.min(hintMs, settings.timeMs - (performance.now() - checkingSince));
  const hint = await findHint(judging, settings, judged, timeMs);
  send(doneWith(judged, checkMs, { ...story, ...defined({ hint }) }));
}

function problemLineOf({ events, result }: ModelOutcome): number | undefined {
  return result.reason?.kind === 'invalid-history' ? events.lines[result.reason.position] : undefined;
}

function partitioningOf({ settings, onlyKnown: isRun }: CheckRequest, { operations }: HistoryReading): Partitioning {
  return settings.partition ?? (!isRun && looksIndependent(operations) ? 'tuple' : 'key');
}

async function* readWithProgress(file: string, send: Send): AsyncGenerator<string> {
  let characters = 0;
  let reported = 0;
  send({ kind: 'reading', characters });
  for await (const chunk of readText(file, 1 << 20)) {
    characters += chunk.length;
    if (characters - reported >= reportEveryCharacters) {
      reported = characters;
      send({ kind: 'reading', characters });
    }
    yield chunk;
  }
}

function storyOf(
  { events, result, initialStates }: ModelOutcome,
  given: LinearizabilityOptions<unknown>,
  isInitialUnknown: boolean,
  send: Send,
): Story | undefined {
  const { operations, lines } = events;
  const options = initialStates === undefined ? given : { ...given, initial: initialStates.get(result.key) };
  const { firstImpossible, mayNotBeFirst, minimal, longestPartials = [] } = result;
  if (firstImpossible === undefined) return undefined;
  send({ kind: 'explaining' });
  // Each check of another result would take as long as the one that could not confirm the operation.
  const found = mayNotBeFirst
    ? undefined
    : allowedResults(operations, { ...options, limits: { ...options.limits, timeMs: Math.min(explainMs, options.limits.timeMs) } }, result);
  // The explanation chose one initial state. If that is still possible, other initial states may be too.
  const isOneOfMany =
    isInitialUnknown && found?.some((value) => JSON.stringify(value) === JSON.stringify(options.model.init(options.initial))) === true;
  const allowed = isOneOfMany ? undefined : found;
  // Other objects play no part in it, and a long history may have thousands.
  const own = result.key === undefined ? [...operations.keys()] : positionsOnKey(operations, result.key);
  const ids = (calls: readonly { readonly invocation: number }[]): readonly number[] => calls.map(({ invocation }) => invocation);
  return tellStory(
    {
      impossible: firstImpossible.invocation,
      core: ids(minimal?.core ?? []),
      context: ids(minimal?.context ?? []),
      minimal: minimal?.verified ?? false,
      orders: longestPartials.map(({ calls, state }) => ({ calls: ids(calls), state })),
      ...defined({ allowed, mayNotBeFirst }),
    },
    own.map((position) => operations[position] as Operation),
    // If operations have no time, the reader uses their position as the time.
    {
      initial: options.initial,
      lineOf: (at) => lines[own[at] as number],
      timed: operations.some(({ time }, position) => time !== position),
    },
  );
}

/** The positions of all invocations that may be on this key, and of their completions. */
function positionsOnKey(operations: readonly Operation[], wanted: string): readonly number[] {
  const positions: number[] = [];
  const open = new Map<Operation['process'], boolean>();
  for (const [position, { process, type, key }] of operations.entries()) {
    if (type === 'invoke') open.set(process, key === wanted || key === undefined);
    if (open.get(process) === true) positions.push(position);
  }
  return positions;
}
