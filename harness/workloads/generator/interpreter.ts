/**
 * Runs a generator and keeps track of free and busy processes. The client runner uses it with real time and a real
 * target, the simulator with a virtual clock. Because both share this code, a simulated schedule behaves like a real
 * one.
 */
import { NEMESIS, type Operation, type Process } from '../../../core/history/index.ts';
import { timeLimit } from './limits.ts';
import { type Generator, type GeneratorContext, type GeneratorNote, type Invocation, nothing } from './types.ts';

export type Step =
  | { readonly kind: 'invoke'; readonly invocation: Invocation }
  /** Call `next` again after a completion, or at `until` (nanoseconds). */
  | { readonly kind: 'wait'; readonly until: number | undefined; readonly waiting: number }
  | { readonly kind: 'done' };

export interface InterpreterOptions {
  readonly generator: Generator;
  readonly concurrency: number;
  /** The lowest process number, a multiple of `concurrency`. Default: 0. */
  readonly firstProcess?: number | undefined;
  readonly onNote: (note: GeneratorNote, time: number) => void;
}

export class Interpreter {
  readonly #concurrency: number;
  readonly #onNote: InterpreterOptions['onNote'];
  #generator: Generator;
  /** The current process number of each worker. */
  #processes: readonly Process[];
  #free: readonly Process[];

  constructor(options: InterpreterOptions) {
    const { concurrency, firstProcess = 0 } = options;
    if (!Number.isInteger(concurrency) || concurrency < 1) {
      throw new RangeError(`expected a concurrency of at least 1, got ${concurrency}`);
    }
    this.#concurrency = concurrency;
    this.#onNote = options.onNote;
    this.#generator = options.generator;
    this.#processes = Array.from({ length: concurrency }, (_, worker) => firstProcess + worker);
    this.#free = this.#processes;
  }

  /** How many operations have not completed. */
  get open(): number {
    return this.#processes.length - this.#free.length;
  }

  /** The next step at `time`. After an invocation, the caller must call `invoked`, and later `completed`. */
  next(time: number): Step {
    for (;;) {
      const result = this.#generator.op(this.#context(time));
      if (result.kind === 'done') {
        this.#generator = nothing;
        return result;
      }
      this.#generator = result.next;
      switch (result.kind) {
        case 'note':
          this.#onNote(result.note, time);
          break;
        case 'pending':
          this.#mustProgress(result.until, time);
          return { kind: 'wait', until: result.until, waiting: result.waiting };
        case 'invoke':
          this.#take(result.invocation.process);
          return { kind: 'invoke', invocation: result.invocation };
      }
    }
  }

  invoked(event: Operation): void {
    this.#generator = this.#generator.update(this.#context(event.time), event);
  }

  completed(event: Operation): void {
    const { process } = event;
    // An `info` operation may still take effect, so its process can't begin another one. The worker continues with a
    // new process number.
    const successor = process !== NEMESIS && event.type === 'info' ? process + this.#concurrency : process;
    if (successor !== process) {
      this.#processes = this.#processes.map((current) => (current === process ? successor : current));
    }
    this.#free = [...this.#free, successor];
    this.#generator = this.#generator.update(this.#context(event.time), event);
  }

  /** Replaces a generator that has ended. The processes stay the same. */
  continueWith(generator: Generator): void {
    this.#generator = generator;
  }

  /**
   * Ends the generator. After this, `next` gives no operations, only notes, such as the number of arrivals that were
   * still waiting.
   */
  stop(): void {
    this.#generator = timeLimit(0, this.#generator);
  }

  #context(time: number): GeneratorContext {
    return { time, concurrency: this.#concurrency, processes: this.#processes, free: this.#free };
  }

  #take(process: Process): void {
    const position = this.#free.indexOf(process);
    if (position === -1) {
      throw new Error(`the generator gave an operation to process ${process}, which is not free`);
    }
    this.#free = this.#free.toSpliced(position, 1);
  }

  /** Throws if the generator waits for an event that can't come. The run would never end. */
  #mustProgress(until: number | undefined, time: number): void {
    if (until !== undefined && until <= time) {
      throw new Error(`the generator waits until ${until} ns, which is not after now (${time} ns)`);
    }
    if (until === undefined && this.open === 0) {
      throw new Error(
        'the generator waits for a completion though no operation is open, so the run would never end; ' +
          'does it need a process that the run does not have?',
      );
    }
  }
}
