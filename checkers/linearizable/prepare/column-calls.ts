/**
 * The fast path for pairing invocations with their completions, on a history in columns. Unlike `pairPositions`, it
 * understands only histories that need no normalising.
 */
import { ABSENT, type EventColumns, FAIL, INVOKE, NULL, OK, OTHER } from '../../../core/formats/fast/columns/index.ts';
import { isOpen } from '../../models/fill-in.ts';
import { writing } from './answers.ts';
import * as outcome from './calls.ts';

/** `undefined`: the history has a mistake, or answers that could have another meaning than the usual one. */
export function pairColumns(columns: EventColumns): outcome.Calls | undefined {
  const { length, types, processes, functions, keys, values, table } = columns;
  const clients = largest(processes) + 1;
  // An array of all numbers would be too long.
  if (clients > length + 1024) return undefined;
  const open = new Int32Array(clients).fill(outcome.IDLE);
  const invocations = new Int32Array(length);
  const completions = new Int32Array(length).fill(-1);
  const outcomes = new Uint8Array(length).fill(outcome.INFO);
  const callAt = new Int32Array(length).fill(-1);
  /** Code → 1 if the function takes a value, as `write` does, otherwise 2. */
  const kinds = new Uint8Array(table.size);
  const takesValue = (f: number): boolean => {
    const kind = kinds[-1 - f] || (writing.has(table.at(f) as string) ? 1 : 2);
    kinds[-1 - f] = kind;
    return kind === 1;
  };
  const isLeftOpen = (value: number): boolean => value < 0 && isOpen(table.at(value));
  let count = 0;
  for (let at = 0; at < length; at++) {
    if (types[at] === OTHER) continue;
    const process = processes[at] as number;
    const f = functions[at] as number;
    const value = values[at] as number;
    const call = open[process] as number;
    if (types[at] === INVOKE) {
      if (call !== outcome.IDLE || (takesValue(f) && isLeftOpen(value))) return undefined;
      invocations[count] = at;
      callAt[at] = count;
      open[process] = count++;
      continue;
    }
    const invokedAt = invocations[call] as number;
    if (call === outcome.IDLE || functions[invokedAt] !== f) return undefined;
    const key = keys?.[at] ?? ABSENT;
    if (key !== ABSENT && keys?.[invokedAt] !== key && keys?.[invokedAt] !== ABSENT) return undefined;
    const isOk = types[at] === OK;
    // An answer that repeats the argument only confirms it.
    if (isOk && value !== NULL && value !== values[invokedAt] && (takesValue(f) || table.at(f) === 'cas'))
      return undefined;
    completions[call] = at;
    outcomes[call] = isOk ? outcome.OK : types[at] === FAIL ? outcome.FAIL : outcome.INFO;
    callAt[at] = call;
    // An operation without a known outcome may still take effect, so it overlaps all later ones of its client.
    open[process] = outcome.IDLE;
  }
  return {
    count,
    invocations: invocations.subarray(0, count),
    completions: completions.subarray(0, count),
    outcomes: outcomes.subarray(0, count),
    callAt,
  };
}

function largest(processes: Int32Array): number {
  let found = 0;
  for (let at = 0; at < processes.length; at++) if ((processes[at] as number) > found) found = processes[at] as number;
  return found;
}
