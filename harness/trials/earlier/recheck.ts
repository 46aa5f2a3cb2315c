/** `--recheck`: which trials show whether a finding of an earlier run is fixed, and what they have shown. */

import { parseLine } from '../../../checkers/effects/index.ts';
import {
  type Exploration,
  questionsOf,
  type Rechecked,
  type Seam,
  type Trial,
} from '../../../core/evidence/exploration.ts';
import type { Verdict } from '../../../core/history/index.ts';
import { counted } from '../../../core/util/counted.ts';
import { beginsLike } from '../../../nemesis/index.ts';
import { type Finding, findingsOf, findingsWithIds, isSameCrash, stepAt } from '../../../reports/findings/index.ts';

export interface Recheck {
  readonly earlier: Exploration;
  readonly ids: readonly string[];
}

type Journeys = Exploration['journeys'];
type Aimed = Pick<Trial, 'name' | 'journey' | 'failures'>;

const seamsIn = (journeys: Journeys, { journey }: Aimed): readonly Seam[] =>
  journeys.find(({ name }) => name === journey)?.seams ?? [];

const stepOf = (trial: Aimed, journeys: Journeys): string | undefined =>
  trial.failures[0] && stepAt(trial.failures[0].seam, seamsIn(journeys, trial))?.request;

/**
 * A fix may repair only the trial that showed the finding, or move the gap to another request. So all of its step is
 * tried. If the step is gone, all of its journey is.
 */
function isInStep(trial: Aimed, { trials }: Finding, before: Journeys, now: Journeys): boolean {
  const seams = seamsIn(now, trial);
  return trials.some((own) => {
    if (own.journey !== trial.journey) return false;
    const step = stepOf(own, before);
    return stepOf(trial, now) === step || !seams.some((seam) => stepAt(seam, seams)?.request === step);
  });
}

const chosenIn = ({ earlier, ids }: Recheck): readonly Finding[] => findingsWithIds(earlier, ids);

/** Whether a trial is run besides those of the findings themselves. `now`: what this run has learned. */
export function widening(recheck: Recheck, now: Journeys): (trial: Aimed) => boolean {
  const findings = chosenIn(recheck);
  return (trial) => findings.some((finding) => isInStep(trial, finding, recheck.earlier.journeys, now));
}

/** `ofLearning`: the doubts that `now` had before its trials. */
export function resultsOfRecheck(
  now: Exploration,
  recheck: Recheck,
  ofLearning: readonly string[] = [],
): readonly Rechecked[] {
  // The finding was seen in spite of these. But a crash or a late change in its trials may be the finding itself.
  const harmless = now.doubts.filter((text) => ofLearning.includes(text) && recheck.earlier.doubts.includes(text));
  const beside = harmless.length === 0 ? '' : `. As in the earlier run, ${harmless.join('; ')}`;
  const [before, after] = [findingsOf(recheck.earlier, 'apart'), findingsOf(now, 'apart')];
  return chosenIn(recheck).map((finding) => {
    const isOwn = (trial: Trial): boolean => finding.trials.some(({ name }) => name === trial.name);
    const trials = now.trials.filter(
      (trial) => isOwn(trial) || isInStep(trial, finding, recheck.earlier.journeys, now.journeys),
    );
    // Another finding that these trials had before says nothing about this one.
    const apart = before.filter(({ endings }) => !endings.some((one) => finding.endings.includes(one)));
    const wasThere = (other: Finding, trial: Trial): boolean =>
      apart.some(
        ({ id, trials: had }) =>
          id === other.id &&
          (!isOwn(trial) || isLeftToChance(other, trial) || had.some(({ name }) => name === trial.name)),
      );
    const others = after.filter((other) => other.trials.some((one) => trials.includes(one) && !wasThere(other, one)));
    // The same lines may now throw only another of their messages.
    const isItsCrash = ({ crash }: Finding): boolean => !!crash && !!finding.crash && isSameCrash(crash, finding.crash);
    const same = after.find(({ id }) => id === finding.id) ?? after.find(isItsCrash);
    const unmade = trials.filter(
      ({ status, isRequired, leftOutBy }) => status !== 'made' && (isRequired || leftOutBy === 'shard'),
    );
    const made = trials.filter(({ status }) => status === 'made');
    const doubt = doubtOn(finding, recheck.earlier, now, harmless) ?? whyUntried(made, unmade);
    const fixed = {
      result: 'fixed',
      why: counted`it did not occur in ${made.length} trial[s] of its step${beside}`,
    } as const;
    const result =
      resultOf(same, others, recheck.earlier) ??
      (doubt === undefined ? fixed : { result: 'could not tell', why: doubt });
    return { id: finding.id, headline: finding.headline, ...result };
  });
}

/** A recheck answers for its findings alone. Its trials may show others, which the team knows of. */
export function verdictOfRecheck({ rechecked }: Exploration): Verdict | undefined {
  const results = rechecked?.map(({ result }) => result);
  if (results === undefined) return undefined;
  return results.includes('still there') ? 'invalid' : results.includes('could not tell') ? 'unknown' : 'valid';
}

/** Under load, a fault also meets bystanders, and which of them it harms varies. */
const isLeftToChance = ({ endings }: Finding, { byChance, endings: had }: Trial): boolean =>
  byChance !== undefined && endings.length > 0 && endings.every(({ id }) => byChance.includes(id) || !had.includes(id));

const isAccepted = ({ verdict, endings }: Finding): boolean => verdict === 'valid' && endings.length > 0;

function resultOf(
  same: Finding | undefined,
  others: readonly Finding[],
  earlier: Exploration,
): Pick<Rechecked, 'result' | 'why'> | undefined {
  if (same !== undefined) {
    const accepted = isAccepted(same) ? ', and the accept file now accepts it' : '';
    return { result: 'still there', why: counted`it occurred in ${same.trials.length} trial[s]${accepted}` };
  }
  const wasUnmade = ({ name }: Trial): boolean =>
    earlier.trials.some((one) => one.name === name && one.status !== 'made');
  const invalid = others.filter(({ verdict }) => verdict === 'invalid');
  const broken = invalid.find(({ trials }) => !trials.every(wasUnmade));
  if (broken !== undefined)
    return { result: 'still there', why: `its trials now end in ${broken.id}. ${broken.headline}` };
  const [unseen] = invalid;
  if (unseen !== undefined)
    return {
      result: 'could not tell',
      why: `its step has ${unseen.id}, which may come from the fix or be older, since its trials were not run before. ${unseen.headline}`,
    };
  const open = others.find((other) => !isAccepted(other));
  return (
    open && {
      result: 'could not tell',
      why: `its trials now end in ${open.id}, which a person must judge. ${open.headline}`,
    }
  );
}

function whyUntried(made: readonly Trial[], [unmade]: readonly Trial[]): string | undefined {
  if (unmade !== undefined) return `${unmade.name} was ${unmade.status}${unmade.why ? `: ${unmade.why}` : ''}`;
  return made.length === 0 ? 'no trial was run' : undefined;
}

/** A finding also goes if the harness can no longer see it. */
function doubtOn(
  finding: Finding,
  earlier: Exploration,
  now: Exploration,
  harmless: readonly string[],
): string | undefined {
  const { endings, trials } = finding;
  const asked = questionsOf(earlier).map(({ name }) => name);
  // A count of attempts that is not compared hides no missing row.
  const differing = endings
    .flatMap((ending) => [...(ending.brief ?? ending).with, ...(ending.brief ?? ending).without])
    .map(parseLine)
    .flatMap(({ table, cells }) => [table, ...[...cells.keys()].map((column) => `${table}.${column}`)]);
  const isAbout = (name: string): boolean =>
    differing.some((one) => ['.', '/'].some((next) => beginsLike(one + next, name.replaceAll('\\*', '*') + next)));
  const hidden = (of: Exploration): readonly string[] => [
    ...(of.ignored ?? []),
    ...(of.notCompared ?? []).map(({ name }) => name),
  ];
  const writes = ({ journeys }: Exploration, journey: string, table: string | undefined): boolean =>
    journeys.some(({ name, effects }) => name === journey && effects.some((line) => parseLine(line).table === table));
  const gone = endings.flatMap((ending) => {
    const table = ending.harmed?.table;
    return writes(earlier, ending.journey, table) && !writes(now, ending.journey, table) ? [table] : [];
  });
  // A request without an id names no customer, but its fault is aimed all the same.
  const isConfirmedAtSeam = endings.some(
    ({ isConfirmed, trial }) =>
      isConfirmed && trials.some(({ name, failures }) => name === trial && failures[0]?.seam.request),
  );
  const isErratic = endings.length > 0 && endings.every(({ isConfirmed }) => isConfirmed === false);
  return [
    ...(isErratic ? ['it was intermittent even before the fix'] : []),
    ...(earlier.isUnderLoad && !isConfirmedAtSeam && trials.every((trial) => isLeftToChance(finding, trial))
      ? ['it did not occur, but no fault that was aimed at a request had confirmed it, so that may be chance']
      : []),
    ...now.doubts.filter((text) => !harmless.includes(text)),
    ...hidden(now).flatMap((name) =>
      isAbout(name) && !hidden(earlier).includes(name) ? `${name} is no longer compared` : [],
    ),
    ...gone.map((table) => `even without faults, nothing shows in ${table} any more`),
    ...questionsOf(now).flatMap(({ name, text }) => (asked.includes(name) || !isAbout(name) ? [] : text)),
  ][0];
}
