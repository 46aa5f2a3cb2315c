/** The result of a target's `finalReads`: one object with the parts of all built-in domains. */
import type { FencingLedger } from '../../../core/evidence/fencing.ts';
import type { OrderLedger } from '../../../core/evidence/orders.ts';

/** `ledger.json`: the final state of the target, read once it was quiet. */
export interface Ledger extends OrderLedger, FencingLedger {
  readonly readQuorum: number;
}
