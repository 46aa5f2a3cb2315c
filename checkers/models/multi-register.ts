/**
 * Several registers in one object. `read` and `write` take `{ name: value }`. `txn` takes a list of micro-operations
 * `['read' | 'write', name, value]` that take effect together. The initial state is `{ name: value }`; a register that
 * it omits is `null`.
 */
import { shortValue } from '../../core/history/index.ts';
import { canonical, sameValue } from './canonical.ts';
import {
  completedTransaction,
  isTransaction,
  isWrite,
  type MicroOperation,
  nameOf,
  repeatsWrites,
} from './micro-operations.ts';
import { type Call, type CellActions, describe, type Model, REJECTED, UNKNOWN_OUTPUT } from './model.ts';

type Registers = ReadonlyMap<string, unknown>;

/** The micro-operations of an operation, with the results of its reads if they are known. */
function transaction(call: Call): readonly MicroOperation[] | undefined {
  // The output of a write is ignored: it says nothing about the registers.
  const value = call.f === 'write' || call.output === UNKNOWN_OUTPUT ? call.input : (call.output ?? call.input);
  if (call.f === 'txn') return isTransaction(value) ? value : undefined;
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return undefined;
  const f = call.f === 'read' ? 'read' : 'write';
  return Object.entries(value).map(([name, content]) => [f, name, content] as const);
}

export const multiRegister: Model<Registers> = {
  name: 'multi-register',
  description: 'Several registers, read and written together in transactions.',
  functions: ['read', 'write', 'txn'],
  init: (initial) => new Map(Object.entries(initial ?? {})),
  initially: {
    form: 'an object of registers, for example {"x":0}',
    fits: (initial) => typeof initial === 'object' && !Array.isArray(initial),
  },
  step(state, call) {
    const known = call.output !== UNKNOWN_OUTPUT;
    let next: Map<string, unknown> | undefined;
    for (const [f, register, value] of transaction(call) ?? []) {
      const name = nameOf(register);
      if (isWrite(f)) next = (next ?? new Map(state)).set(name, value);
      else if (known && !sameValue((next ?? state).get(name) ?? null, value ?? null)) return REJECTED;
    }
    return next ?? state;
  },
  canonical: describeRegisters,
  describeState: describeRegisters,
  describeCall: describe,
  nature: (call) => ((transaction(call) ?? []).every(([f]) => f === 'read' || f === 'r') ? 'read' : 'update'),
  alwaysFits: (call) => transaction(call)?.every(([f]) => f === 'write' || f === 'w') ?? false,
  partition: () => undefined,
  cells: { as: asCells, initial: (state, name) => state.get(name) ?? null },
  interpret,
  problem,
};

/** Stands for the result of a transaction whose completion doesn't fit its invocation. */
class Misfit {
  readonly output: unknown;

  constructor(output: unknown) {
    this.output = output;
  }
}

function interpret(call: Call, nilReads: 'any' | 'value'): Call {
  const { f, input, output } = call;
  if (output === UNKNOWN_OUTPUT || f === 'write') return call;
  if (f === 'read') {
    if (nilReads === 'value' || typeof output !== 'object' || output === null || Array.isArray(output)) return call;
    return { ...call, output: Object.fromEntries(Object.entries(output).filter(([, value]) => value !== null)) };
  }
  if (nilReads === 'value' && repeatsWrites(input, output)) return call;
  const done = completedTransaction(input, output);
  if (done === undefined) return { ...call, output: new Misfit(output) };
  const known = nilReads === 'any' ? done.filter(([kind, , value]) => isWrite(kind) || (value ?? null) !== null) : done;
  return { ...call, input: known, output: known };
}

function problem(call: Call): string | undefined {
  const { f, input, output } = call;
  if (transaction(call) !== undefined || (f === 'read' && output === UNKNOWN_OUTPUT)) return undefined;
  if (output instanceof Misfit && isTransaction(input))
    return `expected the completion of txn ${shortValue(input)} to answer its reads and writes, got ${shortValue(output.output)}`;
  return `expected ${f === 'txn' ? "a list of ['read' | 'write', register, value]" : 'an object of registers'}, got ${shortValue(input)}`;
}

function asCells(call: Call): CellActions {
  const reads = new Map<string, unknown>();
  const writes = new Map<string, unknown>();
  const contradictions: (readonly [string, unknown])[] = [];
  for (const [f, register, content] of transaction(call) ?? []) {
    const name = nameOf(register);
    const value = content ?? null;
    if (isWrite(f)) writes.set(name, value);
    else if (call.output !== UNKNOWN_OUTPUT) {
      const seen = writes.has(name) ? writes : reads;
      // It read two values of one register, or not what it had just written. No order explains that, as none explains
      // reading both at once.
      if (!seen.has(name)) seen.set(name, value);
      else if (!sameValue(seen.get(name), value)) contradictions.push([name, seen.get(name)], [name, value]);
    }
  }
  return { reads: [...reads, ...contradictions], writes: [...writes] };
}

function describeRegisters(state: Registers): string {
  // A register that holds null equals one that was never written.
  const present = [...state]
    .filter(([, value]) => value !== null && value !== undefined)
    .sort(([a], [b]) => (a < b ? -1 : 1));
  return `{${present.map(([name, value]) => `${JSON.stringify(name)}: ${canonical(value)}`).join(', ')}}`;
}
