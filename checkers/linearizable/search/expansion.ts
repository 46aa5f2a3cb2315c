/**
 * The step of just-in-time linearization, with partial-order reduction: extends configurations at a completion, until
 * the completing operation (the *target*) has taken effect. Other open operations take effect before it only where that
 * can help.
 *
 * The expansion skips many orders. Why it loses no linearization:
 * 1. An operation that the current state accepts and that leaves it unchanged is explained at once, without a new
 *    branch. A read is then finished. A write of the current value is no longer needed, but stays available, because
 *    its effect may be useful later.
 * 2. When an overwrite takes effect, every other open overwrite could have taken effect just before it, without a
 *    visible trace. So none of them is needed any more.
 * 3. Consider a sequence of operations that begins with an overwrite and is followed by another overwrite. No operation
 *    outside the sequence sees its states: the sequence is *hidden*. It can take effect before *any* later overwrite,
 *    if all its operations are open at that point. So the expansion never tries such a sequence in advance. It tries
 *    one when an operation of the sequence completes, and puts it before the last overwrite, which leaves the current
 *    state unchanged. Visibly, the expansion tries only updates of the current state, then at most one overwrite, then
 *    updates of the new state.
 * 4. Of several available operations with the same action, the expansion uses the one that is least useful later.
 *    Operation A is at most as useful as B if A completes earlier, A is needed if B is, and A could not be hidden
 *    before the last overwrite if B could not. Every linearization that uses B now and A later also works the other way
 *    round.
 */

import type { Budget } from '../budget.ts';
import { AVAILABLE, Configurations } from './configurations.ts';
import { pooledInts } from './pooled.ts';
import { NEVER, OVERWRITE, type Problem, READ, UPDATE } from './problem.ts';
import type { Trace } from './trace.ts';
import { traceApplied, traceHidden } from './tracing.ts';
import type { Window } from './window.ts';

export interface ExpansionOptions {
  readonly budget: Budget;
  readonly traced: boolean;
  /** Has `row` used the last slot with the action of `slot`, while more such `info` operations wait for a slot? */
  readonly needsMoreInfo: (slot: number, row: Int32Array) => boolean;
}

/** Why an expansion stopped early: a limit, or `wanted`, the action of an `info` operation that needs a slot first. */
export type Stopped = 'time' | 'memory' | { readonly wanted: number };

export class Expansion {
  readonly #problem: Problem;
  readonly #window: Window;
  readonly #budget: Budget;
  readonly #traced: boolean;
  readonly #needsMoreInfo: ExpansionOptions['needsMoreInfo'];
  #survivors: Configurations;
  /** Configurations in which the target has not taken effect and no overwrite was tried at this completion. */
  #before: Configurations;
  /** Configurations in which the target has not taken effect and one overwrite was tried at this completion. */
  #after: Configurations;
  /** Hidden sequences that don't contain the target yet. The state of a row is the state within the sequence. */
  #hiddenSequences: Configurations;
  #row: Int32Array;
  #hiddenRow: Int32Array;
  #target = 0;
  #event = 0;
  /**
   * Action → the ranks of its operations that have been tried (see `#isTried`). Valid only if `#triedSerial` equals
   * `#serial`.
   */
  #tried = pooledInts(64);
  #triedSerial = pooledInts(64);
  #serial = 0;
  #stopped: Stopped | undefined;
  #steps = 0;
  /** Configurations examined so far. */
  configurations = 0;

  constructor(problem: Problem, window: Window, { budget, traced, needsMoreInfo }: ExpansionOptions) {
    this.#problem = problem;
    this.#window = window;
    this.#budget = budget;
    this.#traced = traced;
    this.#needsMoreInfo = needsMoreInfo;
    this.#survivors = new Configurations(1, traced);
    this.#before = this.#survivors;
    this.#after = this.#survivors;
    this.#hiddenSequences = this.#survivors;
    this.#row = pooledInts(0);
    this.#hiddenRow = this.#row;
    this.widen(1);
  }

  widen(words: number): void {
    this.#before = new Configurations(words, this.#traced);
    this.#after = new Configurations(words, this.#traced);
    this.#hiddenSequences = new Configurations(words, this.#traced);
    this.#row = pooledInts(this.#before.stride);
    this.#hiddenRow = pooledInts(this.#before.stride);
  }

  /** Makes room for an action. Call this before an operation with the action becomes available. */
  addAction(action: number): void {
    if (action < this.#tried.length) return;
    const length = Math.max(action + 1, this.#tried.length * 2);
    this.#tried = pooledInts(length);
    this.#triedSerial = pooledInts(length);
    this.#serial = 0;
  }

  bytes(): number {
    return this.#before.bytes() + this.#after.bytes() + this.#hiddenSequences.bytes() + this.#survivors.bytes();
  }

  *partials(): ReturnType<Configurations['partials']> {
    yield* this.#before.partials();
    yield* this.#after.partials();
  }

  /**
   * Fills `survivors` with the configurations that follow from `current` when the operation in slot `target` completes
   * at `event`.
   */
  complete(target: number, event: number, current: Configurations, survivors: Configurations): Stopped | undefined {
    this.#target = target;
    this.#event = event;
    this.#survivors = survivors;
    this.#stopped = undefined;
    survivors.clear();
    this.#before.clear();
    this.#after.clear();
    for (let at = 0; at < current.count; at++) {
      this.#begin(current, at);
      if (this.#stopped !== undefined) return this.#stopped;
    }
    for (const stage of [this.#before, this.#after]) {
      for (let at = 0; at < stage.count; at++) {
        if (!stage.isDropped(at)) this.#expand(stage, at);
        this.configurations++;
        if (this.#stopped !== undefined) return this.#stopped;
      }
    }
    return undefined;
  }

  /**
   * Begins with a configuration as it was before the completion. It may survive unchanged, with a hidden sequence, or
   * after an expansion.
   */
  #begin(current: Configurations, at: number): void {
    const { rows, stride, words, traces } = current;
    const base = at * stride;
    rows[base + 1] = this.#window.earliestEquivalent(rows[base + 1] as number);
    const word = AVAILABLE + (this.#target >> 5);
    const bit = 1 << (this.#target & 31);
    const nature = this.#window.slotNature[this.#target];
    const needed = ((rows[base + words + word] as number) & bit) !== 0;
    const available = ((rows[base + word] as number) & bit) !== 0;
    if (!needed) {
      const row = this.#row;
      for (let i = 0; i < stride; i++) row[i] = rows[base + i] as number;
      row[word] = (row[word] as number) & ~bit;
      this.#survivors.insert(row, 0, traces?.[at]);
      if (!available) return;
    }
    // The target is needed, or this is its last chance to take effect.
    this.#before.insert(rows, base, traces?.[at]);
    if (
      rows[base + 1] !== -1 &&
      (this.#window.invokedBefore(rows[base + 1] as number, this.#target >> 5) & bit) !== 0
    ) {
      this.#tryHidden(rows, base, nature === OVERWRITE, traces?.[at]);
    }
  }

  // --- Visible operations
  // ------------------------------------------------------------------------------------------------------

  #expand(stage: Configurations, at: number): void {
    const window = this.#window;
    const { order, orderCount, slotAction, slotNature } = window;
    const { stride, words } = stage;
    const base = at * stride;
    const overwritten = stage.rows[base + 1] as number;
    const mayOverwrite = stage === this.#before;
    const targetOverwrites = slotNature[this.#target] === OVERWRITE;
    if (targetOverwrites && !mayOverwrite) return;
    this.#serial++;
    for (let i = 0; i < orderCount; i++) {
      const slot = order[i] as number;
      const overwrites = slotNature[slot] === OVERWRITE;
      // If the target is an overwrite, it would hide any other overwrite before it.
      if (overwrites && (!mayOverwrite || (targetOverwrites && slot !== this.#target))) continue;
      const { rows } = stage;
      const word = AVAILABLE + (slot >> 5);
      const bit = 1 << (slot & 31);
      if (((rows[base + word] as number) & bit) === 0) continue;
      const state = rows[base] as number;
      const action = slotAction[slot] as number;
      const next = this.#problem.space.next(state, action);
      if (next === -1 || (next === state && !overwrites && slot !== this.#target)) continue;
      if (overwrites) {
        if (this.#isTried(action, 3)) continue;
      } else {
        const needed = ((rows[base + words + word] as number) & bit) !== 0;
        const invokedBefore = overwritten !== -1 && (window.invokedBefore(overwritten, slot >> 5) & bit) !== 0;
        if (this.#isTried(action, (needed ? 2 : 0) | (invokedBefore ? 0 : 1))) continue;
      }
      this.#apply(stage, base, at, slot, next);
      if (this.#stopped !== undefined) return;
    }
  }

  /**
   * Was another operation of this action tried that is at most as useful later? In `rank`, bit 1 means that the
   * operation is needed,and bit 0 that it can't be hidden before the last overwrite. Callers pass operations in the
   * order of their completions.
   */
  #isTried(action: number, rank: number): boolean {
    const seen = this.#triedSerial[action] === this.#serial ? (this.#tried[action] as number) : 0;
    // Bit `r` of `seen`: an operation of rank `r` was tried. It counts if `r` has all the bits of `rank`.
    if (((seen >> rank) & (supersets[rank] as number)) !== 0) return true;
    this.#triedSerial[action] = this.#serial;
    this.#tried[action] = seen | (1 << rank);
    return false;
  }

  /** Lets the operation in `slot` take effect, which leads to the state `next`. Stores the resulting configuration. */
  #apply(stage: Configurations, base: number, at: number, slot: number, next: number): void {
    const window = this.#window;
    const { rows, words, traces } = stage;
    const row = this.#row;
    const overwrites = window.slotNature[slot] === OVERWRITE;
    row[0] = next;
    row[1] = overwrites ? this.#event : (rows[base + 1] as number);
    let enabledUpdates = 0;
    for (let i = 0; i < words; i++) {
      let available = rows[base + AVAILABLE + i] as number;
      let needed = rows[base + AVAILABLE + words + i] as number;
      if (i === slot >> 5) {
        available &= ~(1 << (slot & 31));
        needed &= ~(1 << (slot & 31));
      }
      if (overwrites) needed &= ~(window.overwrites[i] as number);
      needed &= ~window.unchanging(next, i);
      enabledUpdates |= available & window.updates(next, i);
      row[AVAILABLE + i] = available;
      row[AVAILABLE + words + i] = needed;
    }
    if (this.#isBudgetExceeded() || this.#usesLastInfo(slot, row)) return;
    const targetWord = AVAILABLE + (this.#target >> 5);
    const targetBit = 1 << (this.#target & 31);
    const targetNature = window.slotNature[this.#target];
    const isLinearizable = ((row[words + targetWord] as number) & targetBit) === 0;
    const done = slot === this.#target || (isLinearizable && targetNature === READ);
    if (overwrites && enabledUpdates === 0 && !done) return;
    const trace =
      traces === undefined ? undefined : traceApplied(window, { rows, base, words }, slot, next, traces[at]);
    if (done) {
      this.#survivors.insert(row, 0, trace);
      return;
    }
    (overwrites ? this.#after : stage).insert(row, 0, trace);
    // An update that does not change this state may take effect here. The search also keeps it open, for an effect in
    // another state.
    if (isLinearizable && targetNature === UPDATE) {
      row[targetWord] = (row[targetWord] as number) & ~targetBit;
      this.#survivors.insert(row, 0, trace);
    }
  }

  // --- Hidden sequences, before the last overwrite
  // -----------------------------------------------------------------------------

  /**
   * Tries hidden sequences that contain the target. All their operations were open when the last overwrite took effect.
   */
  #tryHidden(rows: Int32Array, base: number, targetBegins: boolean, trace: Trace | undefined): void {
    const window = this.#window;
    const { order, orderCount, slotAction, slotNature } = window;
    const visibleState = rows[base] as number;
    const overwritten = rows[base + 1] as number;
    this.#hiddenSequences.clear();
    this.#serial++;
    for (let i = 0; i < orderCount; i++) {
      const slot = order[i] as number;
      if (slotNature[slot] !== OVERWRITE || (targetBegins && slot !== this.#target)) continue;
      const bit = 1 << (slot & 31);
      if (((rows[base + AVAILABLE + (slot >> 5)] as number) & window.invokedBefore(overwritten, slot >> 5) & bit) === 0)
        continue;
      if (this.#isTried(slotAction[slot] as number, 0)) continue;
      this.#applyHidden(
        rows,
        base,
        slot,
        this.#problem.space.next(visibleState, slotAction[slot] as number),
        visibleState,
        trace,
      );
      if (this.#stopped !== undefined) return;
    }
    for (let at = 0; at < this.#hiddenSequences.count; at++) {
      if (this.#hiddenSequences.isDropped(at)) continue;
      this.#extendHidden(at, visibleState);
      this.configurations++;
      if (this.#stopped !== undefined) return;
    }
  }

  #extendHidden(at: number, visibleState: number): void {
    const window = this.#window;
    const { order, orderCount, slotAction, slotNature } = window;
    const { stride, words } = this.#hiddenSequences;
    const base = at * stride;
    this.#serial++;
    for (let i = 0; i < orderCount; i++) {
      const slot = order[i] as number;
      if (slotNature[slot] !== UPDATE) continue;
      const { rows, traces } = this.#hiddenSequences;
      const word = AVAILABLE + (slot >> 5);
      const bit = 1 << (slot & 31);
      if (((rows[base + word] as number) & window.invokedBefore(rows[base + 1] as number, slot >> 5) & bit) === 0)
        continue;
      const state = rows[base] as number;
      const next = this.#problem.space.next(state, slotAction[slot] as number);
      if (next === -1 || (next === state && slot !== this.#target)) continue;
      const needed = ((rows[base + words + word] as number) & bit) !== 0;
      if (this.#isTried(slotAction[slot] as number, needed ? 2 : 0)) continue;
      this.#applyHidden(rows, base, slot, next, visibleState, traces?.[at]);
      if (this.#stopped !== undefined) return;
    }
  }

  /**
   * Appends the operation in `slot` to a hidden sequence. If the sequence then contains the target, the configuration
   * survives.
   */
  #applyHidden(
    rows: Int32Array,
    base: number,
    slot: number,
    next: number,
    visibleState: number,
    trace: Trace | undefined,
  ): void {
    const window = this.#window;
    const { stride, words } = this.#hiddenSequences;
    const row = this.#hiddenRow;
    const overwritten = rows[base + 1] as number;
    for (let i = 0; i < stride; i++) row[i] = rows[base + i] as number;
    row[0] = next;
    let enabledUpdates = 0;
    for (let i = 0; i < words; i++) {
      const own = i === slot >> 5 ? ~(1 << (slot & 31)) : -1;
      const invokedBefore = window.invokedBefore(overwritten, i);
      const available = (row[AVAILABLE + i] as number) & own;
      row[AVAILABLE + i] = available;
      row[AVAILABLE + words + i] =
        (row[AVAILABLE + words + i] as number) & own & ~(window.unchanging(next, i) & invokedBefore);
      enabledUpdates |= available & invokedBefore & window.updates(next, i);
    }
    if (this.#isBudgetExceeded() || this.#usesLastInfo(slot, row)) return;
    const targetWord = AVAILABLE + (this.#target >> 5);
    const targetBit = 1 << (this.#target & 31);
    const targetNature = window.slotNature[this.#target];
    const isLinearizable = ((row[words + targetWord] as number) & targetBit) === 0;
    const hiddenTrace = this.#traced ? traceHidden(window, { rows, base, words }, slot, next, trace) : undefined;
    if (enabledUpdates !== 0) this.#hiddenSequences.insert(row, 0, hiddenTrace);
    const isTargetHidden =
      targetNature === UPDATE ? ((row[targetWord] as number) & targetBit) === 0 || isLinearizable : isLinearizable;
    if (!isTargetHidden) return;
    row[0] = visibleState;
    row[targetWord] = (row[targetWord] as number) & ~targetBit;
    this.#survivors.insert(row, 0, hiddenTrace);
  }

  // --- Both
  // --------------------------------------------------------------------------------------------------------------------

  #usesLastInfo(slot: number, row: Int32Array): boolean {
    if (
      this.#problem.completedAt[this.#window.slotOperation[slot] as number] !== NEVER ||
      !this.#needsMoreInfo(slot, row)
    )
      return false;
    this.#stopped = { wanted: this.#window.slotAction[slot] as number };
    return true;
  }

  /** Checks the limits once every 512 steps. */
  #isBudgetExceeded(): boolean {
    if ((++this.#steps & 511) !== 0) return false;
    this.#stopped = this.#budget.exceeded(() => this.bytes() + this.#window.bytes() + this.#problem.space.bytes());
    return this.#stopped !== undefined;
  }
}

/** Rank `r` → bit mask of the ranks that have all bits of `r`, shifted right by `r`. */
const supersets: readonly number[] = [0b1111, 0b101, 0b11, 0b1];
