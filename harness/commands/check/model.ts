/**
 * Judges a history that was read from a file, under given settings. `harness check` does this again with other settings
 * to find a hint.
 */
import {
  checkFromInitialStates,
  checkLinearizableInParallel,
  type LinearizabilityOptions,
  type LinearizabilityResult,
  type Model,
  otherValues,
} from '../../../checkers/index.ts';
import { type EventList, type HistoryReading, splitIndependent } from '../../../core/formats/index.ts';
import { NEMESIS, type Operation } from '../../../core/history/index.ts';
import { defined } from '../../../core/util/defined.ts';
import { mayHaveDoubts, undecided, unlessInDoubt } from './doubts.ts';
import { checkInterpretations, type Outcomes, withKnownValues } from './interpretations.ts';
import { namingMap } from './map-note.ts';
import { modelFor } from './model-for.ts';
import { normaliseRemovals } from './normalise/empty-words.ts';
import { normaliseFunctions } from './normalise/function-names.ts';
import { namedOwners } from './normalise/lock-owners.ts';
import { emptyWhereMissing } from './normalise/missing-objects.ts';
import { type Normalised, normaliseReads, unwrappedReads } from './normalise/read-values.ts';
import { normaliseVersions } from './normalise/versions.ts';
import type { CheckSettings, Partitioning } from './settings.ts';
import { countdown } from './time-left.ts';

export interface ModelOutcome {
  /** The operations that were judged, and how they differ from the recorded ones. */
  readonly events: EventList & { readonly notes?: readonly string[]; readonly nilReads?: number };
  readonly result: LinearizabilityResult;
  /** Key → the state in which it began, if the settings leave that open or name it by key. */
  readonly initialStates?: ReadonlyMap<string | undefined, unknown>;
}

export interface Judging {
  readonly reading: HistoryReading;
  readonly partition: Partitioning;
  /**
   * The history belongs to a run of the harness. Operations without a key, or that the model doesn't know, are left
   * out.
   */
  readonly isRun: boolean;
  /** Judges only the operations on this key. */
  readonly key?: string;
  readonly onBegin?: (operations: number) => void;
  readonly onViolation?: (judged: ModelOutcome) => void;
}

export async function judgeHistory(
  judging: Judging,
  settings: CheckSettings,
  evidence: 'full' | 'none' = 'full',
): Promise<ModelOutcome> {
  const reading = withKnownValues(judging.reading, settings);
  const leftMs = countdown(settings.timeMs);
  const check = (one: HistoryReading, how: Judging, wanted: 'full' | 'none'): Promise<ModelOutcome> =>
    checkInterpretations(one, settings.order, modelOutcomes, (events, source) =>
      checkOne({ ...how, reading: source }, events, { ...settings, timeMs: leftMs() }, wanted),
    );
  if (reading.guesses === undefined) return check(reading, judging, evidence);
  // A violation in one reading decides nothing. The verdicts come first, and the counterexample gets the time that is
  // left.
  const { onViolation, ...silent } = judging;
  const found = await check(reading, silent, 'none');
  if (found.result.verdict !== 'invalid' || evidence === 'none') return found;
  onViolation?.(found);
  const { guesses: _, ...asGuessed } = reading;
  const explained = await check(asGuessed, silent, evidence);
  return explained.result.verdict === 'invalid' ? explained : found;
}

const modelOutcomes: Outcomes<ModelOutcome> = {
  findingOf: ({ events: { operations, lines }, result: { verdict, reason, firstImpossible } }) => ({
    verdict,
    isCutShort: reason?.kind === 'time-limit' || reason?.kind === 'memory-limit',
    isMalformed: reason?.kind === 'invalid-history',
    line: firstImpossible && lines[operations.findIndex(({ index }) => index === firstImpossible.completion)],
  }),
  undecided: ({ events, result }, why) => ({ events, result: undecided(result, why) }),
};

/** Normalises one interpretation, and checks it. */
async function checkOne(
  judging: Judging,
  list: EventList,
  settings: CheckSettings,
  evidence: 'full' | 'none',
): Promise<ModelOutcome> {
  const { reading, onBegin, onViolation } = judging;
  const { workers, anyInitial, initialByKey } = settings;
  const events = eventsFor(judging, settings, list);
  onBegin?.(events.operations.length);
  // If the verdict has to hold under two orders, a violation under one of them decides nothing.
  const decidesAlone =
    (reading.byTimes === undefined || settings.order !== undefined) && !mayHaveDoubts(reading, settings);
  const check = {
    ...optionsFor(settings, judging.isRun),
    evidence,
    ...(decidesAlone && onViolation !== undefined
      ? { onViolation: (result: LinearizabilityResult) => onViolation({ events, result }) }
      : {}),
    ...defined({ workers }),
  };
  if (anyInitial !== true && initialByKey === undefined) {
    const result = await checkLinearizableInParallel(events.operations, check);
    return { events, result: unlessInDoubt(result, events.operations, reading, settings) };
  }
  const initially = { any: anyInitial === true, ...defined({ byKey: initialByKey }) };
  const { initialStates, ...result } = await checkFromInitialStates(events.operations, { ...check, initially });
  return { events, result: unlessInDoubt(result, events.operations, reading, settings), initialStates };
}

export function optionsFor(
  { initial, nilReads, failedCas, timeMs, memoryBytes, writeAnswers, ...modelSettings }: CheckSettings,
  isRun: boolean,
): LinearizabilityOptions<unknown> {
  return {
    model: modelFor(modelSettings),
    ...defined({ initial }),
    nilReads,
    failedCas,
    // In a run of the harness, an invocation has the whole argument. For `value`, `eventsFor` has already replaced the
    // arguments.
    ...(isRun || writeAnswers !== undefined ? { writeAnswers: 'ignore' } : {}),
    limits: { timeMs, memoryBytes },
  };
}

function eventsFor(
  { reading, partition, isRun, key }: Judging,
  settings: CheckSettings,
  list: EventList,
): ModelOutcome['events'] {
  const model = modelFor(settings);
  const split: EventList = partition === 'tuple' ? splitIndependent({ ...reading, ...list }) : list;
  if (isRun) return selected(split, isKnownTo(model));
  const inferred =
    reading.isMapped === true
      ? { operations: split.operations, notes: [] }
      : normaliseValues(normaliseFunctions(split.operations, model.functions), model.name, settings.initial);
  const plain = { ...inferred, notes: inferred.notes.map((note) => namingMap(note, reading)) };
  const { operations, ...changes } = settings.nilReads === 'value' ? emptyWhereMissing(plain, model.name) : plain;
  const written =
    settings.writeAnswers === 'value' ? (otherValues(operations, model)[0]?.operations ?? operations) : operations;
  const events = { operations: written, lines: split.lines };
  return { ...(key === undefined ? events : selected(events, isOnKey(key))), ...changes };
}

function normaliseValues(operations: readonly Operation[], model: string, initial: unknown): Normalised {
  switch (model) {
    case 'register':
    case 'cas-register':
      return normaliseRegister(operations, initial);
    case 'fifo-queue':
    case 'unordered-queue':
      return normaliseCollection(operations, 'dequeue', initial);
    case 'stack':
      return normaliseCollection(operations, 'pop', initial);
    case 'key-value':
    case 'key-value-store':
      return unwrappedReads(operations, 'get');
    case 'counter':
      return unwrappedReads(operations, 'read');
    case 'owner-mutex':
      return namedOwners(operations);
    default:
      return { operations, notes: [] };
  }
}

function normaliseRegister(operations: readonly Operation[], initial: unknown): Normalised {
  const unversioned = normaliseVersions(operations);
  const { operations: plain, notes } = normaliseReads(unversioned.operations, initial);
  return { operations: plain, notes: [...unversioned.notes, ...notes] };
}

function normaliseCollection(operations: readonly Operation[], removes: string, initial: unknown): Normalised {
  const unwrapped = unwrappedReads(operations, removes, Array.isArray(initial) ? initial : []);
  const { operations: plain, notes } = normaliseRemovals(unwrapped.operations, initial);
  return { operations: plain, notes: [...unwrapped.notes, ...notes] };
}

function selected({ operations, lines }: EventList, isWanted: (operation: Operation) => boolean): EventList {
  const positions = [...operations.keys()].filter((position) => isWanted(operations[position] as Operation));
  return {
    operations: positions.map((position) => operations[position] as Operation),
    lines: positions.map((position) => lines[position] as number),
  };
}

const isKnownTo =
  ({ functions }: Model<unknown>) =>
  ({ process, key, f }: Operation): boolean =>
    process !== NEMESIS && key !== undefined && functions.includes(f);

/** A completion may have no key. Then it has that of its invocation. */
export function isOnKey(wanted: string): (operation: Operation) => boolean {
  const open = new Map<Operation['process'], string | undefined>();
  return ({ process, type, key }) => {
    if (type === 'invoke') open.set(process, key);
    return (key ?? open.get(process)) === wanted;
  };
}

/** Counts the reads that returned `null`. Their meaning depends on `--nil-reads`. */
export function countNilReads({ events }: ModelOutcome): number {
  let count = events.nilReads ?? 0;
  for (const { type, f, value } of events.operations) if (type === 'ok' && readsNil(f, value)) count++;
  return count;
}

function readsNil(f: string, value: unknown): boolean {
  if (f !== 'txn') return value === null && (f === 'read' || f === 'get');
  return (
    Array.isArray(value) &&
    value.some((one) => Array.isArray(one) && (one[0] === 'r' || one[0] === 'read') && one[2] === null)
  );
}
