/** Judges what a log has observed again, by what the accept file says now. No trial is run. */

import {
  judgementIn,
  loadBaseline,
  loadObservation,
  Oracle,
  parseLine,
  type Rulings,
} from '../../../checkers/effects/index.ts';
import { type Ending, type Exploration, wouldBeInvalid } from '../../../core/evidence/exploration.ts';
import { hasMask } from '../../../core/secrets/index.ts';
import { reasonsToRunAgain } from '../earlier/index.ts';
import { explorationOf } from './exploration.ts';
import { type Entry, entriesOf, type Harm, type Log, lanesIn } from './log.ts';

/** Has it stored all that its judge was given? */
export const canRejudge = ({ ignored }: Exploration): boolean => ignored !== undefined;

export function rejudge(log: Log, rulings: Rulings, acceptFile: string): Log {
  const stored = explorationOf(log);
  const judged = lanesIn(log).flatMap((lane) => rejudgeLane(lane, rulings, acceptFile));
  const [again, resume] = stored.isUnderLoad
    ? ['test again', 'test again']
    : ['explore again', 'continue with --resume'];
  const needs = [
    ...reasonsToRunAgain(stored, rulings).map((why) => `${why}, so ${again}`),
    ...reasonsToResume(explorationOf(judged), rulings).map((why) => `${why}, so ${resume}`),
  ];
  // Only now has each entry of the file had its chance to match.
  const withUnused = judged.map((entry) =>
    entry.is === 'ended' && entry.unused ? { ...entry, unused: rulings.unused() } : entry,
  );
  return [...withUnused, { is: 'judged again', atMs: log.at(-1)?.atMs ?? 0, needs }];
}

/** Each lane has its own baseline. */
function rejudgeLane(lane: Log, rulings: Rulings, acceptFile: string): Log {
  const journeys = entriesOf(lane, 'learned').flatMap((entry) => entry.journeys);
  const oracle = new Oracle(new Map(journeys.map((journey) => [journey.name, loadBaseline(journey)])), rulings);
  const observed = new Set(entriesOf(lane, 'observed').map(({ ending }) => ending?.id));
  return lane.flatMap((entry): Entry | readonly Entry[] => {
    if (entry.is === 'judged again') return [];
    if (entry.is === 'began') {
      const removed = (entry.settings.ignored ?? []).filter((key) => !rulings.stillIgnores(key));
      return { ...entry, settings: { ...entry.settings, acceptFile, ignored: [...rulings.ignored, ...removed] } };
    }
    if (entry.is === 'learned') return { ...entry, journeys: entry.journeys.map((one) => oracle.withTables(one)) };
    if (entry.is === 'observed') return judgeAgain(withSecondTry(entry, lane, oracle), oracle, rulings);
    if (entry.is === 'crowded') {
      const harms: Harm[] = [];
      const settled: Harm[] = [];
      for (const harm of [...entry.harms, ...(entry.settled ?? [])]) {
        const { ending } = judgeAgain({ suspects: [], ending: harm.ending }, oracle, rulings);
        if (ending === undefined || ending.ruling?.is === 'accepted') settled.push(harm);
        else harms.push({ ...harm, ending });
      }
      return { ...entry, harms, settled };
    }
    // Its ending may have another id now, and would look withdrawn.
    if (entry.is === 'sighted') return observed.has(entry.id) ? [] : entry;
    const isAsked = entry.is === 'question' || (entry.is === 'late' && !entry.isOutside);
    return isAsked && rulings.isIgnored(entry.name) ? [] : entry;
  });
}

/** An attempt that only its second try has put right has no ending. But the accept file may now reject its first. */
function withSecondTry(entry: Entry<'observed'>, lane: Log, oracle: Oracle): Entry<'observed'> {
  const { attempt, trial, retries } = entry;
  const attempted = entriesOf(lane, 'attempted')[attempt - 1];
  if (entry.ending !== undefined || attempted?.seen.secondTry === undefined) return entry;
  const { finding } = oracle.assess(loadObservation(attempted));
  if (finding?.ruling?.is !== 'rejected') return entry;
  return { ...entry, ending: { ...judgementIn(finding), trial, retries, command: '', test: '', foundAfterMs: 0 } };
}

type Judged = Pick<Entry<'observed'>, 'ending' | 'suspects'>;

function judgeAgain<One extends Judged>(given: One, oracle: Oracle, rulings: Rulings): Omit<One, 'ending'> & Judged {
  const { ending, ...entry } = given;
  const open = (more: readonly string[]): readonly string[] =>
    [...new Set([...given.suspects, ...more])].filter((name) => !rulings.isIgnored(name));
  if (ending === undefined) return { ...entry, suspects: open([]) };
  const {
    ruling,
    acceptance: _,
    isOutside: __,
    harm: ___,
    excuses: ____,
    harmed: _____,
    declinedCharge: ______,
    ...rest
  } = ending;
  const seen = loadObservation(ending);
  const { finding, suspects } = oracle.assess({ ...seen, ...(!rulings.forbidsCrashes && { crashed: [] }) });
  const again = { ...entry, suspects: open(suspects) };
  // Two secrets look equal once they are masked, and an entry may have one in clear.
  const hasSecret = [...ending.with, ...ending.without].some(hasMask);
  if (hasSecret && (finding === undefined ? !isAllIgnored(ending, rulings) : ruling !== undefined))
    return { ...again, ending };
  // A load can't be continued, and it has shown that ending all the same. Nor can a run without faults be repeated.
  const isRejected = (seen.judgedBy ?? ending.customers) !== undefined && finding?.ruling?.is === 'rejected';
  const confirmed = isRejected && { isConfirmed: true, confirmedBy: 'the accept file rejects it' };
  return { ...again, ...(finding && { ending: { ...rest, ...judgementIn(finding), ...confirmed } }) };
}

const isAllIgnored = (ending: Ending, { isIgnored }: Rulings): boolean =>
  [...ending.with, ...ending.without].every((line) => !hasMask(line) || isIgnored(parseLine(line).table));

function reasonsToResume({ endings, trials, crashes = [] }: Exploration, rulings: Rulings): readonly string[] {
  const named = new Set(trials.flatMap(({ suspects = [] }) => suspects).filter(rulings.isNamed));
  const isInvalid = endings.some((ending) => wouldBeInvalid(ending) && ending.isConfirmed);
  const hasNewCrashes = rulings.forbidsCrashes && crashes.length > 0 && !endings.some(({ kind }) => kind === 'crashed');
  return [
    ...(endings.some((one) => wouldBeInvalid(one) && one.isConfirmed === undefined)
      ? ['an ending is not confirmed yet']
      : []),
    ...[...named].map((name) => `the accept file now speaks of ${name}, which was not compared`),
    ...(hasNewCrashes && !isInvalid ? ['crashes are invalid now, and not confirmed yet'] : []),
  ];
}
