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

/** A table that is cut off is read as far as it goes. It is the broker's job to refuse it. */
export function readTable(bytes: Buffer | undefined): Table {
  const table = new Map<string, string | number>();
  for (let at = 0; bytes !== undefined && at < bytes.length;) {
    const typeAt = at + 1 + bytes.readUInt8(at);
    const [name, type] = [bytes.toString('utf8', at + 1, typeAt), bytes.toString('latin1', typeAt, typeAt + 1)];
    const from = typeAt + (type in widths ? 1 : 5);
    if (from > bytes.length) break;
    at = from + (widths[type] ?? bytes.readUInt32BE(typeAt + 1));
    const value = at > bytes.length ? undefined : decoded(type, bytes.subarray(from, at));
    if (value !== undefined) table.set(name, value);
  }
  return table;
}
