/**
 * Incremental evaluation for the local search: keeps a stay for each core of a guess. Any two stays are disjoint, or
 * one contains the other.
 *
 * To judge a change, it looks only at the *points* where a changed core begins or ends. A stay that contains all points
 * is around the change, and is left alone. One that contains none keeps its insides, and only acts as a *block* in
 * which no other stay can begin or end. Just the few that contain some points are made anew. That can miss a better
 * nesting, so the search calls `renew` from time to time.
 */
import { NEVER } from '../../search/problem.ts';
import { firstFrom, NO_CORE, type StackPairs, UNPAIRED } from './pairs.ts';
import { StackPeeling, type Stays, staysFor } from './peeling.ts';
import type { Penalties } from './penalties.ts';

/** A change touches at most two pushes, which have three points each. A misfit adds two. */
const MOST_POINTS = 8;

export class StackNesting {
  /** A push without a core has a stay that ends at `NO_CORE`. */
  readonly stays: Stays;
  /** The penalty of all misfits. */
  penalty = 0;
  readonly #pairs: StackPairs;
  readonly #peeling: StackPeeling;
  /** No stay begins more than this before its core. */
  #mostLead = 0;
  /** The pushes that have had a core since `renew`, and their completions. */
  readonly #cores: Int32Array;
  readonly #coreBegins: Int32Array;
  #coreCount = 0;
  readonly #points = new Int32Array(MOST_POINTS);
  #pointCount = 0;
  #firstPoint = 0;
  #lastPoint = 0;
  /** The pushes whose stays are made anew, in ascending order. */
  readonly #touched: Int32Array;
  #touchedCount = 0;
  readonly #blockBegins: Int32Array;
  readonly #blockEnds: Int32Array;
  #steps = 0;

  constructor(pairs: StackPairs, penalties: Penalties, isOver: () => boolean) {
    const count = pairs.popOf.length;
    this.stays = staysFor(count);
    this.#pairs = pairs;
    this.#peeling = new StackPeeling(pairs, penalties, isOver);
    this.#cores = new Int32Array(count);
    this.#coreBegins = new Int32Array(count);
    this.#touched = new Int32Array(count);
    this.#blockBegins = new Int32Array(count);
    this.#blockEnds = new Int32Array(count);
  }

  /** How often a stay was looked at. */
  get steps(): number {
    return this.#steps + this.#peeling.steps;
  }

  /** Makes all stays anew. They mean nothing if the search was over meanwhile. */
  renew(): void {
    const { coreEnds, pushes } = this.#pairs;
    const { begins, ends } = this.#peeling.stays;
    this.stays.ends.fill(NO_CORE);
    this.stays.penalties.fill(0);
    this.#steps += coreEnds.length;
    this.#coreCount = 0;
    this.#mostLead = 0;
    for (let push = 0; push < coreEnds.length; push++) {
      if (coreEnds[push] === NO_CORE) continue;
      begins[push] = pushes.completed[push] as number;
      ends[push] = coreEnds[push] as number;
      this.#cores[this.#coreCount] = push;
      this.#coreBegins[this.#coreCount++] = begins[push] as number;
    }
    this.penalty = this.#peeling.run(this.#cores, this.#coreCount, Number.POSITIVE_INFINITY);
    this.#adopt(this.#cores, this.#coreCount);
  }

  /**
   * Follows the change that is being tried, if that adds no more than `allowance` to the penalty. `misfit`: a push
   * whose stay is made anew even if it is around the change, or `UNPAIRED`.
   */
  follows(allowance: number, misfit: number): boolean {
    if (allowance + this.penalty < 0) return false;
    if (!this.#findPoints(misfit)) return allowance >= 0;
    const freed = this.#findTouched();
    if (allowance + freed < 0) return false;
    this.#widenToBlocks(this.#findBlocks());
    const penalty = this.#peeling.run(this.#touched, this.#touchedCount, allowance + freed);
    if (penalty > allowance + freed) return false;
    for (const { push } of this.#pairs.changes) this.#forgetStay(push);
    this.#adopt(this.#touched, this.#touchedCount);
    this.penalty += penalty - freed;
    return true;
  }

  /** The pushes within the stay of `outer` whose cores contain this position. */
  heldAt(position: number, outer: number): readonly number[] {
    const { begins, ends } = this.stays;
    const { coreEnds, firstPush } = this.#pairs;
    const held: number[] = [];
    const first = firstFrom(this.#coreBegins, begins[outer] as number, 0, this.#coreCount);
    for (let at = first; at < this.#coreCount && (this.#coreBegins[at] as number) <= position; at++) {
      const push = this.#cores[at] as number;
      if (
        push >= firstPush &&
        (coreEnds[push] as number) >= position &&
        (ends[push] as number) <= (ends[outer] as number)
      )
        held.push(push);
    }
    return held;
  }

  /** False if no core has changed. */
  #findPoints(misfit: number): boolean {
    const { changes, coreEnds, pushes } = this.#pairs;
    this.#pointCount = 0;
    this.#firstPoint = NEVER;
    this.#lastPoint = NO_CORE;
    for (const { push, coreEnd } of changes) {
      if (coreEnd !== NO_CORE) this.#addPoint(coreEnd);
      if (coreEnds[push] !== NO_CORE) this.#addPoint(coreEnds[push] as number);
      if (coreEnd !== NO_CORE || coreEnds[push] !== NO_CORE) this.#addPoint(pushes.completed[push] as number);
    }
    if (this.#pointCount === 0) return false;
    if (misfit !== UNPAIRED && this.stays.ends[misfit] !== NO_CORE) {
      this.#addPoint((this.stays.begins[misfit] as number) - 1);
      this.#addPoint((this.stays.ends[misfit] as number) + 1);
    }
    return true;
  }

  #addPoint(position: number): void {
    this.#points[this.#pointCount++] = position;
    this.#firstPoint = Math.min(this.#firstPoint, position);
    this.#lastPoint = Math.max(this.#lastPoint, position);
  }

  #hasPoint(begin: number, end: number): boolean {
    for (let at = 0; at < this.#pointCount; at++)
      if ((this.#points[at] as number) >= begin && (this.#points[at] as number) <= end) return true;
    return false;
  }

  /** Returns the penalty of the stays that are given up. */
  #findTouched(): number {
    const { begins, ends, penalties } = this.stays;
    const { changes, isChanged, coreEnds } = this.#pairs;
    const cores = this.#cores;
    const touched = this.#touched;
    const first = this.#firstPoint;
    const last = this.#lastPoint;
    const most = firstFrom(this.#coreBegins, last + this.#mostLead + 1, 0, this.#coreCount);
    this.#steps += most;
    let count = 0;
    let freed = 0;
    for (let at = 0; at < most; at++) {
      const push = cores[at] as number;
      const end = ends[push] as number;
      if (end < first) continue;
      const begin = begins[push] as number;
      if (begin > last || (begin <= first && end >= last) || isChanged[push] === 1 || !this.#hasPoint(begin, end))
        continue;
      freed += penalties[push] as number;
      touched[count++] = push;
    }
    for (const { push } of changes) {
      freed += penalties[push] as number;
      if (coreEnds[push] === NO_CORE) continue;
      let at = count++;
      for (; at > 0 && (touched[at - 1] as number) > push; at--) touched[at] = touched[at - 1] as number;
      touched[at] = push;
    }
    this.#touchedCount = count;
    return freed;
  }

  /** Finds the outermost blocks among the touched cores. Returns their number. */
  #findBlocks(): number {
    const { begins, ends } = this.stays;
    const { isChanged, coreEnds, pushes } = this.#pairs;
    const cores = this.#cores;
    const blockBegins = this.#blockBegins;
    const blockEnds = this.#blockEnds;
    // A block in which a touched core begins or ends lay within the former stay of that core.
    let from = this.#firstPoint;
    let to = this.#lastPoint;
    for (let at = 0; at < this.#touchedCount; at++) {
      const push = this.#touched[at] as number;
      from = Math.min(from, (isChanged[push] === 1 ? pushes.completed[push] : begins[push]) as number);
      to = Math.max(to, (isChanged[push] === 1 ? coreEnds[push] : ends[push]) as number);
    }
    const first = firstFrom(this.#coreBegins, from, 0, this.#coreCount);
    const most = firstFrom(this.#coreBegins, to + 1, first, this.#coreCount);
    this.#steps += most - first;
    let count = 0;
    let covered = NO_CORE;
    for (let at = first; at < most; at++) {
      const push = cores[at] as number;
      const end = ends[push] as number;
      if (end <= covered) continue;
      const begin = begins[push] as number;
      if (isChanged[push] === 1 || this.#hasPoint(begin, end)) continue;
      while (count > 0 && (blockBegins[count - 1] as number) >= begin) count--;
      blockBegins[count] = begin;
      blockEnds[count++] = end;
      covered = end;
    }
    return count;
  }

  /** A stay that begins or ends in a block has to cover all of it. */
  #widenToBlocks(count: number): void {
    const { coreEnds, pushes } = this.#pairs;
    const { begins, ends } = this.#peeling.stays;
    for (let at = 0; at < this.#touchedCount; at++) {
      const push = this.#touched[at] as number;
      begins[push] = this.#edgeOfBlock(pushes.completed[push] as number, count, this.#blockBegins);
      ends[push] = this.#edgeOfBlock(coreEnds[push] as number, count, this.#blockEnds);
    }
  }

  #edgeOfBlock(position: number, count: number, edges: Int32Array): number {
    const block = firstFrom(this.#blockEnds, position, 0, count);
    return block < count && (this.#blockBegins[block] as number) <= position ? (edges[block] as number) : position;
  }

  /** For a changed push. If it has a core now, it gets its place among the others. */
  #forgetStay(push: number): void {
    this.stays.ends[push] = NO_CORE;
    this.stays.penalties[push] = 0;
    if (this.#pairs.coreEnds[push] === NO_CORE) return;
    const at = firstFrom(this.#cores, push, 0, this.#coreCount);
    if (at < this.#coreCount && this.#cores[at] === push) return;
    this.#cores.copyWithin(at + 1, at, this.#coreCount)[at] = push;
    this.#coreBegins.copyWithin(at + 1, at, this.#coreCount++)[at] = this.#pairs.pushes.completed[push] as number;
  }

  #adopt(pushes: Int32Array, count: number): void {
    const { begins, ends, penalties } = this.#peeling.stays;
    for (let at = 0; at < count; at++) {
      const push = pushes[at] as number;
      this.stays.begins[push] = begins[push] as number;
      this.stays.ends[push] = ends[push] as number;
      this.stays.penalties[push] = penalties[push] as number;
      this.#mostLead = Math.max(
        this.#mostLead,
        (this.#pairs.pushes.completed[push] as number) - (begins[push] as number),
      );
    }
  }
}
