/**
 * Turns the changes of a crowd into what each customer has left. It touches no system, and judges nothing.
 *
 * 1. `references.ts` learns from single customers by which columns their rows refer to each other.
 * 2. `owners.ts` follows those to give each new row and call to a customer.
 * 3. `sums.ts` adds up what has no owner.
 */
export { type Observed, Observer } from './observer.ts';
export { asIfByOne, groupOf, nameOfSum, type Share, type Sum, sumInWords } from './sum.ts';
export type { Complaint, LoadCustomer, Reference } from './types.ts';
