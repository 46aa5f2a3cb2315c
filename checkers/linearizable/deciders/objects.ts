/** The deciders of registers, sets, logs and counters: monitors, and for several cells also a search and CDCL. */
import { cellConflict } from './cell-conflict.ts';
import { type Decider, type DeciderInput, exactly, invalidAt, type Proof, valid } from './decider.ts';
import {
  type CellCalls,
  cellCalls,
  elementCalls,
  growingCalls,
  growingConflict,
  wrongTotal,
} from './monitors/index.ts';
import { firstImpossibleCompletion, hasUniqueWrites } from './register-monitor.ts';

export const registerMonitor: Decider = {
  name: 'register monitor',
  decide(input) {
    const calls = input.register();
    if (calls === undefined || !hasUniqueWrites(calls.columns, calls.relevant)) return 'pass';
    return exactly(firstImpossibleCompletion(calls.columns, calls.relevant, input.partition));
  },
};

export const growingMonitor: Decider = {
  name: 'growing monitor',
  decide({ context: { history, model, initial }, partition }) {
    const { growing } = model;
    if (growing === undefined) return 'pass';
    const calls = growingCalls(history, partition, initial, growing);
    const conflict = calls && growingConflict(calls, growing.order, partition);
    if (conflict === undefined) return 'pass';
    return conflict.isFirst ? exactly(conflict.event) : invalidAt(conflict.event, false);
  },
};

export const counterBounds: Decider = {
  name: 'counter bounds',
  decide({ context: { history, model, initial }, partition }) {
    if (model.counting === undefined) return 'pass';
    const event = wrongTotal(history, partition, Number(model.init(initial)), model.counting.as);
    return event === -1 ? 'pass' : invalidAt(event, false);
  },
};

export const registerCells: Decider = {
  name: 'cells',
  decide(input) {
    const { history, model, initial } = input.context;
    const { cells } = model;
    const calls =
      cells && cellCalls(history, input.partition, cells.as, (cell) => cells.initial(model.init(initial), cell));
    return decideCells(calls, input);
  },
};

/** Each element of a set is a cell that holds true or false. */
export const elementCells: Decider = {
  name: 'cells',
  decide: (input) => decideCells(elementCalls(input.context.history, input.partition, input.context.initial), input),
};

function decideCells<S>(calls: CellCalls | undefined, input: DeciderInput<S>): Proof | 'pass' {
  if (calls === undefined) return 'pass';
  const { conflict, steps, held } = cellConflict(calls, input.partition, () => input.problem(), input.context.budget);
  if (conflict === undefined) return 'pass';
  return conflict === -1 ? valid(steps, held) : invalidAt(conflict, false);
}
