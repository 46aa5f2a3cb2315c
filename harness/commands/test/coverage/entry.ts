/** One place in the coverage table. */
import type { CoverageEntry } from '../../../../core/evidence/coverage.ts';
import type { Question } from '../../../../core/evidence/exploration.ts';
import type { PlannedFault } from '../../../../nemesis/index.ts';
import type { PlannedTrial } from '../../../plan/index.ts';

type Place = Pick<CoverageEntry, 'name' | 'nemesis' | 'seam'> & { readonly alias?: string };

/** It gets a fault. */
export interface Step extends Place, Pick<PlannedFault, 'options'> {
  /** Absent: the fault aims by itself, by the target's description or by chance. */
  readonly trial?: PlannedTrial;
}

interface Omitted extends Place {
  /** Only a fault that can't happen doesn't apply. One that the harness won't or can't make is left out. */
  readonly state: 'not hit' | 'left out' | 'does not apply';
  readonly why: string;
  readonly elsewhere?: 'shard';
  /** The fault can happen, and can't be made here. Flags that leave the entry out drop this too. */
  readonly question?: Question;
  /** The options of its nemesis mean other faults. */
  readonly isByOptions?: true;
}

export type Entry = Step | Omitted;

export const isStep = (entry: Entry): entry is Step => !('state' in entry);

export const omitted = ({ name, alias, nemesis, seam }: Place, state: Omitted['state'], why: string): Omitted => ({
  ...{ name, nemesis, seam, state, why },
  ...(alias !== undefined && { alias }),
});

export const questionsIn = (entries: readonly Entry[]): readonly Question[] =>
  entries.flatMap((entry) => (!isStep(entry) && entry.question) || []);

/** For a nemesis as a whole. */
export const anywhere = (nemesis: string): Place => ({ name: nemesis, nemesis, seam: 'any request or node' });
