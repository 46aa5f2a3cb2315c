/** Ends an exploration early with the verdict `unknown`, because no further trial could be judged. */
export class Halt extends Error {}

/** A journey or a race fails or differs without faults. Its learner may catch this, and go on with the others. */
export class Unrepeatable extends Halt {}

export const isUnrepeatable = (error: unknown): error is Unrepeatable => error instanceof Unrepeatable;

export const withoutReset = 'a trial has corrupted the data, and there is no --reset to restore it';

/** A lane that the user has not asked for ends before its first trial. The message says why. */
export class Withdrawal extends Error {}
