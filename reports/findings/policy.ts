/** The one line of the accept file that would settle a finding, if the team means it to be so. */

import type { Ending, Harmed, Policy } from '../../core/evidence/exploration.ts';
import { nameOfHarmed } from './causes.ts';
import { isPayment } from './severity.ts';

export interface FittingPolicy {
  readonly is: Policy;
  /** Tables, or `table.column`. */
  readonly names: readonly string[];
}

/** `endings`: of one finding, without its `tails`. None is offered for money, or for a customer who is locked out. */
export function policyFor(endings: readonly Ending[], tails: readonly Ending[]): FittingPolicy | undefined {
  const harmed = endings[0]?.harmed;
  const isGrave = ({ harm, kind, acceptance }: Ending): boolean =>
    harm === 'money' || kind === 'locked out' || acceptance === undefined;
  if (harmed === undefined || harmed.is === 'different' || endings.some(isGrave)) return undefined;
  if (isPayment(harmed.table)) return undefined;
  // The journey uses its link.
  if (harmed.of === 'mail' && harmed.is === 'missing' && !harmed.isNotification) return undefined;
  const names = [harmed, ...tails.flatMap((tail) => tail.harmed ?? [])].map(nameOfHarmed);
  if (harmed.is === 'missing')
    return { is: 'best-effort', names: [...new Set([...names, ...lostWith(harmed, endings)])] };
  return harmed.column === undefined ? { is: 'at-least-once', names: [harmed.table] } : undefined;
}

/** A call often has a row that records it. Without that row in the policy, the finding would only change its name. */
function lostWith({ table, of }: Harmed, endings: readonly Ending[]): readonly string[] {
  const [first = [], ...others] = endings.map(({ without }) => without.map((line) => line.split(' ', 1).join()));
  const always = first.filter(
    (one) => one !== table && !isPayment(one) && others.every((tables) => tables.includes(one)),
  );
  return of === 'call' && others.length > 0 ? [...new Set(always)] : [];
}
