/**
 * Reads a linearizability violation from a checker's evidence:
 * - The first violation names the impossible operation. Its data can say which results were `allowed`.
 * - The evidence with a `core` names the operations that contradict each other.
 * - Each piece of evidence with an `order` is a partial linearization.
 *
 * If an optional part is missing, the picture is drawn without it.
 */
import { z } from 'zod';
import type { CheckResult } from '../../core/history/index.ts';
import type { Contradiction } from './story.ts';

const indexes = z.array(z.number().int().nonnegative());
const impossibleData = z.object({ allowed: z.array(z.json()).optional() });
const coreData = z.object({ core: indexes, minimal: z.boolean().default(false) });
const orderData = z.object({ order: indexes, state: z.string() });

export function contradictionIn(result: CheckResult): Contradiction | undefined {
  if (result.verdict !== 'invalid') return undefined;
  const [first] = result.evidence.filter(({ kind }) => kind === 'violation');
  const impossible = first?.operations?.[0];
  if (impossible === undefined) return undefined;
  const details = impossibleData.safeParse(first?.data ?? {});
  const contradiction = result.evidence.flatMap(({ data, operations = [] }) => {
    const parsed = coreData.safeParse(data);
    return parsed.success ? [{ ...parsed.data, shown: operations }] : [];
  })[0];
  // Only linearizability checkers have evidence with a `core`. Checkers are recognised by it, not by their name.
  if (contradiction === undefined) return undefined;
  const core = new Set(contradiction.core);
  return {
    impossible,
    core: contradiction.core,
    context: contradiction.shown.filter((index) => !core.has(index)),
    minimal: contradiction.minimal,
    orders: result.evidence.flatMap(({ data }) => {
      const parsed = orderData.safeParse(data);
      return parsed.success ? [{ calls: parsed.data.order, state: parsed.data.state }] : [];
    }),
    ...(details.success && details.data.allowed !== undefined ? { allowed: details.data.allowed } : {}),
  };
}
