/**
 * The leader reads an order, and later writes it back without checking whether a customer has changed it since. Lost
 * updates of this kind ruined the Flexcoin exchange in 2014. Warszawski and Bailis found 22 such bugs in twelve popular
 * shops ("ACIDRain", SIGMOD 2017).
 */
import type { Bug } from './bug.ts';

export const lostUpdate: Bug = {
  name: 'lost-update',
  description:
    'The leader overwrites an order with the state it read earlier, so a cancellation made since then is undone.',
  nemesis: 'latency:from=order:to=payment:responseMs=700:durationMs=10000',
  workload: 'orders',
  caughtBy: 'saga',
  apply: (components) => ({ ...components, sagaRules: { ...components.sagaRules, basis: (known) => known } }),
};
