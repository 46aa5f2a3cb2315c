/**
 * Performs operations and decides their outcomes, even if the client throws or never settles. An outcome never claims
 * more than is known.
 */
import { isDefinite } from '../../../core/history/index.ts';
import { Deadlines } from './deadlines.ts';
import { thrownError } from './thrown.ts';
import type { Attempt, ClientOperation, Outcome, WorkloadClient } from './types.ts';

/** Time that a client has after its deadline to return an outcome of its own. After that the outcome is `timeout`. */
export const abortGraceMs = 100;

type Performer = Pick<WorkloadClient, 'begin' | 'invoke' | 'pureFunctions'>;

/** An operation in progress. */
interface Call {
  readonly isPure: boolean;
  readonly onOutcome: (outcome: Outcome) => void;
  attempt: Attempt | undefined;
  isAborted: boolean;
}

/** The operations in progress of one client. All have the same deadline. */
export class Calls {
  readonly #client: Performer;
  readonly #deadlineMs: number;
  readonly #open = new Set<Call>();
  readonly #deadlines: Deadlines<Call>;
  readonly #graces: Deadlines<Call>;

  constructor(client: Performer, deadlineMs: number) {
    this.#client = client;
    this.#deadlineMs = deadlineMs;
    this.#graces = new Deadlines(abortGraceMs, (call) => this.#settle(call, this.#timedOut()));
    this.#deadlines = new Deadlines(deadlineMs, (call) => {
      this.#graces.begin(call);
      call.isAborted = true;
      call.attempt?.abort(new Error(`no answer within ${deadlineMs} ms`));
    });
  }

  /** Starts an operation. `onOutcome` is called once, unless the operation is abandoned. */
  start(operation: ClientOperation, onOutcome: (outcome: Outcome) => void): void {
    const isPure = this.#client.pureFunctions.includes(operation.f);
    const call: Call = { isPure, onOutcome, attempt: undefined, isAborted: false };
    this.#open.add(call);
    this.#deadlines.begin(call);
    const settle = (outcome: Outcome): void => this.#settle(call, outcome);
    const fail = (error: unknown): void => settle(call.isAborted ? this.#timedOut() : clientThrew(error));
    try {
      call.attempt = this.#client.begin?.(operation, settle) ?? invoke(this.#client, operation, settle, fail);
    } catch (error) {
      fail(error);
    }
  }

  /** Aborts all operations in progress and ignores their outcomes. */
  abandon(): void {
    const abandoned = [...this.#open];
    this.#open.clear();
    this.#deadlines.clear();
    this.#graces.clear();
    for (const { attempt } of abandoned) attempt?.abort(new Error('the run was stopped'));
  }

  #settle(call: Call, outcome: Outcome): void {
    if (!this.#open.delete(call)) return;
    this.#deadlines.end(call);
    if (call.isAborted) this.#graces.end(call);
    call.onOutcome(withoutFalseClaims(outcome, call.isPure));
  }

  #timedOut(): Outcome {
    return { type: 'info', error: { code: 'timeout', message: `no answer within ${this.#deadlineMs} ms` } };
  }
}

/** For clients that return a promise. */
function invoke(
  client: Performer,
  operation: ClientOperation,
  onOutcome: (outcome: Outcome) => void,
  onError: (error: unknown) => void,
): Attempt {
  const controller = new AbortController();
  Promise.resolve(client.invoke(operation, controller.signal)).then(onOutcome, onError);
  return controller;
}

function clientThrew(error: unknown): Outcome {
  return { type: 'info', error: thrownError('connected', String(error)) };
}

/**
 * Corrects outcomes that claim too much: a `fail` without a definite error code becomes `info`. An operation that
 * changes nothing becomes `fail` after any error, because it had no effect.
 */
function withoutFalseClaims(outcome: Outcome, isPure: boolean): Outcome {
  if (outcome.type === 'ok') return outcome;
  return { ...outcome, type: isPure || (outcome.type === 'fail' && isDefinite(outcome.error.code)) ? 'fail' : 'info' };
}
