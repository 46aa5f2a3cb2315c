/**
 * Incremental just-in-time linearization judges a history while it is being recorded. It processes each operation once,
 * so it finds a violation soon after it happened, in a history of any length.
 *
 * The meaning of an operation depends on its outcome, and that outcome affects which results other operations can have.
 * So the search only processes events before the *horizon*: the invocation of the oldest operation that is still open.
 * Clients have a timeout, which limits how long a violation can stay unnoticed.
 */
import { NEMESIS, type Operation, type Process } from '../../../core/history/index.ts';
import type { CheckLimits } from '../../checker.ts';
import { type Budget, budgetOf } from '../budget.ts';
import { nameOperation } from '../counterexample/counterexample.ts';
import { hasOneMeaning, type MeaningOptions } from '../meanings.ts';
import { provesSomething } from '../prepare/answers.ts';
import { clientOf, FAIL, type HistoryProblem, IDLE, INFO, OK, problemWith, RETIRED } from '../prepare/calls.ts';
import { isObservedMismatch, judgedCall, type Reading, subjectOf, unknownFunction } from '../prepare/semantics.ts';
import type { LinearizabilityOptions, LinearizabilityResult, UnknownReason } from '../result.ts';
import {
  type Examined,
  exhaustion,
  linearizable,
  notAHistory,
  nothingRead,
  notLinearizable,
  unclearOrder,
  unknown,
  vacuous,
} from '../verdicts.ts';
import { WatchedObject } from './watched-object.ts';

/** One operation. It is in the queue twice: for its invocation and for its completion. */
interface RecordedCall<S> {
  readonly position: number;
  readonly invocation: Operation;
  completion: Operation | undefined;
  /** `undefined` while the operation is open. */
  outcome: number | undefined;
  /** A number that grows with the time of the completion. -1 while the operation is open. */
  completed: number;
  /** The object that the operation constrains, if any. */
  object: WatchedObject<S> | undefined;
  /** Its number in `object`, once the search has processed its invocation. */
  operation: number | undefined;
}

/**
 * A linearizability check of a growing history. The caller appends each record in the order of time.
 *
 *     const online = new OnlineLinearizability({ model: models['cas-register'], limits: { timeMs: 5_000, memoryBytes: 1e9 } });
 *     for await (const operation of recorded) {
 *       const found = online.append(operation);
 *       if (found !== undefined) return found; // `invalid`; or `unknown`, if the history is inconsistent
 *     }
 *     return online.end();
 *
 * `limits.timeMs` is the longest time that one `append` may take, in milliseconds. `limits.memoryBytes` limits the
 * memory of all searches together, approximately. The check gives up an object that exceeds a limit (see `undecided`)
 * and continues with the others. If the state of an object grows with the history, as for a log or a set, each
 * operation on it takes more and more time.
 */
export class OnlineLinearizability<S> {
  readonly #reading: Reading<S>;
  readonly #initial: unknown;
  readonly #meanings: MeaningOptions<S>;
  readonly #limits: CheckLimits;
  readonly #functions: ReadonlySet<string>;
  readonly #open = new Map<Process, RecordedCall<S>>();
  /** Processes whose last operation ended as `info`. Not part of `#open`, because deleting from a large map is slow. */
  readonly #retired = new Set<Process>();
  readonly #objects = new Map<string | undefined, WatchedObject<S>>();
  readonly #undecided = new Map<string | undefined, UnknownReason>();
  /** Key → the first operation on it that has two meanings. The search tries only one of them. */
  readonly #unclear = new Map<string | undefined, Operation>();
  /** Events in real-time order. Those before `#next` have been processed. */
  #queue: RecordedCall<S>[] = [];
  #next = 0;
  /**
   * Completions at the current time. Intervals are closed, so completions come after all invocations of the same time.
   */
  #completing: RecordedCall<S>[] = [];
  #time = Number.NEGATIVE_INFINITY;
  /**
   * False: a client began an operation at the very time at which its previous one ended. Here the two count as
   * concurrent, though they aren't.
   */
  #isOrderExact = true;
  /** Some result could have been wrong. */
  #hasAnswers = false;
  #position = 0;
  #counts = { operations: 0, ok: 0, fail: 0, constraining: 0 };
  #answer: LinearizabilityResult | undefined;
  #budget: Budget;

  constructor(options: Omit<LinearizabilityOptions<S>, 'evidence'>) {
    const { model, initial, limits, nilReads = 'value', failedCas = 'ignore' } = options;
    this.#meanings = options;
    // `finer` partitions don't apply: only at the end is it known that the history has none of the functions they
    // exclude.
    this.#reading = { model, semantics: { nilReads, failedCas }, partitionBy: model.partition?.bind(model) };
    this.#initial = initial;
    this.#limits = limits;
    this.#functions = new Set(model.functions);
    this.#budget = budgetOf(limits);
  }

  /** Key → why the check gave up this object. `checkLinearizable` may still decide it. */
  get undecided(): ReadonlyMap<string | undefined, UnknownReason> {
    return this.#undecided;
  }

  /**
   * Returns a result as soon as later records can't change it, and the same result from then on. It is `invalid` with
   * the first impossible operation, or `unknown` if the history is inconsistent.
   */
  append(operation: Operation): LinearizabilityResult | undefined {
    const position = this.#position++;
    if (operation.process === NEMESIS || this.#answer !== undefined) return this.#answer;
    const open = this.#open.get(operation.process);
    const message =
      problemWith(operation, this.#time, open?.invocation ?? (this.#retired.has(operation.process) ? RETIRED : IDLE)) ??
      (this.#functions.has(operation.f) ? undefined : unknownFunction(this.#reading.model, operation.f));
    if (message !== undefined) return this.#stopAt({ position, index: operation.index, message });
    if (operation.time > this.#time) this.#endInstant();
    this.#time = operation.time;
    if (open === undefined && this.#completing.some(({ invocation }) => clientOf(invocation) === clientOf(operation)))
      this.#isOrderExact = false;
    if (open === undefined) this.#invoke(operation, position);
    else this.#complete(open, operation);
    return this.#judge();
  }

  /** The verdict on the whole history. Open operations count as `info`. Don't call `append` after this. */
  end(): LinearizabilityResult {
    for (const call of this.#open.values()) this.#settle(call, INFO);
    this.#open.clear();
    this.#endInstant();
    this.#answer = this.#judge() ?? this.#verdict();
    return this.#answer;
  }

  // --- Recording
  // ---------------------------------------------------------------------------------------------------------------

  #invoke(invocation: Operation, position: number): void {
    const call = {
      position,
      invocation,
      completion: undefined,
      outcome: undefined,
      completed: -1,
      object: undefined,
      operation: undefined,
    };
    this.#counts.operations++;
    this.#open.set(invocation.process, call);
    this.#queue.push(call);
  }

  #complete(call: RecordedCall<S>, completion: Operation): void {
    const { type, process } = completion;
    call.completion = completion;
    call.completed = this.#position;
    this.#open.delete(process);
    if (type === 'info') this.#retired.add(process);
    else this.#counts[type === 'ok' ? 'ok' : 'fail']++;
    this.#settle(call, type === 'ok' ? OK : type === 'fail' ? FAIL : INFO);
    if (call.object !== undefined && call.outcome !== INFO) this.#completing.push(call);
  }

  /** Sets the outcome of an operation, and finds the object that it constrains. */
  #settle(call: RecordedCall<S>, outcome: number): void {
    const { invocation, completion, position } = call;
    call.outcome = outcome;
    if (outcome === FAIL && !isObservedMismatch(completion as Operation, this.#reading.semantics)) return;
    const subject = subjectOf(judgedCall(invocation, completion, this.#reading), outcome, this.#reading);
    if (subject === undefined) return;
    if ('malformed' in subject) {
      this.#stopAt({ position, index: invocation.index, message: subject.malformed });
      return;
    }
    if (outcome !== INFO) {
      this.#counts.constraining++;
      this.#hasAnswers ||= provesSomething(this.#reading.model, judgedCall(invocation, completion, this.#reading));
    }
    if (!this.#unclear.has(subject.key) && !hasOneMeaning(invocation, completion, this.#meanings))
      this.#unclear.set(subject.key, invocation);
    if (!this.#undecided.has(subject.key)) call.object = this.#objectOf(subject.key);
  }

  #objectOf(key: string | undefined): WatchedObject<S> {
    const known = this.#objects.get(key);
    if (known !== undefined) return known;
    const exceeded: Budget['exceeded'] = (bytes) => {
      object.bytes = bytes();
      return this.#budget.exceeded(() => this.#bytes());
    };
    const object = new WatchedObject(key, this.#reading.model, this.#initial, { exceeded });
    this.#objects.set(key, object);
    return object;
  }

  #bytes(): number {
    let bytes = 0;
    for (const object of this.#objects.values()) bytes += object.bytes;
    return bytes;
  }

  #endInstant(): void {
    for (const call of this.#completing) this.#queue.push(call);
    this.#completing = [];
  }

  // --- Judging
  // -----------------------------------------------------------------------------------------------------------------

  /** Processes all events before the horizon. */
  #judge(): LinearizabilityResult | undefined {
    this.#budget = budgetOf(this.#limits);
    while (this.#answer === undefined && this.#next < this.#queue.length) {
      const call = this.#queue[this.#next] as RecordedCall<S>;
      if (call.outcome === undefined) break;
      this.#next++;
      if (call.object !== undefined && !this.#undecided.has(call.object.key)) this.#follow(call, call.object);
    }
    if (2 * this.#next > this.#queue.length) {
      this.#queue = this.#queue.slice(this.#next);
      this.#next = 0;
    }
    return this.#answer;
  }

  #follow(recorded: RecordedCall<S>, object: WatchedObject<S>): void {
    const { invocation, completion, operation, outcome, completed } = recorded;
    if (operation === undefined) {
      const call = judgedCall(invocation, completion, this.#reading);
      if (outcome === INFO) object.invokeInfo(call);
      else recorded.operation = object.invoke(call, completed);
      return;
    }
    const found = object.complete(operation);
    const unclear = this.#unclear.get(object.key);
    if (found.outcome === 'not-linearizable' && unclear !== undefined) {
      const message = `Undecided: the operation at index ${unclear.index} has two meanings. Pass the history to checkLinearizable, which tries both.`;
      this.#giveUp(object, { kind: 'vacuous', message });
    } else if (found.outcome === 'not-linearizable') {
      // Everything before this completion had a linearization, so this operation is the impossible one.
      const impossible = nameOperation(this.#reading.model, invocation, completion);
      this.#answer = notLinearizable(object.key, impossible, this.#examined());
    } else if (found.outcome === 'exhausted') this.#giveUp(object, exhaustion(found.reason, object.key, this.#limits));
  }

  #giveUp({ key }: WatchedObject<S>, reason: UnknownReason): void {
    this.#undecided.set(key, reason);
    this.#objects.delete(key);
  }

  #stopAt(problem: HistoryProblem): LinearizabilityResult {
    this.#answer = notAHistory(problem);
    return this.#answer;
  }

  #verdict(): LinearizabilityResult {
    const examined = this.#examined();
    if (examined.constraining === 0) return vacuous(examined);
    for (const reason of this.#undecided.values()) return unknown(reason, examined);
    if (!this.#isOrderExact) return unclearOrder(examined);
    return this.#hasAnswers ? linearizable(examined) : nothingRead(examined);
  }

  #examined(): Examined {
    const { operations, ok, fail, constraining } = this.#counts;
    let configurations = 0;
    let mostHeld = 0;
    for (const object of this.#objects.values()) {
      configurations += object.configurations;
      mostHeld = Math.max(mostHeld, object.mostHeld);
    }
    const info = operations - ok - fail;
    const partitions = this.#objects.size + this.#undecided.size;
    return { operations, ok, fail, info, constraining, partitions, configurations, mostHeld };
  }
}
