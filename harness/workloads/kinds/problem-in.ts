/** Validates a workload that somebody defined, and tries its first operations. */
import { z } from 'zod';
import { functionSchema, nameSchema, requireShape, sentenceSchema } from '../../user-code/index.ts';
import { createRandom } from '../generator/index.ts';
import type { WorkloadDefinition } from './define.ts';

const rules = z.strictObject(
  { readOnly: z.literal(true).optional(), optional: z.literal(true).optional(), result: functionSchema.optional() },
  'expected {} or { readOnly: true }',
);
const last = z.array(z.looseObject({ f: z.string(), followedBy: functionSchema.optional() }, "expected { f: 'read' }"));

const schema = z.strictObject({
  name: nameSchema,
  description: sentenceSchema,
  operations: z
    .record(nameSchema, rules)
    .refine((operations) => Object.keys(operations).length > 0, 'expected at least one operation'),
  next: functionSchema,
  last: last.optional(),
  initial: z.unknown().optional(),
  checkers: z.array(z.string()).optional(),
  rate: z.number().positive().optional(),
  clients: z.int().min(1).optional(),
  deadlineMs: z.number().positive().optional(),
});

const example =
  "defineWorkload({ name: 'seats', description: 'Books seats.', operations: { book: {} }, next: ({ index }) => ({ f: 'book', value: index }) })";
const tried = 5;

export function refuseWrongWorkload(definition: WorkloadDefinition): void {
  requireShape('defineWorkload', schema, definition, example);
  const random = createRandom(0, 'first operations');
  for (let index = 0; index < tried; index++)
    requireKnown(definition, definition.next({ random, index, last: undefined }));
  for (const operation of definition.last ?? []) requireKnown(definition, operation);
}

/** `next` can return anything. An operation that nobody knows would never be performed. */
export function requireKnown({ name, operations }: WorkloadDefinition, operation: unknown): void {
  const { f } = (operation ?? {}) as { readonly f?: unknown };
  if (typeof f === 'string' && Object.hasOwn(operations, f)) return;
  throw new TypeError(
    `the workload ${name} gave the operation ${JSON.stringify(operation)}; expected one of ${Object.keys(operations).join(', ')}, such as { f: '${Object.keys(operations)[0]}' }`,
  );
}
