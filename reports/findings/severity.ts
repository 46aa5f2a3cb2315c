/** The order of harm. It goes by what a customer suffers, and not by how certain the verdict is. */
import { breaksPromise, type Ending } from '../../core/evidence/exploration.ts';

export const harmOrder = ['money', 'record', 'crash', 'read', 'notification', 'other'] as const;

/** By the route of a call. It only ranks a finding, or withholds advice. */
export const isPayment = (table: string): boolean => /\/.*(?:charg|pay|refund|transfer|captur|debit)/i.test(table);

function classOf(ending: Ending): (typeof harmOrder)[number] {
  const { kind, excuses = [], ruling, harm, harmed } = ending;
  const isBroken = breaksPromise(ending) || excuses.length > 0 || ruling?.is === 'rejected';
  if (ending.declinedCharge !== undefined) return 'money';
  if (harm === 'money' && (isBroken || kind === 'half done')) return 'money';
  if (kind === 'crashed' || kind === 'died') return 'crash';
  if (kind === 'stale' || kind === 'unreadable') return 'read';
  if (kind === 'stuck' || kind === 'check') return 'record';
  if (harmed?.isNotification) return harmed.of === 'row' && harmed.column !== undefined ? 'other' : 'notification';
  const lacksRecord = kind === 'half done' && harmed?.is === 'missing' && harmed.column === undefined;
  return breaksPromise(ending) || (isBroken && harmed !== undefined && harmed.column === undefined) || lacksRecord
    ? 'record'
    : 'other';
}

/** Lower is worse. */
export const severityOf = (ending: Ending): number => harmOrder.indexOf(classOf(ending));
