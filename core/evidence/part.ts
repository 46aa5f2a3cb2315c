/**
 * What one domain (orders, fencing, a user's own) reads from the final state and from the target definition. The core
 * carries both as plain objects, so that it need not know any domain.
 *
 *     const cells = partOf(evidence, fencing)?.ledger?.cells ?? [];
 */
import type { z } from 'zod';
import type { RunEvidence } from './run.ts';

export type EvidenceSources = Pick<RunEvidence, 'ledger' | 'target'>;

export interface EvidencePart<Data> {
  /** The domain, for messages. */
  readonly name: string;
  /** Reads `{ ledger, target }`, either of which may be absent. */
  readonly schema: z.ZodType<Data>;
}

const read = new WeakMap<EvidenceSources, Map<EvidencePart<unknown>, unknown>>();

/** Parsed once for each run. Throws, naming the property, when the data is not what the domain expects. */
export function partOf<Data>(evidence: EvidenceSources, part: EvidencePart<Data>): Data {
  const parts = read.get(evidence) ?? new Map<EvidencePart<unknown>, unknown>();
  read.set(evidence, parts);
  if (!parts.has(part)) parts.set(part, parse(evidence, part));
  return parts.get(part) as Data;
}

function parse<Data>({ ledger, target }: EvidenceSources, { name, schema }: EvidencePart<Data>): Data {
  const { data, error } = schema.safeParse({ ledger, target });
  const issue = error?.issues[0];
  if (issue === undefined) return data as Data;
  throw new Error(`the ${name} part of the final state has a mistake at ${issue.path.join('.')}: ${issue.message}`);
}
