/** Whether a suite is one journey, or one for each test. Flags and files that name either keep their effect. */
import { existsSync, readFileSync } from 'node:fs';
import { withoutPart } from '../../../../checkers/effects/index.ts';
import type { ExploreOptions } from '../../../plan/index.ts';
import { journeysRuledIn, knownFileOf } from '../../../rulings/index.ts';

export type Naming = Pick<ExploreOptions, 'only'> & Partial<Pick<ExploreOptions, 'skip' | 'acceptFile'>>;

/** The flag or the file that speaks of one of these journeys. */
export function whatNames(journeys: readonly string[], { only, skip = [], acceptFile }: Naming): string | undefined {
  const isIn = (text: string): boolean =>
    text.match(/[\w-]+(?=:(?: |$))|^[\w-]+$/g)?.some((word) => journeys.includes(withoutPart(word))) === true;
  if (only.some(isIn)) return '--only';
  if (skip.some(isIn)) return '--skip';
  if (acceptFile === undefined) return undefined;
  if (journeysRuledIn(acceptFile).some((name) => journeys.includes(withoutPart(name)))) return acceptFile;
  const known = knownFileOf(acceptFile);
  return existsSync(known) && isIn(readFileSync(known, 'utf8')) ? known : undefined;
}
