/** Judges a stored exploration again, by what its accept file says now. No trial is made. */
import {
  type Ending,
  type Exploration,
  type ExploredJourney,
  wouldBeInvalid,
} from '../../../core/evidence/exploration.ts';
import { hasMask } from '../../../core/secrets/index.ts';
import { defined } from '../../../core/util/defined.ts';
import { leavingOut, parseLine } from '../model/index.ts';
import { judgementIn, loadBaseline, loadObservation, Oracle } from '../oracle/index.ts';
import { libraryOf, type Rulings } from '../policy/index.ts';

/** Older runs have not stored what their judge was given. */
export const canRejudge = ({ ignored }: Exploration): boolean => ignored !== undefined;

/** Why the trials that have held in this exploration say nothing under these rulings. */
export function whyOutdated(stored: Exploration, rulings: Rulings): readonly string[] {
  const { ignored = [], rejected = [], journeys, endings, notCompared = [] } = stored;
  const shown = endings.flatMap((ending) => [...ending.with, ...ending.without]).map((line) => parseLine(line).table);
  const effects = journeys.flatMap((journey) => (journey.reference ? loadBaseline(journey).states.flat() : []));
  const wasLeftOut = (name: string): boolean =>
    libraryOf(name) !== undefined ||
    notCompared.some((one) => one.name === name) ||
    effects.some(({ kind, table }) => kind === 'cache' && table === name);
  const isShown = (name: string): boolean => shown.some((table) => `${name}.`.startsWith(`${table}.`));
  return [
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

export function rejudge(stored: Exploration, rulings: Rulings): Exploration {
  const oracle = new Oracle(new Map(stored.journeys.map((journey) => [journey.name, loadBaseline(journey)])), rulings);
  const judged = new Map(stored.endings.map((ending) => [ending.id, judgeAgain(ending, oracle, rulings)]));
  // Two endings may have become one, which keeps its simplest trial unless only another was confirmed.
  const all = [...judged.values()].flatMap((ending) => ending ?? []);
  const endings = all.filter(
    (ending) =>
      (all.find(({ id, isConfirmed }) => id === ending.id && isConfirmed) ?? all.find(({ id }) => id === ending.id)) ===
      ending,
  );
  const trials = stored.trials.map(({ suspects = [], ...trial }) => {
    const uncovered = stored.endings.flatMap((ending) =>
      trial.endings.includes(ending.id) ? oracle.assess(loadObservation(ending)).suspects : [],
    );
    const open = [...new Set([...suspects, ...uncovered])].filter((name) => !rulings.isIgnored(name));
    const ids = trial.endings.flatMap((id) => (judged.has(id) ? (judged.get(id)?.id ?? []) : id));
    return { ...trial, endings: [...new Set(ids)], ...(open.length > 0 && { suspects: open }) };
  });
  const questions = (stored.questions ?? []).filter(({ name }) => !rulings.isIgnored(name));
  const again = { ...stored, endings, trials, questions };
  const removed = (stored.ignored ?? []).filter((key) => !rulings.stillIgnores(key));
  return {
    ...again,
    ignored: [...new Set([...rulings.ignored, ...removed])],
    needs: [
      ...whyOutdated(stored, rulings).map((why) => `${why}, so explore again`),
      ...stored.journeys.flatMap((journey) =>
        isBlind(journey, rulings) ? `all that ${journey.name} changes is ignored now, so explore again` : [],
      ),
      ...reasonsToResume(again, rulings).map((why) => `${why}, so go on with --resume`),
    ],
    ...(stored.unused && { unused: rulings.unused() }),
  };
}

function isBlind(journey: ExploredJourney, { isIgnored }: Rulings): boolean {
  const effects = loadBaseline(journey).states.flat();
  return effects.length > 0 && leavingOut(effects, isIgnored).length === 0;
}

/** `undefined`: it is expected now. */
function judgeAgain(ending: Ending, oracle: Oracle, rulings: Rulings): Ending | undefined {
  const { ruling, acceptance: _, isOutside: __, excuses: ___, isConfirmed, ...rest } = ending;
  const seen = loadObservation(ending);
  const { finding } = oracle.assess({ ...seen, ...(!rulings.forbidsCrashes && { crashed: [] }) });
  // Two secrets look equal once they are masked, and an entry may have one in clear.
  const hasSecret = [...ending.with, ...ending.without].some(hasMask);
  if (hasSecret && (finding === undefined ? !isAllIgnored(ending, rulings) : ruling !== undefined)) return ending;
  // The trial was watched for a whole horizon, whatever it was called then.
  return finding && { ...rest, ...judgementIn(finding), ...defined({ isConfirmed }) };
}

const isAllIgnored = (ending: Ending, { isIgnored }: Rulings): boolean =>
  [...ending.with, ...ending.without].every((line) => !hasMask(line) || isIgnored(parseLine(line).table));

function reasonsToResume(
  { isCutShort, endings, trials, crashes = [] }: Exploration,
  rulings: Rulings,
): readonly string[] {
  const named = new Set(trials.flatMap(({ suspects = [] }) => suspects).filter(rulings.isNamed));
  const isInvalid = endings.some((ending) => wouldBeInvalid(ending) && ending.isConfirmed);
  const hasNewCrashes = rulings.forbidsCrashes && crashes.length > 0 && !endings.some(({ kind }) => kind === 'crashed');
  return [
    ...(isCutShort && !isInvalid ? ['the exploration was cut short by an ending that no longer counts'] : []),
    ...(endings.some((one) => wouldBeInvalid(one) && one.isConfirmed === undefined)
      ? ['an ending is not confirmed yet']
      : []),
    ...[...named].map((name) => `the accept file now speaks of ${name}, which was not compared`),
    ...(hasNewCrashes && !isInvalid ? ['crashes are invalid now, and not confirmed yet'] : []),
  ];
}
