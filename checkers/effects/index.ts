/**
 * The judge of what customers leave behind. Each folder imports only those before it:
 *
 * 1. `model/`: effects and answers, as plain data.
 * 2. `policy/`: what people have said. Their rulings, known libraries, and every list of names.
 * 3. `roles/`: what each table and column is to a customer.
 * 4. `oracle/`: the allowed endings, the laws, and the doubts.
 *
 * `checker.ts` counts the judged endings of a run, and gives the verdict.
 */

export { endings } from './checker.ts';
export * from './model/index.ts';
export * from './oracle/index.ts';
export * from './policy/index.ts';
export { isInOutbox, isLog, isPendingJob, locksIn, matters, suspectsIn } from './roles/index.ts';
