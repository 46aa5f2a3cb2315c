/**
 * Reads results as stores return them. Whatever makes no sense is a mistake in the target's definition, and must not be
 * blamed on the store.
 */

export function listOf(answer: unknown): readonly unknown[] {
  if (!Array.isArray(answer)) throw new Error(`expected a list of what was added, got ${JSON.stringify(answer)}`);
  return answer.map((element: unknown) =>
    typeof element === 'string' && /^-?\d+$/.test(element) ? Number(element) : element,
  );
}

/** Databases return large numbers as strings. */
export function numberOf(answer: unknown): number {
  const number = typeof answer === 'string' && answer.trim() !== '' ? Number(answer) : answer;
  if (typeof number === 'number' && Number.isFinite(number)) return number;
  throw new Error(`expected a number, got ${JSON.stringify(answer)}`);
}

export function wholeNumberIn(answer: unknown): number {
  const number = numberOf(answer);
  if (Number.isSafeInteger(number)) return number;
  throw new Error(`expected a whole number, got ${number}`);
}
