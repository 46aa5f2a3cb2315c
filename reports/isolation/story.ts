/** An isolation anomaly, told by its transactions. The checker `isolation` leaves one in its evidence. */
import { z } from 'zod';
import type { CheckResult } from '../../core/history/index.ts';

const transaction = z.object({
  name: z.string(),
  client: z.string(),
  /** Lines of the file or indexes of the history. */
  places: z.array(z.number()).readonly(),
  operations: z.array(z.string()).readonly(),
});

const step = z.object({
  /** Positions in `transactions`: the first must come before the second. */
  from: z.number().int().nonnegative(),
  to: z.number().int().nonnegative(),
  kind: z.enum(['write', 'read', 'overwrite', 'client', 'time', 'other']),
  reason: z.string(),
});

const story = z.object({
  title: z.string(),
  transactions: z.array(transaction).readonly(),
  /** A cycle, or empty if single operations show what is wrong. */
  steps: z.array(step).readonly(),
  conclusion: z.string(),
});

export type IsolationStory = z.infer<typeof story>;
export type IsolationStep = z.infer<typeof step>;

/** The first story in the evidence of an invalid result. */
export function isolationStoryIn(result: CheckResult): IsolationStory | undefined {
  if (result.verdict !== 'invalid') return undefined;
  return result.evidence.flatMap(({ data }) => {
    const parsed = story.safeParse(data?.['story']);
    return parsed.success ? [parsed.data] : [];
  })[0];
}
