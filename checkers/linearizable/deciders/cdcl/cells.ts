/**
 * Encodes the calls on several registers (*cells*) as a SAT formula for the CDCL solver. Each read has a *source*, a
 * write of its value that comes before it. Every write of another value comes before the source or after the read.
 *
 * A call that may have had no effect has no completion here, so it can come after all others. What it read is left out.
 * That allows more orders, so a formula without a solution still proves a violation. A solution counts only after the
 * model has accepted it.
 */
import type { Budget } from '../../budget.ts';
import { firstInvokedFrom } from '../../prepare/first-invoked.ts';
import { NEVER, type Problem } from '../../search/problem.ts';
import type { CellCalls } from '../monitors/index.ts';
import { FALSE, Formula, TRUE } from './formula.ts';
import { BYTES_PER_CLAUSE, Solver } from './solver.ts';

/** The initial value of a cell has no writer. */
const INITIAL = -1;
/** With more, the formula would take the memory that the search still needs. */
const MOST_CLAUSES = 3_000_000;
const STEPS_PER_CALL = 1_000;

interface Read {
  readonly reader: number;
  readonly sources: readonly number[];
  /** The writers of other values that can come between a source and the read. */
  readonly rivals: readonly number[];
}

/** `isLinearizable`: `undefined` if that is not decided. `problem`: the same calls, with their times. */
export function orderCells(
  calls: CellCalls,
  problem: Problem,
  budget: Budget,
): { readonly isLinearizable: boolean | undefined; readonly steps: number } {
  const { events, completedAt } = problem;
  const invokedAt = new Int32Array(completedAt.length).fill(NEVER);
  for (const [position, event] of events.entries()) if ((event & 1) === 0) invokedAt[event >> 1] = position;
  const formula = new Formula(invokedAt, completedAt);
  const reads = readsIn(calls, formula, budget);
  if (reads === undefined) return { isLinearizable: undefined, steps: 0 };
  const isNeeded = Uint8Array.from(completedAt, (position) => Number(position !== NEVER));
  for (const { sources } of reads) for (const source of sources) if (source !== INITIAL) isNeeded[source] = 1;
  const needed = reads.map((read) => ({ ...read, rivals: read.rivals.filter((rival) => isNeeded[rival] === 1) }));
  // With many open writes, a single read can need millions of clauses.
  const clauses = needed.reduce((sum, { sources, rivals }) => sum + sources.length * (rivals.length + 1), 0);
  const isTooLarge = (): boolean =>
    clauses > MOST_CLAUSES || budget.exceeded(() => clauses * BYTES_PER_CLAUSE) !== undefined;
  for (const read of needed) {
    if (isTooLarge()) return { isLinearizable: undefined, steps: 0 };
    requireSource(read, formula);
  }
  const solver = new Solver(formula);
  const isSolved = solver.solve(STEPS_PER_CALL * completedAt.length, budget);
  if (isSolved !== true) return { isLinearizable: isSolved, steps: solver.steps };
  const order = [...isNeeded.keys()].filter((call) => isNeeded[call] === 1);
  order.sort((a, b) => solver.moments.earliest(a) - solver.moments.earliest(b));
  return { isLinearizable: linearizes(order, problem, invokedAt) || undefined, steps: solver.steps };
}

/**
 * In the order of their completions, so that the solver goes through the history from its beginning. `undefined`: a
 * limit was reached.
 */
function readsIn(
  { cells }: CellCalls,
  { invokedAt, completedAt }: Formula,
  budget: Budget,
): readonly Read[] | undefined {
  const reads: Read[] = [];
  let size = 0;
  for (const cell of cells) {
    const values = new Map(cell.writers.map((writer, at) => [writer, cell.written[at] as number]));
    const all = [...values.keys()].sort((a, b) => (invokedAt[a] as number) - (invokedAt[b] as number));
    const [closed, open] = [
      all.filter((writer) => completedAt[writer] !== NEVER),
      all.filter((writer) => completedAt[writer] === NEVER),
    ];
    let latest = -1;
    const completedBy = Int32Array.from(closed, (writer) => {
      latest = Math.max(latest, completedAt[writer] as number);
      return latest;
    });
    for (const [at, reader] of cell.readers.entries()) {
      const [invoked, completed, value] = [
        invokedAt[reader] as number,
        completedAt[reader] as number,
        cell.read[at] as number,
      ];
      if (completed === NEVER) continue;
      /** A write that was invoked here certainly came before the read. It hides all that completed earlier. */
      let hidden = -1;
      const visible = open.slice(0, firstInvokedFrom(invokedAt, open, completed));
      for (
        let index = firstInvokedFrom(invokedAt, closed, completed) - 1;
        index >= 0 && (completedBy[index] as number) > hidden;
        index--
      ) {
        const writer = closed[index] as number;
        if (writer === reader || (completedAt[writer] as number) < hidden) continue;
        visible.push(writer);
        if ((completedAt[writer] as number) < invoked) hidden = Math.max(hidden, invokedAt[writer] as number);
      }
      const sources = visible.filter((writer) => values.get(writer) === value).reverse();
      if (hidden === -1 && value === cell.initial) sources.unshift(INITIAL);
      reads.push({ reader, sources, rivals: visible.filter((writer) => values.get(writer) !== value) });
      size += visible.length + 10;
      if (size > 10 * MOST_CLAUSES || (at % 64 === 0 && budget.exceeded(() => 8 * size) !== undefined))
        return undefined;
    }
  }
  return reads.sort((a, b) => (completedAt[a.reader] as number) - (completedAt[b.reader] as number));
}

function requireSource({ reader, sources, rivals }: Read, formula: Formula): void {
  if (
    sources.length > 0 &&
    rivals.length === 0 &&
    sources.some((source) => source === INITIAL || formula.before(source, reader) === TRUE)
  )
    return;
  const isSource = sources.map(() => (sources.length === 1 ? TRUE : formula.free()));
  formula.require(...isSource);
  for (const [at, source] of sources.entries()) {
    const otherwise = (isSource[at] as number) ^ 1;
    if (source !== INITIAL) formula.require(otherwise, formula.before(source, reader));
    for (const rival of rivals)
      formula.require(
        otherwise,
        source === INITIAL ? FALSE : formula.before(rival, source),
        formula.before(reader, rival),
      );
  }
}

/** Follows the order with the model. So a mistake in the formula or the solver can't make a history valid. */
function linearizes(
  order: readonly number[],
  { actions, completedAt, space, initialStates }: Problem,
  invokedAt: Int32Array,
): boolean {
  let state = initialStates[0] as number;
  let latestInvoked = -1;
  for (const call of order) {
    const next = space.next(state, actions[call] as number);
    if (next === -1 && completedAt[call] === NEVER) continue;
    latestInvoked = Math.max(latestInvoked, invokedAt[call] as number);
    if (next === -1 || (completedAt[call] as number) < latestInvoked) return false;
    state = next;
  }
  return true;
}
