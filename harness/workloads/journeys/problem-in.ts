/** Refuses a wrong journey when its file is loaded. */
import { z } from 'zod';
import { parseDurationMs } from '../../config/index.ts';
import { functionSchema, nameSchema, requireShape, sentenceSchema } from '../../user-code/index.ts';

const expectedDuration = "expected a duration such as '30s'";

/** With a unit, because a bare number would be seconds here and milliseconds in most other code. */
export const durationSchema = z
  .string(expectedDuration)
  .refine((text) => /[smh]$/.test(text) && parseDurationMs(text) !== undefined, expectedDuration);

const schema = z.strictObject({
  name: nameSchema,
  description: sentenceSchema.optional(),
  timeout: durationSchema.optional(),
  run: functionSchema,
  check: functionSchema.optional(),
  checkAll: functionSchema.optional(),
});
const example = "defineJourney({ name: 'checkout', async run(t) { await t.fetch('/checkout', { method: 'POST' }); } })";

export function refuseWrongJourney(definition: unknown, caller = 'defineJourney'): void {
  requireShape(caller, schema, definition, example);
}
