/** Refuses a wrong definition when its file is loaded, so before anything starts. */
import { z } from 'zod';

/** It fails as a wrong type. After a failed refinement, a union would give this message instead of its own. */
export const functionSchema = z.custom<(...args: never) => unknown>().check(({ value: input, issues }) => {
  if (typeof input !== 'function')
    issues.push({ code: 'invalid_type', expected: 'function', input, message: 'expected a function' });
});
/** Names appear in commands, paths and file names. */
export const nameSchema = z
  .string()
  .regex(/^[A-Za-z][\w-]*$/, "expected a name such as 'seats': letters, digits, - and _");
export const sentenceSchema = z.string().min(1, 'expected one sentence');

/**
 * Throws an error that says which property is wrong, what was expected there, and what a right definition looks like.
 */
export function requireShape(define: string, schema: z.ZodType, definition: unknown, example: string): void {
  const issue = schema.safeParse(definition).error?.issues[0];
  if (issue === undefined) return;
  const place = issue.path.length === 0 ? '' : `${issue.path.join('.')}: `;
  throw new TypeError(`${define}: ${place}${issue.message}; for example ${example}`);
}
