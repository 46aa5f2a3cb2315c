/** A salted hash is masked. But a journey that logs in with its new password would notice if that hash were lost. */
import type { Look, Write } from './writes.ts';

/** As bcrypt, Argon2, scrypt and PBKDF2 are stored: the algorithm, its parameters and the salt, between `$`. */
const saltedHash = /^[\w:{}-]*\$[^\s$]+\$\S+$/;

/**
 * The position of the later step that presents the password which this write has stored. The password must be new in
 * the step of the write, and come again in a field that is named like the column.
 */
export function stepPresenting(
  write: Write,
  column: string,
  all: readonly Write[],
  looks: readonly Look[],
): number | undefined {
  const setsHash = ({ before, after }: Write): boolean => {
    const value = after?.cells.get(column) ?? '';
    return saltedHash.test(value) && value !== before?.cells.get(column);
  };
  // With a second hash, the password may be that one's, as when another user signs up with it.
  const isLast = all.every((other) => other === write || other.step < write.step || !setsHash(other));
  if (!setsHash(write) || !isLast) return undefined;
  const sentUpTo = (step: number): ReadonlyMap<string, string> =>
    looks.findLast((look) => look.step <= step)?.changes[0]?.by?.sent ?? new Map();
  const [earlier, own] = [sentUpTo(write.step - 1), sentUpTo(write.step)];
  const fresh = [...own.values()].filter((value) => ![...earlier.values()].includes(value));
  const presents = ([field, value]: readonly [string, string]): boolean =>
    !own.has(field) && fresh.includes(value) && column.toLowerCase().includes(field.replace(/_\d+$/, '').toLowerCase());
  // Without an earlier change, there is no record of what was sent before.
  if (earlier.size === 0 && write.step > 0) return undefined;
  return looks.find(({ step }) => step > write.step && [...sentUpTo(step)].some(presents))?.step;
}
