/**
 * Turns what a user's function returned into JSON. A value that JSON would change silently could make a right system
 * look wrong.
 */

export function plainJson(value: unknown): string | undefined {
  return JSON.stringify(value, function replace(this: unknown, key: string, plain: unknown): unknown {
    // `plain` has already gone through `toJSON`, which turns dates into text.
    if (plain instanceof Map) return Object.fromEntries(plain);
    if (plain instanceof Set) return [...plain];
    if (typeof plain === 'bigint') return Number.isSafeInteger(Number(plain)) ? Number(plain) : String(plain);
    if (typeof plain === 'number' && !Number.isFinite(plain))
      throw new TypeError(`the operation returned ${plain}${at(key)}`);
    if (typeof plain === 'function' || typeof plain === 'symbol')
      throw new TypeError(`the operation returned a ${typeof plain}${at(key)}; return plain data`);
    return plain;
  });
}

function at(key: string): string {
  return key === '' ? '' : ` in ${key}`;
}
