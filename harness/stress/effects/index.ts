/**
 * Judges what many customers have left behind, with the oracle that the explorer has for one. It touches no system, and
 * `judge.ts` puts it together:
 *
 * 1. `references.ts` learns from single customers by which columns their rows refer to each other.
 * 2. `owners.ts` follows those to give each new row and call to a customer.
 * 3. `customer.ts` asks the oracle about each customer, and `sums.ts` about what has no owner.
 * 4. `excuses.ts` takes back what a wrong owner could explain.
 */
export { EffectsJudge, type Judged } from './judge.ts';
export { tokensIn } from './tokens.ts';
export type { LoadCustomer, Reference, SingleRun } from './types.ts';
