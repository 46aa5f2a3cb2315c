/**
 * The window of open operations, as an allocator of slots in bit masks. Each open operation has a slot, and each slot
 * has a bit in the masks of the configurations. An operation frees its slot when it completes. So the length of a mask
 * depends on how many operations are open at a time, not on the length of the history.
 */
import { pooledBytes, pooledInts } from './pooled.ts';
import { NEVER, OVERWRITE, type Problem, READ, UPDATE } from './problem.ts';

/** How many earlier events the window caches `invokedBefore` for. */
const PASTS = 64;

export class Window {
  /** Words in a mask. Each word has 32 slots. */
  words = 1;
  /** Slot → operation, -1 when free. */
  slotOperation = pooledInts(32).fill(-1);
  slotAction = pooledInts(32);
  slotNature = pooledBytes(32);
  /** Slot → position of its operation's invocation. */
  slotInvokedAt = pooledInts(32);
  /** Operation → slot, or -1 when it is not open. */
  slotOf: Int32Array<ArrayBuffer>;
  /** Slots of the open operations that can change the state, in the order of their completions. */
  order = pooledInts(32);
  orderCount = 0;
  /** Mask of the slots whose operation overwrites the state. */
  overwrites = pooledInts(1);
  /** Some `info` operations are open without a slot (see `search.ts`). */
  hasWaitingInfo = false;
  /** Slots from this number on have never been used. */
  #top = 0;
  /** Slots below `#top` that are free. */
  #free: number[] = [];

  // Caches. An entry is valid if its stamp equals `#stamp`, which changes whenever an operation is opened or closed.
  // By state: the masks that `unchanging` and `updates` return.
  #unchanging = pooledInts(64);
  #updates = pooledInts(64);
  #stamps = pooledInts(64);
  #stamp = 1;
  // By earlier event: the results of `invokedBefore` and `earliestEquivalent`. Configurations refer to few such events
  // at a time.
  readonly #pastEvents = pooledInts(PASTS).fill(-1);
  readonly #pastStamps = pooledInts(PASTS);
  readonly #pastEquivalents = pooledInts(PASTS);
  #pasts = pooledInts(PASTS);
  readonly #problem: Problem;

  constructor(problem: Problem) {
    this.#problem = problem;
    this.slotOf = pooledInts(problem.actions.length).fill(-1);
  }

  /** No slot is free. Call `widen` before the next `open`. */
  get full(): boolean {
    return this.#free.length === 0 && this.#top === this.words * 32;
  }

  open(operation: number, invokedAt: number): number {
    const slot = this.#free.pop() ?? this.#top++;
    const action = this.#problem.actions[operation] as number;
    const nature = this.#problem.space.nature(action);
    this.slotOperation[slot] = operation;
    this.slotAction[slot] = action;
    this.slotNature[slot] = nature;
    this.slotInvokedAt[slot] = invokedAt;
    if (operation >= this.slotOf.length) this.slotOf = grown(this.slotOf, this.#problem.actions.length);
    this.slotOf[operation] = slot;
    if (nature !== READ) this.#queue(slot, this.#problem.completedAt[operation] as number);
    if (nature === OVERWRITE) this.overwrites[slot >> 5] = (this.overwrites[slot >> 5] as number) | (1 << (slot & 31));
    this.#stamp++;
    return slot;
  }

  close(slot: number): void {
    const operation = this.slotOperation[slot] as number;
    this.slotOperation[slot] = -1;
    this.slotOf[operation] = -1;
    this.overwrites[slot >> 5] = (this.overwrites[slot >> 5] as number) & ~(1 << (slot & 31));
    if (this.slotNature[slot] !== READ) {
      // The slot is mostly the first of a few. For so few, `indexOf` and `copyWithin` take longer than these loops.
      const { order } = this;
      let at = 0;
      while (order[at] !== slot) at++;
      for (this.orderCount--; at < this.orderCount; at++) order[at] = order[at + 1] as number;
    }
    this.#free.push(slot);
    this.#stamp++;
  }

  widen(): void {
    this.words++;
    const slots = this.words * 32;
    this.slotOperation = grown(this.slotOperation, slots).fill(-1, slots - 32);
    this.slotAction = grown(this.slotAction, slots);
    this.slotInvokedAt = grown(this.slotInvokedAt, slots);
    this.order = grown(this.order, slots);
    const natures = pooledBytes(slots);
    natures.set(this.slotNature);
    this.slotNature = natures;
    this.overwrites = grown(this.overwrites, this.words);
    this.#unchanging = pooledInts(this.#stamps.length * this.words);
    this.#updates = pooledInts(this.#stamps.length * this.words);
    this.#pasts = pooledInts(PASTS * this.words);
    this.#stamp++;
  }

  /**
   * Inserts the slot into `order`. Operations that never complete stay last, in the order in which they were opened.
   */
  #queue(slot: number, deadline: number): void {
    const { order, slotOperation } = this;
    const { completedAt } = this.#problem;
    let at = this.orderCount;
    if (deadline !== NEVER) {
      while (at > 0 && (completedAt[slotOperation[order[at - 1] as number] as number] as number) > deadline) {
        order[at] = order[at - 1] as number;
        at--;
      }
    }
    order[at] = slot;
    this.orderCount++;
  }

  /** Mask (word `word`) of the slots whose operation `state` accepts and that leaves it unchanged. */
  unchanging(state: number, word: number): number {
    if (state >= this.#stamps.length || this.#stamps[state] !== this.#stamp) this.#computeSteps(state);
    return this.#unchanging[state * this.words + word] as number;
  }

  /** Mask (word `word`) of the slots whose operation is an update that `state` accepts and that changes it. */
  updates(state: number, word: number): number {
    if (state >= this.#stamps.length || this.#stamps[state] !== this.#stamp) this.#computeSteps(state);
    return this.#updates[state * this.words + word] as number;
  }

  /** Mask (word `word`) of the slots whose operation was invoked before `event`. */
  invokedBefore(event: number, word: number): number {
    const at = event & (PASTS - 1);
    if (this.#pastEvents[at] !== event || this.#pastStamps[at] !== this.#stamp) this.#computePast(event, at);
    return this.#pasts[at * this.words + word] as number;
  }

  /**
   * The earliest event with the same `invokedBefore` as this one, or -1 if no operation in the window was invoked
   * before it. Configurations store this event, so that equivalent events compare as equal.
   */
  earliestEquivalent(event: number): number {
    if (event === -1 || this.hasWaitingInfo) return event;
    const at = event & (PASTS - 1);
    if (this.#pastEvents[at] !== event || this.#pastStamps[at] !== this.#stamp) this.#computePast(event, at);
    return this.#pastEquivalents[at] as number;
  }

  #computePast(event: number, at: number): void {
    let equivalent = -1;
    for (let word = 0; word < this.words; word++) {
      let invokedBefore = 0;
      const end = Math.min(this.#top, (word + 1) * 32);
      for (let slot = word * 32; slot < end; slot++) {
        const invokedAt = this.slotInvokedAt[slot] as number;
        if (this.slotOperation[slot] === -1 || invokedAt >= event) continue;
        invokedBefore |= 1 << (slot & 31);
        if (invokedAt >= equivalent) equivalent = invokedAt + 1;
      }
      this.#pasts[at * this.words + word] = invokedBefore;
    }
    this.#pastEvents[at] = event;
    this.#pastEquivalents[at] = equivalent;
    this.#pastStamps[at] = this.#stamp;
  }

  #computeSteps(state: number): void {
    if (state >= this.#stamps.length) this.#grow(state);
    const { space } = this.#problem;
    const base = state * this.words;
    for (let word = 0; word < this.words; word++) {
      let unchanging = 0;
      let updates = 0;
      const end = Math.min(this.#top, (word + 1) * 32);
      for (let slot = word * 32; slot < end; slot++) {
        if (this.slotOperation[slot] === -1) continue;
        const next = space.next(state, this.slotAction[slot] as number);
        if (next === state) unchanging |= 1 << (slot & 31);
        else if (next !== -1 && this.slotNature[slot] === UPDATE) updates |= 1 << (slot & 31);
      }
      this.#unchanging[base + word] = unchanging;
      this.#updates[base + word] = updates;
    }
    this.#stamps[state] = this.#stamp;
  }

  #grow(state: number): void {
    const length = Math.max(state + 1, this.#stamps.length * 2);
    this.#stamps = grown(this.#stamps, length);
    this.#unchanging = grown(this.#unchanging, length * this.words);
    this.#updates = grown(this.#updates, length * this.words);
  }

  bytes(): number {
    return this.#unchanging.byteLength * 3 + this.slotOf.byteLength;
  }
}

function grown(from: Int32Array<ArrayBuffer>, length: number): Int32Array<ArrayBuffer> {
  const to = pooledInts(length);
  to.set(from);
  return to;
}
