/** The JSON text of a plain value. Objects with the same members get the same text, in any order of the members. */
export function textOf(value: unknown): string {
  // Keys are mostly such numbers, and each operation has one.
  if (Number.isSafeInteger(value)) return String(value);
  return JSON.stringify(value, (_, part: unknown) => (isObject(part) ? inOrder(part) : part));
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function inOrder(value: object): object {
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
}
