/**
 * The drivers of Java and Go send a statement's numbers and UUIDs to PostgreSQL in binary, where a search for text
 * misses them. Each parameter follows its length. Other bytes may look like one too, so these are only candidates.
 */

const lengthBytes = 4;
const uuidBytes = 16;
/** A serial number has no more. */
const digitsMax = 10;

export interface Parameters {
  readonly numbers: readonly string[];
  readonly uuids: readonly string[];
}

export function parametersIn(bytes: Buffer): Parameters {
  const [numbers, uuids]: [string[], string[]] = [[], []];
  for (let at = 0; at + lengthBytes < bytes.length; at += 1) {
    const [length, from] = [bytes.readUInt32BE(at), at + lengthBytes];
    if (length === 0 || length > uuidBytes || from + length > bytes.length) continue;
    const value = bytes.subarray(from, from + length);
    if (length === uuidBytes) uuids.push(value.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-'));
    else if (length <= digitsMax && /^\d+$/.test(value.toString('latin1'))) numbers.push(value.toString('latin1'));
    else if (length === 4) numbers.push(String(value.readInt32BE()));
    else if (length === 8) numbers.push(String(value.readBigInt64BE()));
  }
  return { numbers, uuids };
}
