/**
 * One sentence for storms that have passed. They may be of several lanes, or of a run and the one that it continues.
 */
import { z } from 'zod';
import type { CheckResult, Evidence } from '../../core/history/index.ts';
import { counted } from '../../core/util/counted.ts';
import { factorInWords } from './measure.ts';

/** The `data` of its evidence. */
const passedStorm = z.object({
  callee: z.string(),
  customers: z.number().optional(),
  customersPerSecond: z.number(),
  from: z.string(),
  to: z.string(),
  factor: z.number(),
  max: z.number(),
  recoverySeconds: z.number().default(0),
});

/** `undefined`: none has its figures. */
export function passedInWords(storms: readonly Evidence['data'][]): string | undefined {
  const all = storms.flatMap((data) => passedStorm.safeParse(data).data ?? []);
  const [worst] = all.toSorted((a, b) => b.factor - a.factor);
  if (worst === undefined) return undefined;
  const callees = [...new Set(all.map(({ callee }) => callee))].join(', ');
  const rate = Math.min(...all.map(({ customersPerSecond }) => customersPerSecond));
  const slowest = Math.max(1, ...all.map(({ recoverySeconds }) => recoverySeconds));
  const fewest = Math.min(...all.map(({ customers = 0 }) => customers));
  const load = fewest > 0 ? counted`for ${fewest} customer[s] or more` : counted`at ${rate} customer[s] a second`;
  const allowed = worst.factor > worst.max ? 'from one layer of retries' : `${worst.max} are allowed`;
  return `With ${callees} failing ${load}, no link got more than ${factorInWords(worst.factor)} times its usual requests (${worst.from} → ${worst.to}; ${allowed}), and customers were served again within ${slowest} s`;
}

/** `shown` keeps its evidence, and gets the sentence for all. */
export function allPassed(shown: CheckResult, all: readonly CheckResult[]): CheckResult {
  const evidence = all.flatMap((one) => one.evidence);
  const words = passedInWords(evidence.map(({ data }) => data));
  const others = evidence.filter(({ summary }) => !shown.evidence.some((own) => own.summary === summary));
  return {
    ...shown,
    ...(words && { summary: `${words}.` }),
    examined: { ...shown.examined, storms: evidence.length },
    // Their times are those of other clocks.
    evidence: [
      ...shown.evidence,
      ...others.map(({ kind, summary, data: { customers } = {} }) => ({
        kind,
        summary: `Elsewhere, ${summary.replace(/^\S+: /, '')}`,
        ...(customers !== undefined && { data: { customers } }),
      })),
    ],
  };
}
