/** Ends an exploration early with the verdict `unknown`, because no further trial could be judged. */
export class Halt extends Error {
  /**
   * `not-repeatable`: a journey fails or differs without faults. `unreadable`: a store can no longer be read, so its
   * rows would look lost. `needs-reset`: further trials would show the damage of an earlier one.
   */
  readonly kind: 'not-repeatable' | 'unreadable' | 'needs-reset';

  constructor(kind: Halt['kind'], message: string) {
    super(message);
    this.kind = kind;
  }
}

export const isUnrepeatable = (error: unknown): error is Halt =>
  error instanceof Halt && error.kind === 'not-repeatable';

export const withoutReset = 'a trial has spoilt the system, and no --reset renews it';
