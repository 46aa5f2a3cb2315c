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
  kind: 'value',
  key: 'value',
  step: 'value',
  idempotencyKey: 'value',
  fenceScope: 'value',
  fencingToken: 'number',
  attempt: 'number',
  round: 'number',
  requestDigest: 'value',
  responseDigest: 'value',
  status: 'number',
  problem: 'value',
  answer: 'value',
  requestBytes: 'number',
  responseBytes: 'number',
  receivedAt: 'number',
  forwardedAt: 'number',
  respondedAt: 'number',
  endedAt: 'number',
  outcome: 'value',
  faults: 'value',
  journeys: 'value',
  published: 'value',
};
const names = Object.keys(columns) as (keyof TrafficRecord)[];
const numberNames = names.filter((name) => columns[name] === 'number');
const valueNames = names.filter((name) => columns[name] === 'value');

const rowsOfBlock = 4096;

interface Block {
  /** `NaN` where a request has no such property. */
  readonly numbers: Float64Array;
  /** Positions in `values`, which begins with `undefined`. */
  readonly positions: Uint32Array;
  readonly values: readonly unknown[];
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

for (const [column, name] of numberNames.entries()) {
  Object.defineProperty(StoredRequest.prototype, name, {
    get(this: StoredRequest): number | undefined {
      const value = this.block.numbers[this.row * numberNames.length + column];
      return Number.isNaN(value) ? undefined : value;
    },
  });
}
for (const [column, name] of valueNames.entries()) {
  Object.defineProperty(StoredRequest.prototype, name, {
    get(this: StoredRequest): unknown {
      return this.block.values[this.block.positions[this.row * valueNames.length + column] ?? 0];
    },
  });
}

/** Returns a function that stores a request, and returns an object with the same properties. */
export function trafficColumns(): (record: TrafficRecord) => TrafficRecord {
  const values: unknown[] = [undefined];
  const known = new Map<unknown, number>();
  const lists = new Map<string, unknown>();
  /** Equal lists are different objects, so their text finds the one that is kept. */
  const keptList = (list: unknown): unknown => {
    const text = JSON.stringify(list);
    const kept = lists.get(text) ?? list;
    lists.set(text, kept);
    return kept;
  };
  const positionOf = (given: unknown): number => {
    if (given === undefined) return 0;
    const value = typeof given === 'string' ? given : keptList(given);
    let position = known.get(value);
    if (position === undefined) {
      position = values.push(value) - 1;
      known.set(value, position);
    }
    return position;
  };
  let block: Block | undefined;
  let row = rowsOfBlock;
  return (record) => {
    if (block === undefined || row === rowsOfBlock) {
      const numbers = new Float64Array(rowsOfBlock * numberNames.length);
      block = { numbers, positions: new Uint32Array(rowsOfBlock * valueNames.length), values };
      row = 0;
    }
    const { numbers, positions } = block;
    for (const [column, name] of numberNames.entries())
      numbers[row * numberNames.length + column] = (record[name] as number | undefined) ?? Number.NaN;
    for (const [column, name] of valueNames.entries())
      positions[row * valueNames.length + column] = positionOf(record[name]);
    const stored = new StoredRequest(block, row);
    row += 1;
    return stored as unknown as TrafficRecord;
  };
}
