/**
 * Extends the trace of a configuration when an operation takes effect: by that operation, and by all other operations
 * whose results the new state explains. Only searches for evidence use this.
 */
import { AVAILABLE } from './configurations.ts';
import { OVERWRITE, READ } from './problem.ts';
import type { Trace } from './trace.ts';
import type { Window } from './window.ts';

/** A row of `Configurations`, before the operation takes effect. */
interface Row {
  readonly rows: Int32Array;
  readonly base: number;
  readonly words: number;
}

/** The operation in `slot` takes effect after all earlier steps, and leads to `state`. */
export function traceApplied(
  window: Window,
  row: Row,
  slot: number,
  state: number,
  previous: Trace | undefined,
): Trace {
  const overwrites = window.slotNature[slot] === OVERWRITE;
  let trace: Trace = { operation: window.slotOperation[slot] as number, how: 'applied', overwrites, previous };
  for (const other of neededIn(row)) {
    if (other === slot) continue;
    const operation = window.slotOperation[other] as number;
    const otherOverwrites = window.slotNature[other] === OVERWRITE;
    if (overwrites && otherOverwrites)
      trace = { operation, how: 'explained-hidden', overwrites: true, previous: trace };
    else if ((window.unchanging(state, other >> 5) & (1 << (other & 31))) !== 0) {
      trace = {
        operation,
        how: window.slotNature[other] === READ ? 'applied' : 'explained',
        overwrites: otherOverwrites,
        previous: trace,
      };
    }
  }
  return trace;
}

/** The operation in `slot` takes effect before the last overwrite, and leads to the hidden `state`. */
export function traceHidden(window: Window, row: Row, slot: number, state: number, previous: Trace | undefined): Trace {
  let trace: Trace = { operation: window.slotOperation[slot] as number, how: 'hidden', overwrites: false, previous };
  for (const other of neededIn(row)) {
    const invokedBefore = window.invokedBefore(row.rows[row.base + 1] as number, other >> 5);
    if (other === slot || (window.unchanging(state, other >> 5) & invokedBefore & (1 << (other & 31))) === 0) continue;
    const how = window.slotNature[other] === READ ? 'hidden' : 'explained-hidden';
    trace = { operation: window.slotOperation[other] as number, how, overwrites: false, previous: trace };
  }
  return trace;
}

function* neededIn({ rows, base, words }: Row): Generator<number> {
  for (let slot = 0; slot < words * 32; slot++) {
    if (((rows[base + AVAILABLE + words + (slot >> 5)] as number) & (1 << (slot & 31))) !== 0) yield slot;
  }
}
