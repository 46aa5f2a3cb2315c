/**
 * Decides linearizability by a forward search over events (just-in-time linearization, Lowe, "Testing for
 * linearizability", 2017, §4).
 *
 * The search walks the events in real-time order and keeps every configuration that explains the results so far. At an
 * invocation, the operation becomes available. At a completion, the search extends each configuration by open
 * operations until the completing operation has taken effect, and drops configurations where that is impossible. If
 * none is left, the history is not linearizable, and this completion is the first that can't be explained. The search
 * linearizes an operation only when a completion needs it, because an open operation can still take effect later.
 * `expansion.ts` extends the configurations, and explains which orders it skips.
 */
import type { Budget } from '../budget.ts';
import { AVAILABLE, Configurations } from './configurations.ts';
import { Expansion } from './expansion.ts';
import { NEVER, OVERWRITE, type Problem, READ } from './problem.ts';
import type { Trace } from './trace.ts';
import { Window } from './window.ts';

export type SearchOutcome =
  | {
      readonly outcome: 'linearizable';
      readonly configurations: number;
      readonly mostHeld: number;
      readonly partials: readonly Partial[];
    }
  /** `event`: position of the first completion that no configuration survives. */
  | {
      readonly outcome: 'not-linearizable';
      readonly event: number;
      readonly configurations: number;
      readonly mostHeld: number;
      readonly partials: readonly Partial[];
    }
  /** No kept configuration survives this completion, but one that the search gave up might have survived. */
  | {
      readonly outcome: 'too-narrow';
      readonly event: number;
      readonly configurations: number;
      readonly mostHeld: number;
    }
  | {
      readonly outcome: 'exhausted';
      readonly reason: 'time' | 'memory';
      readonly configurations: number;
      readonly mostHeld: number;
    };

/** A last configuration of the search: its state, and the steps that led to it. */
export interface Partial {
  readonly trace: Trace | undefined;
  readonly state: number;
}

export interface SearchOptions {
  readonly budget: Budget;
  /** Records the steps that lead to each configuration. Needed for evidence; makes the search slower. */
  readonly traced?: boolean;
  /** After each completion, keeps at most this many configurations, the most promising ones. Default: all. */
  readonly width?: number;
}

export function search(problem: Problem, options: SearchOptions): SearchOutcome {
  return new Search(problem, options).run();
}

interface WaitingCall {
  readonly operation: number;
  /** Position of its invocation. */
  readonly event: number;
}

export class Search {
  readonly #problem: Problem;
  readonly #traced: boolean;
  readonly #width: number;
  readonly #window: Window;
  readonly #expansion: Expansion;
  #current: Configurations;
  #survivors: Configurations;
  /** Action → slots of its open `info` operations. Such operations are interchangeable. */
  readonly #infoSlots = new Map<number, number[]>();
  /**
   * Action → its open `info` operations without a slot. One gets a slot when a configuration has used all slots of the
   * action.
   */
  readonly #infoWaiting = new Map<number, WaitingCall[]>();
  #completionsSeen = 0;
  /** The first event that the search has not processed. */
  #nextEvent = 0;
  /** The largest number of configurations held between two events. */
  #mostHeld = 1;
  /** The search has given up some configurations because of `width`. */
  #isNarrowed = false;

  constructor(problem: Problem, { budget, traced = false, width = Number.POSITIVE_INFINITY }: SearchOptions) {
    this.#problem = problem;
    this.#traced = traced;
    this.#width = width;
    this.#window = new Window(problem);
    this.#current = new Configurations(1, traced);
    this.#survivors = new Configurations(1, traced);
    const needsMoreInfo = (slot: number, row: Int32Array): boolean => this.#needsMoreInfo(slot, row);
    this.#expansion = new Expansion(problem, this.#window, { budget, traced, needsMoreInfo });
    const row = new Int32Array(this.#current.stride);
    for (const state of problem.initialStates) {
      row[0] = state;
      row[1] = -1;
      this.#current.insert(row, 0, undefined);
    }
  }

  /**
   * Processes all events of the problem. After `linearizable`, the caller may add events to the problem and call `run`
   * again.
   */
  run(): SearchOutcome {
    const { events } = this.#problem;
    for (let event = this.#nextEvent; event < events.length; event++) {
      const operation = (events[event] as number) >> 1;
      if (((events[event] as number) & 1) === 0) {
        this.#invoke(operation, event);
        continue;
      }
      const failure = this.#complete(operation, event);
      if (failure === undefined) continue;
      const examined = { configurations: this.#expansion.configurations, mostHeld: this.#mostHeld };
      if (failure !== 'none-left') return { outcome: 'exhausted', reason: failure, ...examined };
      if (this.#isNarrowed) return { outcome: 'too-narrow', event, ...examined };
      return {
        outcome: 'not-linearizable',
        event,
        ...examined,
        partials: [...this.#partials(this.#current), ...this.#expansion.partials()],
      };
    }
    this.#nextEvent = events.length;
    const { configurations } = this.#expansion;
    return {
      outcome: 'linearizable',
      configurations,
      mostHeld: this.#mostHeld,
      partials: this.#partials(this.#current),
    };
  }

  #partials(set: Configurations): Partial[] {
    return this.#traced ? [...set.partials()] : [];
  }

  // --- Invocations
  // -------------------------------------------------------------------------------------------------------------

  #invoke(operation: number, event: number): void {
    if (this.#problem.completedAt[operation] === NEVER) {
      const action = this.#problem.actions[operation] as number;
      const slots = this.#infoSlots.get(action);
      if (slots !== undefined && this.#anyIsAvailableEverywhere(slots)) {
        const waiting = this.#infoWaiting.get(action);
        const call = { operation, event };
        this.#window.hasWaitingInfo = true;
        if (waiting === undefined) this.#infoWaiting.set(action, [call]);
        else waiting.push(call);
        return;
      }
    }
    this.#open({ operation, event });
  }

  #open({ operation, event }: WaitingCall): void {
    if (this.#window.full) this.#widen();
    const slot = this.#window.open(operation, event);
    const action = this.#problem.actions[operation] as number;
    this.#expansion.addAction(action);
    const { space } = this.#problem;
    const nature = this.#window.slotNature[slot];
    const obliged = this.#problem.obliged[operation] === 1;
    const { rows, count, stride, words, traces } = this.#current;
    const word = AVAILABLE + (slot >> 5);
    const bit = 1 << (slot & 31);
    for (let at = 0; at < count; at++) {
      const base = at * stride;
      if (nature !== READ) rows[base + word] = (rows[base + word] as number) | bit;
      if (!obliged) continue;
      const state = rows[base] as number;
      if (space.next(state, action) !== state) rows[base + words + word] = (rows[base + words + word] as number) | bit;
      else if (traces !== undefined) {
        const how = nature === READ ? 'applied' : 'explained';
        traces[at] = { operation, how, overwrites: nature === OVERWRITE, previous: traces[at] };
      }
    }
    if (this.#problem.completedAt[operation] === NEVER) {
      const slots = this.#infoSlots.get(action);
      if (slots === undefined) this.#infoSlots.set(action, [slot]);
      else slots.push(slot);
    }
  }

  #widen(): void {
    this.#window.widen();
    const { words } = this.#window;
    this.#current = this.#current.widened(words);
    this.#survivors = new Configurations(words, this.#traced);
    this.#expansion.widen(words);
  }

  // --- Completions
  // -------------------------------------------------------------------------------------------------------------

  #complete(operation: number, event: number): 'none-left' | 'time' | 'memory' | undefined {
    const window = this.#window;
    const slot = window.slotOf[operation] as number;
    if (!this.#isDoneEverywhere(slot)) {
      for (;;) {
        const stopped = this.#expansion.complete(slot, event, this.#current, this.#survivors);
        if (stopped === undefined) break;
        if (typeof stopped === 'string') return stopped;
        // A configuration can use one more of the waiting `info` operations. `#current` is unchanged, so open that
        // operation and try again.
        this.#open(this.#infoWaiting.get(stopped.wanted)?.shift() as WaitingCall);
      }
      if (this.#survivors.live === 0) return 'none-left';
      this.#survivors.compact();
      if (this.#survivors.count > this.#width) {
        this.#survivors.keepPromising(this.#width);
        this.#isNarrowed = true;
      }
      this.#mostHeld = Math.max(this.#mostHeld, this.#survivors.count);
      [this.#current, this.#survivors] = [this.#survivors, this.#current];
    }
    window.close(slot);
    this.#closeUsedInfo();
    return undefined;
  }

  /** True if no configuration still has the operation in this slot as needed or available. */
  #isDoneEverywhere(slot: number): boolean {
    const { rows, count, stride, words } = this.#current;
    const word = AVAILABLE + (slot >> 5);
    const bit = 1 << (slot & 31);
    for (let at = 0; at < count; at++) {
      if ((((rows[at * stride + word] as number) | (rows[at * stride + words + word] as number)) & bit) !== 0)
        return false;
    }
    return true;
  }

  // --- `info` operations
  // -------------------------------------------------------------------------------------------------------

  /**
   * True if every configuration can still use one of these slots. Then one more operation of the same action can wait.
   */
  #anyIsAvailableEverywhere(slots: readonly number[]): boolean {
    const { rows, count, stride } = this.#current;
    for (let at = 0; at < count; at++) {
      if (!slots.some((slot) => ((rows[at * stride + AVAILABLE + (slot >> 5)] as number) & (1 << (slot & 31))) !== 0))
        return false;
    }
    return true;
  }

  /**
   * True if `row` has used all slots with the action of `slot`, and more operations with this action wait for a slot.
   */
  #needsMoreInfo(slot: number, row: Int32Array): boolean {
    const action = this.#window.slotAction[slot] as number;
    if ((this.#infoWaiting.get(action)?.length ?? 0) === 0) return false;
    for (const other of this.#infoSlots.get(action) ?? []) {
      if (((row[AVAILABLE + (other >> 5)] as number) & (1 << (other & 31))) !== 0) return false;
    }
    return true;
  }

  /** Once every 32 completions, frees the slots of `info` operations that every configuration has used. */
  #closeUsedInfo(): void {
    if (this.#infoSlots.size === 0 || (++this.#completionsSeen & 31) !== 0) return;
    for (const [action, slots] of this.#infoSlots) {
      const kept = slots.filter((slot) => !this.#isDoneEverywhere(slot));
      if (kept.length === slots.length) continue;
      for (const slot of slots) if (!kept.includes(slot)) this.#window.close(slot);
      if (kept.length > 0) this.#infoSlots.set(action, kept);
      else this.#infoSlots.delete(action);
    }
  }
}
