/** A column or a field of 32 bits holds amounts up to about 21 million. Nothing fails above that: the amount wraps. */
import type { Bug } from './bug.ts';

export const amountIn32Bits: Bug = {
  name: 'amount-in-32-bits',
  description: 'The payment service cuts amounts to 32 bits, so a huge order is paid with a small or negative amount.',
  nemesis: 'none',
  workload: 'orders',
  caughtBy: 'answers',
  apply: (components) => ({
    ...components,
    moveMoney(registers, register, call, options) {
      const { command } = call;
      const cut = command.kind === 'capture' ? { ...command, amountCents: command.amountCents | 0 } : command;
      return components.moveMoney(registers, register, { ...call, command: cut }, options);
    },
  }),
};
