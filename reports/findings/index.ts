/**
 * Groups the endings and crashes of an exploration by their cause, worst first. A pure function of `exploration.json`.
 * See docs/guides/findings.md.
 */

import { createHash } from 'node:crypto';
import {
  type Crash,
  type Ending,
  type Exploration,
  type Question,
  questionsOf,
  type Trial,
  verdictOfEnding,
} from '../../core/evidence/exploration.ts';
import type { FixName } from '../../core/evidence/fixes.ts';
import type { Verdict } from '../../core/history/index.ts';
import { sortedByRanks } from '../../core/util/sorted-by-ranks.ts';
import { fixOf } from './advice.ts';
import { causeOf, causeOfCrash, isTailOf, isTwinOf, type Placed, placed } from './causes.ts';
import { crashBehind, firstLike } from './crashes.ts';
import { headlineOf } from './headline.ts';
import { type FittingPolicy, policyFor } from './policy.ts';
import { harmOrder, severityOf } from './severity.ts';
import { type SeamSite, sitesOf } from './sites.ts';

export { stepAt } from './causes.ts';
export { isPayment } from './severity.ts';
export { type SeamSite, seamsOf } from './sites.ts';

export interface Finding {
  /** The same in every run, whatever the counts, the texts and the lines of code are. */
  readonly id: string;
  /** One sentence without a full stop. */
  readonly headline: string;
  /** That of its worst ending. A crash that the accept file doesn't forbid is `valid`. */
  readonly verdict: Verdict;
  /** Each of its endings is accepted or known. */
  readonly isSettled: boolean;
  /** The worst first. A crash may have none. */
  readonly endings: readonly Ending[];
  readonly crash: Crash | undefined;
  /** All that lead to it. The first is the simplest one of its worst ending. */
  readonly trials: readonly Trial[];
  readonly sites: readonly SeamSite[];
  readonly fix: FixName | undefined;
  readonly policy: FittingPolicy | undefined;
}

const idLength = 6;
const worstFirst: readonly Verdict[] = ['invalid', 'unknown', 'valid'];

const isSettled = (ending: Ending): boolean => ending.knownBecause !== undefined || verdictOfEnding(ending) === 'valid';

const ranksOf = ({ ending }: Placed): readonly number[] => [
  Number(isSettled(ending)),
  // Only money comes before what fails the run.
  Number(harmOrder[severityOf(ending)] !== 'money' && verdictOfEnding(ending) !== 'invalid'),
  severityOf(ending),
  worstFirst.indexOf(verdictOfEnding(ending)),
  // Only a failed check can't be accepted.
  Number(ending.acceptance !== undefined),
  Number(ending.kind !== 'locked out'),
  // The ending with the fewest other differences shows the cause best.
  ending.with.length + ending.without.length,
];

/** `tails`: see `isTailOf`. */
export function findingsOf(exploration: Exploration, tails: 'joined' | 'apart' = 'joined'): readonly Finding[] {
  const all = sortedByRanks(
    exploration.endings.map((ending) => placed(ending, exploration)),
    ranksOf,
  );
  // Once the worse ending is settled, what is left is a finding of its own.
  const open = all.filter(({ ending }) => tails === 'joined' && !isSettled(ending));
  const isAccepted = ({ ending }: Placed): boolean => verdictOfEnding(ending) === 'valid';
  const ofHarms = new Set(all.filter((one) => !isAccepted(one)).map(causeOf));
  const byCause = Map.groupBy(all, (one) => {
    // One id must not stand for a harm and for what is harmless.
    if (isAccepted(one) && ofHarms.has(causeOf(one))) return `accepted ${causeOf(one)}`;
    const crash = tails === 'joined' ? crashBehind(one, exploration) : undefined;
    if (crash !== undefined) return causeOfCrash(crash.id);
    return causeOf(open.find((whole) => !isAccepted(one) && (isTailOf(one, whole) || isTwinOf(one, whole))) ?? one);
  });
  const distinct = (exploration.crashes ?? []).filter(
    (crash) => tails === 'apart' || firstLike(crash.id, exploration) === crash,
  );
  const crashes = new Map(distinct.map((crash) => [causeOfCrash(crash.id), crash]));
  const findings = [...new Set([...byCause.keys(), ...crashes.keys()])].map((cause) => {
    const own = byCause.get(cause) ?? [];
    const ranks =
      own[0] === undefined ? [0, 1, harmOrder.indexOf('crash'), worstFirst.length] : ranksOf(own[0]).slice(0, -1);
    return { finding: findingOf(cause, own, crashes.get(cause), exploration), ranks };
  });
  return sortedByRanks(findings, ({ ranks }) => ranks).map(({ finding }) => finding);
}

/** A tail keeps its own id, which an earlier output may have shown. */
export function findingsWithIds(exploration: Exploration, ids: readonly string[]): readonly Finding[] {
  const all = [...findingsOf(exploration), ...findingsOf(exploration, 'apart')];
  return all.filter((one) => ids.includes(one.id) && one === all.find(({ id }) => id === one.id));
}

/**
 * Without the bookkeeping that differs only in the trials of a finding that fails the run. Its fix may well end that,
 * while an entry under `ignore` would blind all later runs. Once the finding is settled otherwise, these are due.
 */
export function dueQuestionsOf(exploration: Exploration): readonly Question[] {
  const bugs = findingsOf(exploration).filter((one) => one.verdict === 'invalid' && !one.isSettled);
  const explained = new Set(bugs.flatMap(({ trials }) => trials));
  const others = exploration.trials.filter((trial) => !explained.has(trial));
  const due = questionsOf({ ...exploration, trials: others }).map(({ name }) => name);
  return questionsOf(exploration).filter(({ name }) => due.includes(name));
}

function findingOf(cause: string, own: readonly Placed[], crash: Crash | undefined, exploration: Exploration): Finding {
  const isTail = (one: Placed): boolean => causeOf(one) !== cause;
  // An excused loss of money comes first in the order of harm, but the verdict must be shown with its reason.
  const sorted = sortedByRanks(own, (one) => [
    Number(isSettled(one.ending)),
    worstFirst.indexOf(verdictOfEnding(one.ending)),
    Number(isTail(one)),
    // A customer who was told of success has no reason to try again.
    Number(exploration.isUnderLoad === true && one.ending.told !== 'success'),
  ]);
  const [lead] = sorted;
  const endings = sorted.map(({ ending }) => ending);
  const tails = sorted.filter(isTail).map(({ ending }) => ending);
  const ofCrash = exploration.trials.filter(({ crashes = [] }) =>
    crashes.some((id) => crash !== undefined && (id === crash.id || firstLike(id, exploration) === crash)),
  );
  const trials = [...new Set([...sorted.flatMap((one) => one.trials), ...ofCrash])];
  return {
    id: createHash('sha256').update(cause).digest('hex').slice(0, idLength),
    headline: headlineOf(sorted, crash),
    verdict: lead === undefined ? 'valid' : verdictOfEnding(lead.ending),
    isSettled: lead !== undefined && isSettled(lead.ending),
    endings,
    crash,
    trials,
    sites: trials[0] === undefined ? [] : sitesOf(trials[0], lead?.ending, exploration),
    policy: policyFor(
      endings.filter((one) => !tails.includes(one)),
      tails,
    ),
    fix: lead === undefined || (crash && lead.ending.checker) ? 'error-handling' : fixOf(lead, exploration),
  };
}

export { isSameCrash } from './crashes.ts';
