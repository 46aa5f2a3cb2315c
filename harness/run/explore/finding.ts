/** An ending that is not expected, as one attempt has met it. */
import { type Ending, endingKinds } from '../../../core/evidence/exploration.ts';
import type { Rulings } from '../../explore/endings/accept-file.ts';
import type { Comparison } from '../../explore/endings/compare.ts';
import type { Wrong } from '../../explore/endings/judge.ts';
import { digestOf } from '../../explore/endings/masks.ts';

export interface Finding extends Comparison, Wrong, Pick<Ending, 'id' | 'journey' | 'ruling'> {
  readonly hasFailedCheck: boolean;
}

export function findingOf(
  journey: string,
  compared: Comparison,
  wrong: Wrong,
  rulings: Rulings,
  hasFailedCheck = false,
): Finding {
  // Ids and counts in a summary would make every ending a new one.
  const words = endingKinds[wrong.kind].differsBySummary ? wrong.summary.replace(/\S*\d\S*/g, '') : '';
  const id = digestOf(
    JSON.stringify([journey, compared.told, wrong.kind, compared.without, compared.with, words, hasFailedCheck]),
  );
  const found = { ...compared, ...wrong, id, journey, hasFailedCheck };
  const ruling = hasFailedCheck ? undefined : rulings.rulingOn(found);
  return { ...found, ...(ruling && { ruling }) };
}

/** Neither expected nor accepted. */
export const isOpen = (finding: Finding | undefined): finding is Finding =>
  finding !== undefined && finding.ruling?.is !== 'accepted';
