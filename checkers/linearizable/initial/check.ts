/**
 * Enumerates initial states, to check a history whose objects begin in different states, or in unknown ones.
 *
 *     await checkFromInitialStates(history, { model: models.register, limits, initially: { any: true } })
 *
 * Objects with the same initial state are judged together. If several initial states are possible for an object, each
 * is tried.
 */
import { type Operation, shortValue } from '../../../core/history/index.ts';
import { canonical } from '../../models/index.ts';
import { budgetOf } from '../budget.ts';
import { nameCall } from '../counterexample/counterexample.ts';
import { objectOf, prepare } from '../judge.ts';
import { judgeMeanings } from '../meanings.ts';
import { checkOneMeaningInParallel, type ParallelOptions } from '../parallel/index.ts';
import type { Partition, PartitionedHistory } from '../prepare/partitions.ts';
import { keyOf } from '../prepare/semantics.ts';
import type { LinearizabilityResult } from '../result.ts';
import { searchTies } from '../ties/search.ts';
import {
  count,
  exhaustion,
  linearizable,
  notAHistory,
  nothingExamined,
  nothingRead,
  notLinearizable,
  unclearOrder,
  unknown,
  vacuous,
} from '../verdicts.ts';
import { initialCandidates } from './candidates.ts';
import { couldBeWrong } from './could-be-wrong.ts';

export interface InitialStates {
  /** The state before the first operation is unknown, and may differ by key. */
  readonly any?: boolean;
  /** Key → its initial state. Other keys begin in any state, or as `initial` says. */
  readonly byKey?: Readonly<Record<string, unknown>>;
}

export interface FromInitialStates<S> extends ParallelOptions<S> {
  readonly initially: InitialStates;
}

export interface FromInitialResult extends LinearizabilityResult {
  /**
   * The initial states that explain the history: key → state. If the history is invalid, the state that explains most
   * of the violated key.
   */
  readonly initialStates: ReadonlyMap<string | undefined, unknown>;
}

export async function checkFromInitialStates<S>(
  operations: readonly Operation[],
  options: FromInitialStates<S>,
): Promise<FromInitialResult> {
  const meanings = judgeMeanings(operations, options);
  let next = meanings.next();
  while (next.done !== true) next = meanings.next(await checkOneMeaning(next.value.operations, next.value.options));
  // This is one of the results above, or a new one without initial states.
  const result: LinearizabilityResult & Partial<FromInitialResult> = next.value;
  return { ...result, initialStates: result.initialStates ?? new Map() };
}

async function checkOneMeaning<S>(
  operations: readonly Operation[],
  options: FromInitialStates<S>,
): Promise<FromInitialResult> {
  const history = prepare(operations, options);
  const none = { initialStates: new Map<string | undefined, unknown>() };
  if ('problem' in history) return { ...notAHistory(history.problem), ...none };
  const examined = count(history);
  if (examined.constraining === 0) return { ...vacuous(examined), ...none };
  const deadline = performance.now() + options.limits.timeMs;
  if (history.isOrderExact) return new InitialStateSearch(history, options, deadline).run();
  // If several clients did more than one operation at one instant, their order concerns all objects at once: see
  // `../ties/`.
  const inOrder = operations.map((operation, position) => ({ ...operation, time: position }));
  const { onViolation: _, ...quiet } = options;
  const recorded = prepare(inOrder, options) as PartitionedHistory;
  const strict = await new InitialStateSearch(recorded, { ...quiet, evidence: 'none' }, deadline).run();
  if (strict.verdict === 'valid') return strict;
  const apart = await new InitialStateSearch(history, options, deadline).run();
  if (apart.verdict !== 'valid' || apart.initialStates.size < 2) return apart;
  const { model, limits } = options;
  const initialOf = (partition: Partition): unknown => apart.initialStates.get(objectOf(history, partition, model));
  const together = searchTies(history, model, initialOf, budgetOf({ ...limits, timeMs: deadline - performance.now() }));
  if (together.outcome === 'linearizable') return apart;
  if (together.outcome === 'exhausted')
    return { ...unknown(exhaustion(together.reason, undefined, limits), apart.examined), ...none };
  // Other initial states might explain each object too, and not contradict each other.
  if (options.initially.any === true) return { ...unclearOrder(apart.examined), ...none };
  return {
    ...notLinearizable(undefined, nameCall(history, model, together.call), apart.examined),
    mayNotBeFirst: true,
    ...none,
  };
}

/** Objects that begin in the same state. */
interface Group {
  readonly initial: unknown;
  readonly keys: (string | undefined)[];
}

class InitialStateSearch<S> {
  readonly #history: PartitionedHistory;
  readonly #options: FromInitialStates<S>;
  readonly #deadline: number;
  readonly #found = new Map<string | undefined, unknown>();
  #configurations = 0;
  #mostHeld = 0;
  #hasAnswers = false;
  /** Some answer says more than what an unknown initial state was. */
  #couldBeWrong = false;
  #undecided: LinearizabilityResult | undefined;

  constructor(history: PartitionedHistory, options: FromInitialStates<S>, deadline: number) {
    this.#history = history;
    this.#options = options;
    this.#deadline = deadline;
  }

  async run(): Promise<FromInitialResult> {
    const { groups, open } = this.#initialStates();
    const parts = operationsOfParts(this.#history, this.#options, [
      ...groups.map(({ keys }) => keys),
      ...open.map(({ key }) => [key]),
    ]);
    for (const [at, { initial, keys }] of groups.entries()) {
      const result = await this.#judge(parts[at] as readonly Operation[], initial);
      if (result.verdict === 'invalid') return this.#violation(result, initial);
      if (!this.#isLinearizable(result)) continue;
      for (const key of keys) this.#found.set(key, initial);
    }
    for (const [at, { key, candidates }] of open.entries()) {
      const violation = await this.#tryAll(key, parts[groups.length + at] as readonly Operation[], candidates);
      if (violation !== undefined) return violation;
    }
    const initialStates = this.#found;
    if (this.#undecided !== undefined) return { ...this.#undecided, examined: this.#examined(), initialStates };
    if (!this.#hasAnswers) return { ...nothingRead(this.#examined()), initialStates };
    return { ...(this.#couldBeWrong ? linearizable : onlyInitialStates)(this.#examined()), initialStates };
  }

  /** Divides the objects into those with one possible initial state, and those with several. */
  #initialStates() {
    const { initially, initial, model } = this.#options;
    const groups = new Map<string, Group>();
    const open: { readonly key: string | undefined; readonly candidates: readonly unknown[] }[] = [];
    const add = (key: string | undefined, state: unknown): void => {
      const name = canonical(state);
      const group = groups.get(name);
      if (group === undefined) groups.set(name, { initial: state, keys: [key] });
      else group.keys.push(key);
    };
    const seen = new Set<string | undefined>();
    for (let number = 0; number < this.#history.partitionCount; number++) {
      const partition = this.#history.partition(number);
      // A finer partition has a longer name than its object.
      const key = model.finer === undefined ? partition.key : this.#history.callOf(partition.calls[0] as number).key;
      const isNamed = key !== undefined && initially.byKey !== undefined && Object.hasOwn(initially.byKey, key);
      this.#couldBeWrong ||= couldBeWrong(this.#history, partition, model, isNamed || initially.any !== true);
      if (seen.has(key)) continue;
      seen.add(key);
      if (isNamed) add(key, initially.byKey[key]);
      else if (initially.any !== true) add(key, initial);
      else {
        const candidates = initialCandidates(this.#history, partition, model);
        if (candidates === undefined) this.#undecided ??= tooManyStates(key);
        else if (candidates.length === 1) add(key, candidates[0]);
        else open.push({ key, candidates });
      }
    }
    return { groups: [...groups.values()], open };
  }

  /** Tries each initial state of one object. Returns the violation if none of them explains the object's history. */
  async #tryAll(
    key: string | undefined,
    operations: readonly Operation[],
    candidates: readonly unknown[],
  ): Promise<FromInitialResult | undefined> {
    let furthest:
      | { readonly result: LinearizabilityResult; readonly completion: number; readonly initial: unknown }
      | undefined;
    let undecided: LinearizabilityResult | undefined;
    for (const initial of candidates) {
      const result = await this.#judge(operations, initial, 'none');
      if (result.verdict === 'invalid') {
        // An index need not grow with time, for example if a file has the lines of each client together.
        const completion = operations.findIndex(({ index }) => index === result.firstImpossible?.completion);
        if (furthest === undefined || completion > furthest.completion) furthest = { result, completion, initial };
      } else if (this.#isLinearizable(result)) {
        this.#found.set(key, initial);
        return undefined;
      } else undecided = result;
    }
    if (undecided !== undefined || furthest === undefined) return undefined;
    if (this.#options.evidence === 'none') return this.#violation(furthest.result, furthest.initial);
    const withCounterexample = await this.#judge(operations, furthest.initial);
    // The time may be over before the violation is found again.
    return this.#violation(
      withCounterexample.verdict === 'invalid' ? withCounterexample : furthest.result,
      furthest.initial,
    );
  }

  async #judge(
    operations: readonly Operation[],
    initial: unknown,
    evidence = this.#options.evidence,
  ): Promise<LinearizabilityResult> {
    const { initially: _, onViolation, limits, ...options } = this.#options;
    const timeMs = this.#deadline - performance.now();
    if (timeMs <= 0) return unknown(exhaustion('time', undefined, limits), count(this.#history));
    const result = await checkOneMeaningInParallel(operations, {
      ...options,
      initial,
      limits: { ...limits, timeMs },
      ...(evidence === undefined ? {} : { evidence }),
      ...(onViolation === undefined || evidence === 'none'
        ? {}
        : { onViolation: (found) => onViolation({ ...found, examined: this.#examined() }) }),
    });
    this.#configurations += result.examined.configurations;
    this.#mostHeld = Math.max(this.#mostHeld, result.examined.mostHeld);
    return result;
  }

  /**
   * Is there an order that explains these operations? If a limit was reached, the whole history is undecided unless a
   * violation follows.
   */
  #isLinearizable({ verdict, reason }: LinearizabilityResult): boolean {
    if (verdict === 'valid') this.#hasAnswers = true;
    if (verdict === 'valid' || reason?.kind === 'vacuous') return true;
    const { limits } = this.#options;
    this.#undecided ??= unknown(
      exhaustion(reason?.kind === 'memory-limit' ? 'memory' : 'time', undefined, limits),
      count(this.#history),
    );
    return false;
  }

  #violation(result: LinearizabilityResult, initial: unknown): FromInitialResult {
    return { ...result, examined: this.#examined(), initialStates: new Map([[result.key, initial]]) };
  }

  #examined(): LinearizabilityResult['examined'] {
    return { ...count(this.#history), configurations: this.#configurations, mostHeld: this.#mostHeld };
  }
}

function onlyInitialStates(examined: LinearizabilityResult['examined']): LinearizabilityResult {
  const message =
    'Nothing to judge: the initial state is unknown, and some initial state would explain any result of these operations.';
  return unknown({ kind: 'vacuous', message }, examined);
}

function tooManyStates(key: string | undefined): LinearizabilityResult {
  const message = `Undecided: the initial state${key === undefined ? '' : ` of key ${shortValue(key)}`} could be one of too many.`;
  return unknown({ kind: 'vacuous', message }, nothingExamined);
}

/** The operations on each group of keys, in the order of the history. */
function operationsOfParts<S>(
  { operations, calls }: PartitionedHistory,
  { model }: FromInitialStates<S>,
  parts: readonly (readonly (string | undefined)[])[],
): readonly (readonly Operation[])[] {
  const partOf = new Map(parts.flatMap((keys, part) => keys.map((key) => [key, part] as const)));
  const found: Operation[][] = parts.map(() => []);
  for (const [position, operation] of operations.entries()) {
    const call = calls.callAt[position] as number;
    if (call === -1) continue;
    const completion = calls.completions[call] as number;
    const key = keyOf(
      operations[calls.invocations[call] as number] as Operation,
      completion === -1 ? undefined : operations[completion],
    );
    const part = partOf.get(model.partition === undefined ? key : undefined);
    if (part !== undefined) found[part]?.push(operation);
  }
  return found;
}
