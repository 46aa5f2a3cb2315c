/**
 * Gives each client a number that has one open operation at a time. An operation without a known outcome may still take
 * effect much later, so the next one of its client doesn't come after it: from there on the client has another number.
 */
import { NEMESIS, type Operation } from '../history/operation.ts';

export interface SeparatedClients {
  readonly operations: readonly Operation[];
  /** The first position at which a client began an operation although its previous one had no completion at all. */
  readonly abandonedAt?: number;
}

const IDLE = 0;
const OPEN = 1;
const UNKNOWN = 2;
const smallNumbers = 4096;

export function separateClients(operations: readonly Operation[]): SeparatedClients {
  /** Process → state. An array holds small process numbers, which are the usual ones. */
  const small = new Uint8Array(smallNumbers);
  const large = new Map<number, number>();
  /** Process → the number that its client has now. */
  const renamed = new Map<number, number>();
  let next: number | undefined;
  let abandonedAt: number | undefined;
  let separated: Operation[] | undefined;
  for (let position = 0; position < operations.length; position++) {
    const operation = operations[position] as Operation;
    const { process, type } = operation;
    if (process === NEMESIS) {
      separated?.push(operation);
      continue;
    }
    const before = process < smallNumbers ? small[process] : large.get(process);
    if (type === 'invoke' && (before === OPEN || before === UNKNOWN)) {
      if (before === OPEN) abandonedAt ??= position;
      next ??= largestProcess(operations) + 1;
      renamed.set(process, next++);
      separated ??= operations.slice(0, position);
    }
    const after = type === 'invoke' ? OPEN : type === 'info' ? UNKNOWN : IDLE;
    if (process < smallNumbers) small[process] = after;
    else large.set(process, after);
    if (separated === undefined) continue;
    const current = renamed.get(process);
    separated.push(
      current === undefined ? operation : { ...operation, process: current, client: operation.client ?? process },
    );
  }
  return { operations: separated ?? operations, ...(abandonedAt === undefined ? {} : { abandonedAt }) };
}

function largestProcess(operations: readonly Operation[]): number {
  let largest = -1;
  for (const { process } of operations) if (process !== NEMESIS && process > largest) largest = process;
  return largest;
}
