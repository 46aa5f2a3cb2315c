/**
 * Keeps requests in columns. As objects, those of an hour need half a gigabyte of the heap. Here each of them is a
 * small object that reads its properties from the columns, and equal strings are kept once.
 */
import type { TrafficRecord } from '../../../core/evidence/index.ts';

/** Other values than numbers are strings and short lists, of which few are different. */
const columns: Readonly<Record<keyof TrafficRecord, 'number' | 'value'>> = {
  id: 'number',
  edge: 'value',
  from: 'value',
  to: 'value',
  protocol: 'value',
  connection: 'number',
  method: 'value',
  path: 'value',
  name: 'value',
  alias: 'value',
  loadedAs: 'value',
  shape: 'value',
  purpose: 'value',
  effect: 'value',
  isEmpty: 'value',
  durability: 'value',
  transaction: 'value',
  ids: 'value',
  messages: 'value',
  receipts: 'value',
  invisibleMs: 'value',
  redelivery: 'value',
  isCumulative: 'value',
  kind: 'value',
  key: 'value',
  step: 'value',
  idempotencyKey: 'value',
  fenceScope: 'value',
  fencingToken: 'number',
  attempt: 'number',
  round: 'number',
  requestDigest: 'value',
  failedBodyDigest: 'value',
  responseDigest: 'value',
  status: 'number',
  problem: 'value',
  answer: 'value',
  gist: 'value',
  requestBytes: 'number',
  responseBytes: 'number',
  receivedAt: 'number',
  forwardedAt: 'number',
  respondedAt: 'number',
  endedAt: 'number',
  outcome: 'value',
  faults: 'value',
  journeys: 'value',
  returned: 'value',
  published: 'value',
};
const names = Object.keys(columns) as (keyof TrafficRecord)[];

/** Under load, so many requests span less than 4 s. Their times in nanoseconds then fit into four bytes. */
const rowsOfBlock = 1024;

/** A column of one block. For other values than numbers, it has their positions in a list of that column's values. */
type Cells =
  /** `NaN` where a request has no such property. */
  | { readonly cells: Float64Array; readonly base: undefined }
  /** The distance from `base`, and 0 where a request has no such property. */
  | { readonly cells: Uint8Array | Uint16Array | Uint32Array; readonly base: number };

interface Block {
  columns: readonly Cells[];
  readonly values: readonly (readonly unknown[])[];
}

class StoredRequest {
  readonly block: Block;
  readonly row: number;

  constructor(block: Block, row: number) {
    this.block = block;
    this.row = row;
  }

  toJSON(): object {
    const entries = names.map((name) => [name, Reflect.get(this, name)] as const);
    return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
  }
}

function numberAt({ block, row }: StoredRequest, column: number): number | undefined {
  const { cells, base } = block.columns[column] as Cells;
  const cell = cells[row] ?? 0;
  if (base === undefined) return Number.isNaN(cell) ? undefined : cell;
  return cell === 0 ? undefined : base + cell;
}

for (const [column, name] of names.entries()) {
  const isNumber = columns[name] === 'number';
  Object.defineProperty(StoredRequest.prototype, name, {
    get(this: StoredRequest): unknown {
      const number = numberAt(this, column);
      return isNumber || number === undefined ? number : this.block.values[column]?.[number];
    },
  });
}

const noCells: Cells = { cells: new Uint8Array(rowsOfBlock), base: 0 };
const equalCells = new Uint8Array(rowsOfBlock).fill(1);

/** Requests that follow each other have similar times, ids and keys, so most columns need one or two bytes a row. */
function narrowed(wide: Cells): Cells {
  let [least, most] = [Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY];
  for (const cell of wide.cells) {
    if (Number.isNaN(cell)) continue;
    if (!Number.isSafeInteger(cell)) return wide;
    [least, most] = [Math.min(least, cell), Math.max(most, cell)];
  }
  if (least > most) return noCells;
  const base = least - 1;
  if (wide.cells.every((cell) => cell === least)) return { cells: equalCells, base };
  const Narrow = [Uint8Array, Uint16Array, Uint32Array].find((one) => most - base < 256 ** one.BYTES_PER_ELEMENT);
  if (Narrow === undefined) return wide;
  const cells = new Narrow(rowsOfBlock);
  // An array of integers stores `NaN` as 0.
  for (let row = 0; row < rowsOfBlock; row += 1) cells[row] = (wide.cells[row] as number) - base;
  return { cells, base };
}

/** Returns a function that stores a request, and returns an object with the same properties. */
export function trafficColumns(): (record: TrafficRecord) => TrafficRecord {
  const values = names.map((): unknown[] => []);
  /** Equal lists are different objects, so their text finds the one that is kept. */
  const known = names.map(() => ({ texts: new Map<string, number>(), others: new Map<string, number>() }));
  const positionOf = (value: unknown, column: number): number => {
    const { texts, others } = known[column] as (typeof known)[number];
    const [positions, text] = typeof value === 'string' ? [texts, value] : [others, JSON.stringify(value)];
    let position = positions.get(text);
    if (position === undefined) {
      position = (values[column] as unknown[]).push(value) - 1;
      positions.set(text, position);
    }
    return position;
  };
  let block: Block | undefined;
  let row = rowsOfBlock;
  return (record) => {
    if (block === undefined || row === rowsOfBlock) {
      if (block !== undefined) block.columns = block.columns.map(narrowed);
      block = { columns: names.map(() => ({ cells: new Float64Array(rowsOfBlock), base: undefined })), values };
      row = 0;
    }
    for (const [column, name] of names.entries()) {
      const value: unknown = record[name];
      const isAsItIs = value === undefined || columns[name] === 'number';
      (block.columns[column] as Cells).cells[row] = isAsItIs ? Number(value ?? Number.NaN) : positionOf(value, column);
    }
    const stored = new StoredRequest(block, row);
    row += 1;
    return stored as unknown as TrafficRecord;
  };
}
