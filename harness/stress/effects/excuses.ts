/** Among many customers, a row may count for the wrong one, or for none. What that could explain is only to review. */

import type { EffectFinding } from '../../../core/evidence/effects.ts';
import { breaksPromise } from '../../../core/evidence/exploration.ts';
import { defined } from '../../../core/util/defined.ts';
import { groupBy } from '../../../core/util/group-by.ts';
import { type Effect, isWaiting, tablesOf } from '../../baseline/index.ts';
import type { LoadCustomer } from './types.ts';

export interface Surroundings {
  readonly customers: ReadonlyMap<string, LoadCustomer>;
  /** What no customer owns, and no sum explains. */
  readonly strays: readonly Effect[];
  /** The tables that have got new rows for customers from before the load. */
  readonly growing: ReadonlySet<string>;
  readonly ambiguous: ReadonlySet<string>;
}

export function withExcuses(
  findings: readonly EffectFinding[],
  { customers, strays, growing, ambiguous }: Surroundings,
): readonly EffectFinding[] {
  const withStrays = new Set(tablesOf(strays));
  const isWaitingAnywhere = strays.some(isWaiting);
  const alike = groupBy(findings, ({ kind, table }) => `${kind} ${table}`);

  function excuseOf({ kind, table = '', customer: key = '' }: EffectFinding): string | undefined {
    const customer = customers.get(key);
    const opposite = alike.get(`${kind === 'doubled' ? 'lost' : 'doubled'} ${table}`) ?? [];
    const wasBeside = (finding: EffectFinding): boolean => {
      const other = customers.get(finding.customer ?? '');
      return other !== undefined && customer !== undefined && other.from < customer.to && customer.from < other.to;
    };
    if (opposite.some(wasBeside))
      return 'a customer at the same time has the opposite, as when two runs of a command share a file';
    if (ambiguous.has(table) && (kind !== 'doubled' || opposite.length > 0))
      return `it is not certain whose each row of ${table} is`;
    if (growing.has(table)) return `customers from before the load have got more in ${table} too, perhaps from a timer`;
    if (kind === 'doubled' && customer !== undefined) return undefined;
    if (withStrays.has(table)) return `${table} also has changes that belong to no customer`;
    return isWaitingAnywhere && kind !== 'doubled' ? 'a message or a job still waits' : undefined;
  }

  return findings.map((one) =>
    breaksPromise(one) ? { ...one, ...defined({ excuse: one.excuse ?? excuseOf(one) }) } : one,
  );
}
