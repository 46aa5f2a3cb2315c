/** Reads a field table, such as the arguments of a queue or the headers of a message. */

/** Only the texts and numbers, by their names. */
export type Table = ReadonlyMap<string, string | number>;

/** By the letter of a type, as RabbitMQ has them. Any other type has its length before it. */
const widths: Readonly<Record<string, number>> = {
  ...{ V: 0, t: 1, b: 1, B: 1, s: 2, u: 2, U: 2, I: 4, i: 4, l: 8, L: 8 },
  ...{ f: 4, d: 8, D: 5, T: 8 },
};

function decoded(type: string, bytes: Buffer): string | number | undefined {
  if (type === 'S') return bytes.toString();
  if (type === 'd') return bytes.readDoubleBE();
  if (type === 'f') return bytes.readFloatBE();
  if ('lL'.includes(type)) return Number(bytes.readBigInt64BE());
  if ('bsUI'.includes(type)) return bytes.readIntBE(0, bytes.length);
  return 'Bui'.includes(type) ? bytes.readUIntBE(0, bytes.length) : undefined;
}

interface Field {
  readonly name: string;
  readonly type: string;
  readonly value: Buffer;
}

/**
 * Of a table, or of an array, whose fields have no names. One that is cut off is read as far as it goes. It is the
 * broker's job to refuse it.
 */
function* fieldsIn(bytes: Buffer | undefined, of: 'table' | 'array'): Generator<Field> {
  for (let at = 0; bytes !== undefined && at < bytes.length;) {
    const typeAt = of === 'table' ? at + 1 + bytes.readUInt8(at) : at;
    const [name, type] = [bytes.toString('utf8', at + 1, typeAt), bytes.toString('latin1', typeAt, typeAt + 1)];
    const from = typeAt + (type in widths ? 1 : 5);
    if (from > bytes.length) return;
    at = from + (widths[type] ?? bytes.readUInt32BE(typeAt + 1));
    if (at <= bytes.length) yield { name, type, value: bytes.subarray(from, at) };
  }
}

export function readTable(bytes: Buffer | undefined): Table {
  const table = new Map<string, string | number>();
  for (const { name, type, value } of fieldsIn(bytes, 'table')) {
    const plain = decoded(type, value);
    if (plain !== undefined) table.set(name, plain);
  }
  return table;
}

/** The elements of the array that a table has under `name`, still encoded. */
export function readArray(table: Buffer | undefined, name: string): readonly Buffer[] {
  const array = fieldsIn(table, 'table').find((field) => field.name === name && field.type === 'A');
  return [...fieldsIn(array?.value, 'array')].map(({ value }) => value);
}
