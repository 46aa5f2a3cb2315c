/**
 * Types of values that several settings share. The schema accepts values from a file and text from flags and
 * environment variables, and returns the normalized value. `expected` says in words what is allowed. A setting can
 * replace `placeholder` and `expected` by its own.
 */
import { z } from 'zod';
import { durationSyntax, parseDurationMs } from './duration.ts';

export const text = z.string().trim().min(1);

const splitList = (items: readonly string[]) => items.flatMap((item) => item.split(',').map((part) => part.trim()));
export const list = z
  .union([z.string().transform((item) => [item]), z.array(z.string())])
  .transform(splitList)
  .pipe(z.array(z.string().min(1)).min(1));

export const onOff = {
  kind: 'switch',
  schema: z.union([
    z.boolean(),
    z.enum(['true', '1']).transform(() => true),
    z.enum(['false', '0']).transform(() => false),
  ]),
  expected: 'true or false',
} as const;

const digits = z.string().regex(/^\d+$/).transform(Number);
export const wholeNumber = (least: number, most: number) =>
  ({
    kind: 'value',
    placeholder: 'number',
    schema: z.union([z.number(), digits]).pipe(z.int().min(least).max(most)),
    expected: `a whole number from ${least}${most === Number.MAX_SAFE_INTEGER ? ' up' : ` to ${most}`}`,
  }) as const;

const decimal = z
  .string()
  .regex(/^\d+(\.\d+)?$/)
  .transform(Number);
export const positiveNumber = (most: number) =>
  ({
    kind: 'value',
    placeholder: 'number',
    schema: z.union([z.number(), decimal]).pipe(z.number().positive().max(most)),
    expected: `a number above 0 and at most ${most}`,
  }) as const;

/** The schema returns milliseconds. */
export const duration = {
  kind: 'value',
  placeholder: 'duration',
  schema: z.union([z.number(), z.string()]).transform((input, context) => {
    const ms = parseDurationMs(input);
    if (ms !== undefined) return ms;
    context.addIssue({ code: 'custom', message: `not ${durationSyntax}` });
    return z.NEVER;
  }),
  expected: durationSyntax,
} as const;

export const path = { kind: 'value', placeholder: 'path', schema: text, expected: 'a path' } as const;
