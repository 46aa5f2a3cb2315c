/** What a stored run has not looked at, and a changed accept file would need. */

import { leavingOut, libraryOf, loadBaseline, parseLine, type Rulings } from '../../../checkers/effects/index.ts';
import type { Exploration, ExploredJourney } from '../../../core/evidence/exploration.ts';

/** Why the trials that have passed in this exploration say nothing under these rulings. */
export function whyOutdated(stored: Exploration, rulings: Rulings): readonly string[] {
  const { ignored = [], rejected = [], journeys, endings, notCompared = [] } = stored;
  const shown = endings.flatMap((ending) => [...ending.with, ...ending.without]).map((line) => parseLine(line).table);
  const effects = journeys.flatMap((journey) => (journey.reference ? loadBaseline(journey).states.flat() : []));
  const wasLeftOut = (name: string): boolean =>
    libraryOf(name) !== undefined ||
    notCompared.some((one) => one.name === name) ||
    effects.some(({ kind, table }) => kind === 'cache' && table === name);
  const isShown = (name: string): boolean => shown.some((table) => `${name}.`.startsWith(`${table}.`));
  const excuses = new Set(stored.trials.flatMap((trial) => trial.excuses ?? []));
  return [
    ...[...excuses].flatMap((id) =>
      rulings.isOverruled(id) ? `${id} is now under \`overrule\`, and a trial that passed has relied on it` : [],
    ),
    ...ignored.flatMap((name) =>
      rulings.stillIgnores(name) ? [] : `${name} is no longer under \`ignore\`, and was not read`,
    ),
    ...rulings.rejected.flatMap((name) =>
      !rejected.includes(name) && !isShown(name) && wasLeftOut(name)
        ? `${name} is now under \`reject\`, and was not compared`
        : [],
    ),
  ];
}

export const reasonsToRunAgain = (stored: Exploration, rulings: Rulings): readonly string[] => [
  ...whyOutdated(stored, rulings),
  ...stored.journeys.flatMap((journey) =>
    isBlind(journey, rulings) ? `all that ${journey.name} changes is ignored now` : [],
  ),
];

function isBlind(journey: ExploredJourney, { isIgnored }: Rulings): boolean {
  const effects = loadBaseline(journey).states.flat();
  return effects.length > 0 && leavingOut(effects, isIgnored).length === 0;
}
