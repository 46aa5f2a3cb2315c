import { zodOutputFormat } from '@anthropic-ai/sdk/helpers/zod';
import { expect, it } from 'vitest';
import { z } from 'zod';
import { answerFor } from './answers.ts';
import type { JsonSchema } from './schema-example.ts';

const tree: z.ZodType = z.lazy(() => z.object({ children: z.array(tree), next: tree.nullable() }));
const shapes = {
  times: z.object({ a: z.iso.date(), b: z.iso.datetime(), c: z.iso.time(), d: z.iso.duration() }),
  addresses: z.object({ a: z.email(), b: z.uuid(), c: z.url(), d: z.ipv4(), e: z.ipv6(), f: z.hostname() }),
  patterns: z.object({
    a: z.string().regex(/^(INV|CR)-\d{4}[^a-z]?$/),
    b: z
      .string()
      .regex(/^[A-Z]+$/)
      .length(5),
  }),
  sizes: z.object({ a: z.string().min(99), b: z.array(z.int()).max(0), c: z.array(z.enum(['tea'])).min(3) }),
  numbers: z.object({ a: z.number().gt(0).lt(1), b: z.int().negative(), c: z.int().gt(10).multipleOf(5) }),
  recursion: z.object({ tree }),
};

it.each(Object.entries(shapes))('an answer fits a schema with %s', (_name, shape) => {
  for (const schema of [
    z.toJSONSchema(shape),
    z.toJSONSchema(shape, { target: 'draft-7' }),
    zodOutputFormat(shape).schema,
  ])
    expect(shape.safeParse(JSON.parse(answerFor(schema as JsonSchema))).error).toBeUndefined();
});

it.each<[JsonSchema, unknown]>([
  [{ type: 'string', format: 'date' }, '2030-01-01'],
  [{ type: 'string', format: 'time' }, '12:00:00Z'],
  [{ type: 'array', items: { enum: ['a', 'b'] }, minItems: 2, uniqueItems: true }, ['a', 'b']],
  [
    { type: 'object', properties: { a: { const: 3 }, b: { allOf: [{ $ref: '#/properties/a' }] } } },
    { a: 3, b: 3 },
  ],
])('the answer for %j is %j', (schema, value) => expect(JSON.parse(answerFor(schema))).toEqual(value));

it.each<JsonSchema>([
  { type: 'string', pattern: '^(?=.*7)\\w+$' },
  { type: 'integer', minimum: 2, maximum: 1 },
  { type: 'integer', not: { const: 1 } },
  { $ref: '#' },
])('gives no answer that breaks %j', (schema) => expect(() => answerFor(schema)).toThrow(/replace this route/));
