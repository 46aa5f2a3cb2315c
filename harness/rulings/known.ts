/**
 * Tells the endings that a team knows of, and doesn't fix today, from new ones. Unlike the accept file, this changes
 * no verdict, only the exit code. An entry names trials without their numbers, and columns without their values, so it
 * outlasts a change of either.
 */

import { hiddenKindOf, withoutActions, withoutDecline, withoutScripts } from '../../checkers/effects/index.ts';
import {
  breaksPromise,
  type Ending,
  type Exploration,
  kindsWith,
  type Question,
  questionsOf,
  verdictOfEnding,
  wouldBeInvalid,
} from '../../core/evidence/exploration.ts';
import { staleFirstSuffix } from '../../core/evidence/takeover.ts';
import { defined } from '../../core/util/defined.ts';
import { findingsOf } from '../../reports/findings/index.ts';
import { columnsIn, movesMoney, outdatedIn, tablesIn } from './known-columns.ts';
import { type Entry, excusedIn, isOfOtherPlan, journeyOf, mayBeOf, requestOf, withoutNumbers } from './known-entry.ts';

/**
 * A write without any check does its harm in either order. But a check that fails only if it comes first can be lost.
 */
const withoutOrder = (trial: string): string => trial.replace(staleFirstSuffix, '');
const trialsOf = (ending: Ending, { trials }: Pick<Exploration, 'trials'>): string[] => [
  ...new Set(
    [ending.trial, ...trials.flatMap(({ name, endings }) => (endings.includes(ending.id) ? name : []))].map(
      withoutNumbers,
    ),
  ),
];

/**
 * Under load, chance decides which fault meets a bystander, or leads to an ending that doesn't come again. An ending
 * that was not repeated may well be another bug, even if it is only to review.
 */
function isByChance({ id, isConfirmed }: Ending, trial: string, { isUnderLoad, trials }: Exploration): boolean {
  if (!isUnderLoad) return false;
  const own = trials.filter(({ name, endings }) => withoutNumbers(name) === trial && endings.includes(id));
  return isConfirmed === false || (own.length > 0 && own.every(({ byChance }) => byChance?.includes(id)));
}

/**
 * Work that is retried in vain is stuck while its retries go on, and lost once they pause for a horizon. With a growing
 * back-off, the speed of the machine decides which comes first. So under load both are recorded as the loss.
 */
function kindUnderLoad(ending: Ending): Ending['kind'] {
  const isOutage = ending.seen === undefined || 'laterCustomers' in ending.seen;
  return ending.kind === 'stuck' && !isOutage && ending.without.length > 0 ? 'lost' : ending.kind;
}

const isOfKind = (entry: Entry, ending: Ending): boolean =>
  [ending.kind, hiddenKindOf(ending)].includes(entry.kind) ||
  (entry['under-load'] === true && entry.kind === kindUnderLoad(ending));

export class KnownEndings {
  readonly #file: string;
  readonly #entries: readonly Entry[];
  readonly #questions: readonly string[];

  constructor(file: string, entries: readonly Entry[], questions: readonly string[]) {
    this.#file = file;
    this.#entries = entries;
    this.#questions = questions;
  }

  /** Does this trial end in a way that is known? */
  readonly has = (ending: Ending, trial: string): boolean => this.#entryOf(ending, trial) !== undefined;

  /** It must agree with `mark`: a run leaves checks out once it has a new finding, and can't pass without them. */
  readonly hasUnderLoad = (ending: Ending, trial: string): boolean =>
    this.#entryOf(ending, trial, ending.customers !== undefined || ending.isConfirmed === false) !== undefined;

  /** What a checker such as `storms` finds is known whichever fault has shown it. */
  readonly hasViolation = ({ id }: Pick<Ending, 'id'>): boolean => this.#entries.some((entry) => entry.id === id);

  /** Has this trial had any such ending? */
  readonly hasAnyAt = (trial: string): boolean =>
    this.#entries.some(({ trials }) =>
      [trial, withoutScripts(trial)].some((one) => trials.map(withoutNumbers).includes(withoutNumbers(one))),
    );

  #entryOf(ending: Ending, trial: string, isAnyTrial = false): Entry | undefined {
    // Any pause shows a leader that doesn't step down, and chance decides which comes first.
    if (ending.checker !== undefined || ending.kind === 'deposed')
      return this.#entries.find(({ id }) => id === ending.id);
    const plain = withoutScripts(withoutActions(withoutDecline(withoutOrder(trial))));
    const own = this.#entryNaming(ending, trial) ?? this.#entryNaming(ending, plain, isAnyTrial);
    // Under load, chance decides which second faults are planned. The first is known to do this harm by itself.
    const [first = trial] = trial.split(' + ');
    const ofFirst =
      own === undefined && first !== trial
        ? (this.#entryNaming(ending, first) ?? this.#entryNaming(ending, withoutScripts(first)))
        : undefined;
    return own ?? (ofFirst?.['under-load'] && ofFirst);
  }

  /**
   * Which failure of a request leads to an ending varies with the timing, and so does the kind of one that is only to
   * review. So the failure counts only if the ending names no table, or if money has moved.
   */
  #entryNaming(ending: Ending, trial: string, isAnyTrial = false): Entry | undefined {
    const isHarm = wouldBeInvalid(ending) && ending.isConfirmed !== false;
    // A reference that is left behind is known if the question about its column is.
    const unseen = outdatedIn(ending).filter((column) => this.#questions.includes(column));
    const columns = columnsIn(ending).filter((column) => !unseen.includes(column));
    const hasTrial = ({ trials }: Entry): boolean => trials.map(withoutNumbers).includes(withoutNumbers(trial));
    const hasRequest = ({ trials }: Entry): boolean => trials.map(requestOf).includes(requestOf(trial));
    const needsTrial = (entry: Entry): boolean =>
      columns.length === 0 || (movesMoney(ending) && !isOfOtherPlan(ending, trial, entry));
    const hasPlace = (entry: Entry): boolean => (needsTrial(entry) ? hasTrial : hasRequest)(entry);
    // A missing fence is another bug than a missing idempotency key, although both double the same row.
    const mayHaveHarm = ({ id, what, trials }: Entry): boolean =>
      (columns.length > 0 || id === ending.id || what === ending.summary) &&
      (!ending.isOfTakeover || trials.some((name) => name.includes(': pause-leader')));
    const fits = (entry: Entry): boolean => hasPlace(entry) || (isAnyTrial && mayHaveHarm(entry));
    // Among many customers, chance also decides whether an excuse applies, such as that a job still waits.
    const mayLackExcuse = (entry: Entry): boolean =>
      entry['under-load'] === true && entry['may-be']?.includes(ending.kind) === true;
    const hasKind = (entry: Entry): boolean =>
      (breaksPromise(ending) && isOfKind(entry, ending)) ||
      (isHarm ? isOfKind(entry, ending) || (isAnyTrial && mayLackExcuse(entry)) : mayBeOf(entry, ending));
    const fitting = this.#entries
      .map((entry) => entry.fittedTo?.(ending, trial) ?? entry)
      .filter((entry) => entry.checker === undefined && hasKind(entry) && fits(entry));
    const covers = (entry: Entry, column: string): boolean =>
      entry.columns.includes(column) && fits({ ...entry, trials: entry['only-at']?.[column] ?? entry.trials });
    if (!columns.every((column) => fitting.some((entry) => covers(entry, column)))) return undefined;
    const own = fitting.filter((entry) => columns.length === 0 || columns.some((column) => covers(entry, column)));
    return own.find(hasTrial) ?? own[0];
  }

  /** Says which endings and questions are known, and which entries nothing matches any longer. */
  mark(exploration: Exploration): Exploration {
    if (this.#entries.length + this.#questions.length === 0) return exploration;
    const endings = exploration.endings.map((ending): Ending => {
      if (verdictOfEnding(ending) === 'valid') return ending;
      const entryAt = (trial: string): Entry | undefined =>
        this.#entryOf(ending, trial, isByChance(ending, trial, exploration));
      const trials = trialsOf(ending, exploration);
      const newTrials = trials.filter((trial) => entryAt(trial) === undefined);
      if (newTrials.length === 0)
        return { ...ending, knownBecause: entryAt(withoutNumbers(ending.trial))?.because ?? '' };
      return newTrials.length < trials.length ? { ...ending, newTrials } : ending;
    });
    const gone = this.#entries.filter((entry) => isGone(entry, exploration));
    const isShort =
      exploration.isCutShort && !endings.some((one) => one.knownBecause === undefined && wouldBeInvalid(one));
    return {
      ...exploration,
      endings,
      doubts: [
        ...exploration.doubts,
        ...(isShort ? ['some checks were left out while the findings were new, so run it again'] : []),
      ],
      known: {
        file: this.#file,
        questions: questionsOf(exploration).flatMap((question) => (this.#knows(question) ? question.name : [])),
        gone: gone.map(({ what, kind, trials: [trial] }) => `${what ?? kind} (${trial})`),
      },
    };
  }

  /** The entries and questions that would make all of this exploration known. */
  lackFor(exploration: Exploration): { readonly entries: readonly Entry[]; readonly questions: readonly string[] } {
    const open = this.mark(exploration).endings.filter(
      (one) => verdictOfEnding(one) !== 'valid' && one.knownBecause === undefined,
    );
    const entries = byFinding(open, exploration).map((endings): Entry => {
      const first = endings[0] as Ending;
      const { summary: what, checker, id } = first;
      const allOf = <One>(own: (ending: Ending) => One[]): One[] => [...new Set(endings.flatMap(own))];
      const [columns, trials] = [allOf(columnsIn), allOf((ending) => trialsOf(ending, exploration))];
      const onlyAt = columns
        .map(
          (column) =>
            [column, allOf((one) => (columnsIn(one).includes(column) ? trialsOf(one, exploration) : []))] as const,
        )
        .filter(([, own]) => own.length < trials.length);
      const excused = allOf(excusedIn);
      return {
        what,
        kind: exploration.isUnderLoad ? kindUnderLoad(first) : first.kind,
        ...((excused.length > 0 || !breaksPromise(first)) && { 'may-be': excused }),
        trials,
        tables: allOf(tablesIn),
        columns,
        ...(onlyAt.length > 0 && { 'only-at': Object.fromEntries(onlyAt) }),
        ...(exploration.isUnderLoad && {
          'under-load': true,
          ...defined({ checker }),
          ...(columns.length === 0 && { id }),
        }),
        because: '',
      };
    });
    const lacking = questionsOf(exploration).filter((question) => !this.#knows(question));
    return { entries, questions: [...new Set(lacking.map(({ name, lateIn = name }) => lateIn))] };
  }

  #knows({ name, lateIn = name }: Question): boolean {
    return this.#questions.includes(name) || this.#questions.includes(lateIn);
  }
}

/**
 * Under load, the endings of one finding share an entry. But its kind and its columns are all that tell a new harm from
 * a known one, so endings of another kind, or without columns, keep their own.
 */
function byFinding(endings: readonly Ending[], exploration: Exploration): readonly (readonly Ending[])[] {
  const findings = exploration.isUnderLoad ? findingsOf(exploration) : [];
  const keyOf = (ending: Ending): string => {
    const finding = findings.find((one) => one.endings.some(({ id }) => id === ending.id));
    return finding === undefined || columnsIn(ending).length === 0 ? ending.id : `${finding.id} ${ending.kind}`;
  };
  return [...Map.groupBy(endings, keyOf).values()];
}

/** A trial that was not made says nothing. One that is not planned any more is gone with its request. */
function isGone(entry: Entry, exploration: Exploration): boolean {
  const { kind, tables, trials: names } = entry;
  const { trials, endings, journeys, isUnderLoad } = exploration;
  // Each command has faults and races that the other lacks.
  if (entry['under-load'] !== isUnderLoad) return false;
  // A load doesn't list the faults that its flags have left out.
  const isListed = (name: string): boolean => trials.some((one) => withoutNumbers(one.name) === withoutNumbers(name));
  if (isUnderLoad && !names.every(isListed)) return false;
  const own = trials.filter(
    ({ name, leftOutBy }) =>
      leftOutBy !== 'sample' &&
      [name, withoutScripts(withoutActions(name))].some((one) =>
        names.map(withoutNumbers).includes(withoutNumbers(one)),
      ),
  );
  const isHarm = kindsWith('breaksPromise').some((one) => one === kind);
  const isAlike = (ending: Ending): boolean =>
    ending.id === entry.id ||
    own.some((trial) => trial.endings.includes(ending.id)) ||
    (names.some((name) => journeyOf(name) === ending.journey) &&
      isOfKind(entry, ending) &&
      tables.length > 0 &&
      tables.every((table) => tablesIn(ending).includes(table)));
  const recurs = endings.some(
    (one) => verdictOfEnding(one) !== 'valid' && (isOfKind(entry, one) || !isHarm) && isAlike(one),
  );
  const wasLearned = names.every((name) => journeys.some((journey) => journey.name === journeyOf(name)));
  const tried = own.filter(({ leftOutBy }) => leftOutBy !== 'reduction');
  return (
    wasLearned && !recurs && tried.every(({ status }) => status === 'made') && (tried.length > 0 || own.length === 0)
  );
}

/** What is left if the known endings and questions don't count. Its verdict gives the exit code. */
export function withoutKnown(exploration: Exploration): Exploration {
  const { known } = exploration;
  if (known === undefined) return exploration;
  const isNew = (name: string): boolean => !known.questions.includes(name);
  return {
    ...exploration,
    endings: exploration.endings.filter(({ knownBecause }) => knownBecause === undefined),
    questions: exploration.questions?.filter(({ name }) => isNew(name)) ?? [],
    trials: exploration.trials.map((trial) => ({ ...trial, suspects: trial.suspects?.filter(isNew) ?? [] })),
  };
}
