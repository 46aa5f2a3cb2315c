/** The usual fixes, each in a line. docs/guides/fixes.md explains each, under its key as the anchor. */
export const fixes = {
  'idempotency-key': 'an idempotency key that stays the same in every try, and that the receiver enforces',
  outbox: 'an outbox, so that the work is stored with its cause and retried until it is done',
  'late-acknowledgement':
    'acknowledge the message only after its work has committed, and make that work safe to repeat',
  'one-transaction': 'one transaction for these writes, and no success unless it has committed',
  'lock-or-constraint': 'a lock, or a unique constraint, in place of a check before the write',
  lease: 'a lease, so that a worker takes over the work that another has dropped',
  fencing: 'fencing, so that the store refuses a write under an old token or claim; or a unique key',
  reconciliation: 'reconciliation: store the intent first, and let a job ask the provider what came of it',
  compensation: 'a compensation for each step that may have happened, also for one whose response never came',
  'step-down': 'renew a lease only if its owner is still this node, and stop leading at the first refusal',
  'enforced-key':
    'the key was the same in each try, so let the receiver store it under a unique index, in the transaction of its work',
  'retry-budget': 'retry in one layer only, with exponential back-off, jitter and a retry budget',
  expiry: 'an expiry for what is cached, so that reads come back to what is stored',
  'error-handling': 'handle the error: replace the broken connection, and fail or retry the work that was under way',
} as const;

export type FixName = keyof typeof fixes;
