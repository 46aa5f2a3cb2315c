/**
 * Bounded retries: when a service fails, its load grows only by a limited amount, and the service recovers once the
 * failure is over.
 *
 * There are two verdicts, *bounded* and *recovered*, because each can hold without the other. A client that gives up
 * for ever is bounded, but does not recover. A client that retries without limit may recover if the callee has spare
 * capacity. The run is valid when both hold. `bounded.ts`, `recovery.ts` and `jitter.ts` define the rules D1 to D7.
 *
 * They need a retry storm, except for the limit of attempts, which `attempt-limit.ts` judges under every fault.
 */

import { faultsOfWhole } from '../../core/evidence/coverage.ts';
import type { RunEvidence } from '../../core/evidence/index.ts';
import { isFault, nodesOfRole, requestKinds } from '../../core/evidence/index.ts';
import { retryStorm } from '../../core/evidence/retries.ts';
import { storm as observedStorm } from '../../core/evidence/storm.ts';
import type { CheckResult, Evidence, Verdict } from '../../core/history/index.ts';
import { defined } from '../../core/util/defined.ts';
import { maxOf } from '../../core/util/extremes.ts';
import { doubtOfBaseline } from '../baseline.ts';
import type { Checker } from '../checker.ts';
import { collectFindings, type Findings, invalidResult, mayHaveChangedClockRate } from '../evidence/index.ts';
import { type CountedAttempts, countAttempts, onLimitedLink, reportNumbers, reportTooLong } from './attempt-limit.ts';
import { attemptsOn } from './attempts.ts';
import { checkBounded } from './bounded.ts';
import { starvedBaseline, starvedTakeover } from './busy-machine.ts';
import { type Clause, clauses } from './clauses.ts';
import { type Storm, stormOf } from './facts.ts';
import { checkJitter } from './jitter.ts';
import { baselineOf, checkRecovered, horizonOf, loadOf } from './recovery.ts';
import { weaknessesOf } from './strength.ts';

const question = 'Do retries stay bounded while a service fails, and does its goodput come back when it is well again?';
const { nemesis } = retryStorm;

export const boundedRetries: Checker = {
  name: 'bounded-retries',
  question,
  clauses,
  reads: ({ kind }) => kind === requestKinds.effect,
  selects: onLimitedLink,
  applies: (evidence) => asksForStorm(evidence) || showsLimit(countAttempts(evidence)),
  check: checkBoundedRetries,
};

/** A storm that was drawn at random among other faults is too small, and has too little time after it, to show both. */
function asksForStorm(evidence: RunEvidence): boolean {
  // The checker `storms` judges those of a target without a promise, in the part of the plan that has made them.
  if (faultsOfWhole(evidence).some((fault) => isFault(fault, observedStorm))) return false;
  return evidence.nemeses.some((name) => name.split(':', 1)[0] === nemesis);
}

function showsLimit(counted: CountedAttempts | undefined): counted is CountedAttempts {
  return counted !== undefined && counted.usedUp > 0 && counted.unclear === 0;
}

/** What one storm showed. */
interface JudgedStorm {
  readonly storm: Storm;
  readonly bounded: Verdict;
  readonly recovered: Verdict;
  /** Why the result is not `valid`. */
  readonly missing: readonly string[];
  readonly figures: Readonly<Record<string, unknown>>;
  readonly counts: Readonly<Record<'firstAttempts' | 'retries', number>>;
}

export function checkBoundedRetries(evidence: RunEvidence): CheckResult {
  const findings = collectFindings<Clause>();
  const read = evidence.faults
    .filter((fault) => fault.nemesis === nemesis)
    .map((fault) => withRightClocks(stormOf(fault), evidence));
  const unreadable = read.filter((storm) => typeof storm === 'string');
  const counted = countAttempts(evidence);
  const isOverLimit = (counted?.tooLong.length ?? 0) > 0;
  const judged = read.flatMap((storm) =>
    typeof storm === 'string' ? [] : [judge(storm, evidence, isOverLimit, findings)],
  );
  if (counted !== undefined) {
    // A storm has already reported the numbers that callers gave their attempts.
    if (!findings.countByClause.has('D1-attempts')) reportNumbers(counted, findings);
    reportTooLong(counted, findings);
  }
  const proven = judged.filter(({ bounded, recovered }) => bounded === 'valid' && recovered === 'valid');
  const ofStorms = {
    storms: read.length,
    firstAttempts: maxOf([0, ...judged.map(({ counts }) => counts.firstAttempts)]),
    retries: maxOf([0, ...judged.map(({ counts }) => counts.retries)]),
    stormsBounded: judged.filter(({ bounded }) => bounded === 'valid').length,
    stormsRecovered: judged.filter(({ recovered }) => recovered === 'valid').length,
  };
  const examined =
    counted !== undefined && read.length === 0
      ? { requests: counted.requests, roundsAtLimit: counted.usedUp }
      : ofStorms;
  const told = judged.map(asEvidence);
  if (findings.total > 0) return invalidResult(question, findings, examined, told);
  const result = (verdict: Verdict, summary: string): CheckResult => ({
    verdict,
    question,
    summary,
    examined,
    evidence: told,
  });
  if (proven.length === 0 && !asksForStorm(evidence) && showsLimit(counted)) {
    const { limit, usedUp } = counted;
    return result(
      'valid',
      `${limit.edge.fromRole} gave up after attempt ${limit.attemptsMax}, as promised, for ${usedUp} of its requests to ${limit.edge.toRole}. Its retry budget is judged only under ${nemesis}.`,
    );
  }
  if (read.length === 0) {
    const attempts =
      counted === undefined ? '' : ' The traffic does not show whether callers stop after `attemptsMax` attempts.';
    return result('unknown', `No retry storm was made, so no retry budget was needed.${attempts}`);
  }
  if (proven.length === 0) {
    const nearest = judged.reduce<JudgedStorm | undefined>(
      (best, next) => (best === undefined || next.missing.length < best.missing.length ? next : best),
      undefined,
    );
    return result(
      'unknown',
      `No storm gave a result: ${nearest === undefined ? unreadable.join('; ') : `${nearest.storm.faultId}: ${nearest.missing.join('; ')}`}.`,
    );
  }
  const [first] = proven;
  return result(
    'valid',
    `In ${proven.length} of ${read.length} storms retries stayed bounded (at most ${String(first?.figures['mostAttempts'])} attempts, ` +
      `${Number(first?.figures['amplification']).toFixed(2)} calls for each operation) and goodput recovered ` +
      `${(Number(first?.figures['recoveryMs']) / 1000).toFixed(1)} s after healing, of ${(Number(first?.figures['longestRecoveryMs']) / 1000).toFixed(1)} s allowed.`,
  );
}

/**
 * Rejects a storm if a fault changed the callers' clock rates, because callers measure budgets, waits and timeouts by
 * their own clocks.
 */
function withRightClocks(storm: Storm | string, { faults, nodes }: RunEvidence): Storm | string {
  if (typeof storm === 'string') return storm;
  const callers = nodesOfRole({ nodes }, storm.facts.edge.fromRole);
  const skew = faults.find(
    (fault) => mayHaveChangedClockRate(fault) && fault.targets.some((node) => callers.has(node)),
  );
  return skew === undefined
    ? storm
    : `${storm.faultId} cannot be judged: ${skew.id} had changed the clock rate of its callers, and so their retry budgets`;
}

function judge(storm: Storm, evidence: RunEvidence, isOverLimit: boolean, findings: Findings<Clause>): JudgedStorm {
  const attempts = attemptsOn(storm.facts, evidence);
  const load = loadOf(storm, attempts, evidence);
  const doubt = doubtOfBaseline(evidence);
  const baseline = doubt === undefined ? baselineOf(load, evidence.windows) : undefined;
  const horizon =
    baseline === undefined
      ? (doubt ?? 'there was no clean window before it')
      : horizonOf(storm, evidence, load, baseline);
  const after = typeof horizon === 'string' ? undefined : horizon;

  const beforeBounded = findings.total;
  const bounded = checkBounded(storm, attempts, evidence, after, findings);
  const jitter = checkJitter(storm, attempts, evidence.traffic, findings);
  const boundBroken = isOverLimit || findings.total > beforeBounded;
  const beforeRecovered = findings.total;
  const recovery =
    after === undefined || baseline === undefined
      ? undefined
      : checkRecovered(storm, evidence, load, baseline, after, findings);
  const recoveryBroken = findings.total > beforeRecovered;

  const { stallStartedAt, stallEndedAt, graceMs } = storm.facts;
  const inStorm = (atMs: number): boolean => atMs >= stallStartedAt / 1e6 && atMs < stallEndedAt / 1e6 + graceMs;
  const stormRetries = attempts.filter(({ isRetry, atMs }) => isRetry && inStorm(atMs)).length;
  const weak = baseline === undefined ? [] : weaknessesOf(storm, load, baseline, stormRetries);
  const missing = [
    ...(typeof horizon === 'string' ? [horizon] : []),
    ...(after !== undefined && bounded.capacityWindows === 0
      ? ['no window is left after the grace to compare with the capacity']
      : []),
    ...((recovery?.windowsWithoutLeader ?? 0) > 0 && recovery?.lowButStarved === undefined
      ? ['goodput was low after it while nobody was seen to lead, so nothing tells whether it was back']
      : []),
    ...excused('goodput was low before it', baseline && starvedBaseline(evidence, storm, baseline)),
    ...excused('goodput was low after it', recovery?.lowButStarved),
    ...excused(
      'goodput was back under a new leader',
      after && starvedTakeover(evidence, attempts, after, recovery?.recoveryMs),
    ),
    ...excused('the load was above the measured capacity', bounded.highButStarved),
    ...weak,
  ];
  const verdictOf = (broken: boolean): Verdict => (broken ? 'invalid' : missing.length > 0 ? 'unknown' : 'valid');
  return {
    storm,
    bounded: verdictOf(boundBroken),
    recovered: verdictOf(recoveryBroken),
    missing,
    figures: { ...bounded, ...jitter, ...recovery, stormRetries },
    counts: { firstAttempts: bounded.firstAttempts, retries: bounded.retries },
  };
}

function excused(seen: string, starvation: string | undefined): readonly string[] {
  return starvation === undefined ? [] : [`${seen}, but ${starvation}, so run it again on a quieter one`];
}

function asEvidence({ storm, bounded, recovered, missing, figures }: JudgedStorm): Evidence {
  const words: Readonly<Record<Verdict, string>> = { valid: 'yes', invalid: 'no', unknown: 'not shown' };
  const why = missing.length === 0 ? '' : ` (${missing.join('; ')})`;
  const isProof = bounded === 'valid' && recovered === 'valid';
  const { amplification, recoveryMs } = figures as Readonly<Record<string, number | undefined>>;
  const without =
    storm.facts.control === undefined ? '' : `, ${storm.facts.control.amplification.toFixed(2)} without a budget`;
  const sentence = isProof
    ? `retries stayed bounded (${(amplification ?? 0).toFixed(2)} calls for each operation${without}), and goodput was back ${((recoveryMs ?? 0) / 1000).toFixed(1)} s after healing`
    : `bounded: ${words[bounded]}; recovered: ${words[recovered]}${why}`;
  return {
    kind: isProof ? 'proof' : 'context',
    summary: `${storm.faultId}: ${sentence}.`,
    data: {
      storm: storm.faultId,
      bounded,
      recovered,
      missing,
      ...figures,
      ...defined({ control: storm.facts.control }),
    },
  };
}
