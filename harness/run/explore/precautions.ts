/** The failures that this system gets only with a flag. */
import type { ExploreOptions } from '../../explore/options.ts';
import type { Precaution } from '../../explore/selection.ts';
import type { Instance } from './instance.ts';
import type { Learned } from './learn.ts';

export function precautionsFor(
  instance: Instance,
  _journeys: readonly Learned[],
  options: ExploreOptions,
): readonly Precaution[] {
  const slowKills: Precaution = {
    flag: '--crash-points',
    what: 'mistakes that only a crash shows',
    covers: ({ kind }) => kind.failure.name === 'crash-point',
  };
  return instance.system.restartsSlowly && options.crashPoints !== true ? [slowKills] : [];
}
