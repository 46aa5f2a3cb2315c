/**
 * Retry storms of a target that promises nothing about its retries, judged by the load on its links. A failure is
 * *metastable* if retries keep a system down after their cause has gone (Bronson and others, HotOS 2021). A busy
 * machine may excuse a slow recovery, but never amplification.
 */

import { type FaultOf, isFault, type RunEvidence } from '../../core/evidence/index.ts';
import { answeredOn, expectedOn, isInner, type LinkLoad, type Seconds, sumIn } from '../../core/evidence/link-load.ts';
import { isDrawn } from '../../core/evidence/pairs.ts';
import {
  areServedIn,
  recoveredAt,
  type StormFacts,
  sampleFrom,
  sampleLeast,
  storm,
  stormInWords,
} from '../../core/evidence/storm.ts';
import type { CheckResult, Evidence } from '../../core/history/index.ts';
import { counted } from '../../core/util/counted.ts';
import { defined } from '../../core/util/defined.ts';
import type { Checker } from '../checker.ts';
import { collectFindings, invalidResult, resultMaker } from '../evidence/index.ts';
import { starvationIn } from '../starvation.ts';
import { judgeBound } from './bound.ts';
import { type Amplified, amplifiedInWords, factorInWords, worstLinkOf, worstWindowsOf } from './measure.ts';
import { passedInWords } from './passed.ts';

export { allPassed } from './passed.ts';

const question =
  'While a callee fails, does the load on each link stay bounded, and are customers served again afterwards?';
const clauses = ['amplified', 'metastable', 'no-recovery'] as const;
const usualFix = 'The usual fix is to retry in one layer only, with exponential back-off, jitter and a retry budget.';
/** The end of the time to recover, in which a link that fails this many times its usual requests is still amplified. */
const stillAmplified = { seconds: 5, factor: 2 };
/** The end of the load may cut off the customers of this many last seconds. */
const cutOffSeconds = 8;
/** A link that carries so many times its usual requests is working off a backlog. */
const backlogLeast = 1.25;

export const storms: Checker = {
  name: 'storms',
  question,
  clauses,
  applies: ({ faults, nemeses }) =>
    faults.some((fault) => isFault(fault, storm) && (nemeses.includes(storm.nemesis) || isDrawn(fault))),
  check: checkStorms,
};

interface JudgedStorm {
  readonly fault: FaultOf<typeof storm>;
  /** Those who came while the callee failed. */
  readonly customers: number;
  readonly worst: Amplified | undefined;
  /** Seconds after the failure. */
  readonly recovery?: number;
  /** See `Bound`. */
  readonly needsMoreLoad?: true;
  readonly violations: readonly { readonly clause: (typeof clauses)[number]; readonly summary: string }[];
  readonly doubts: readonly string[];
}

function checkStorms(evidence: RunEvidence): CheckResult {
  const { faults, linkLoad: load } = evidence;
  const made = faults.filter((fault) => isFault(fault, storm));
  const [first] = made;
  const examined = { storms: made.length, links: load?.links.length ?? 0 };
  if (load === undefined || first === undefined)
    return resultMaker(question, examined)('unknown', 'No callee was made to fail.');
  const { usual } = first.facts;
  const customers = sumIn(load.customers.arrived, usual);
  if (customers < sampleLeast.customers)
    return resultMaker(question, examined)(
      'unknown',
      counted`Only ${customers} customer[s] came before the first storm, so the usual load is not known; raise --rate or --time.`,
    );

  const perSecond = Number((customers / (usual.to - usual.from)).toPrecision(2));
  const judged = made
    .map((fault) => judge(fault, load, evidence))
    .sort((a, b) => (b.worst?.factor ?? 0) - (a.worst?.factor ?? 0));
  const findings = collectFindings<(typeof clauses)[number]>();
  for (const one of judged)
    for (const { clause, summary } of one.violations)
      findings.violation(clause, {
        summary: `${summary} ${counted`The load was ${perSecond} customer[s] a second.`}${clause === 'no-recovery' ? '' : ` ${usualFix}`}`,
        data: dataOf(one, perSecond),
      });
  const told = judged.map(
    (one): Evidence => ({
      kind: 'context',
      summary: `${one.fault.id}: ${inWords(one)}.`,
      data: dataOf(one, perSecond),
    }),
  );
  if (findings.total > 0) return invalidResult(question, findings, examined, told);

  const result = resultMaker(question, examined, told);
  const doubts = [...new Set(judged.flatMap((one) => one.doubts))];
  if (doubts.length > 0) return result('unknown', `${doubts.slice(0, 3).join('. ')}.`);
  const leftOut = [...new Set(made.flatMap(({ facts }) => facts.planned))].filter(
    (one) => !made.some(({ facts }) => stormInWords(facts) === one),
  );
  const inOrder = made.map((fault) => dataOf(judged.find((one) => one.fault === fault) as JudgedStorm, perSecond));
  const but = leftOut.length === 0 ? '' : `; but --time left out ${leftOut.join(', ')}`;
  return result('valid', `${passedInWords(inOrder)}${but}.`);
}

function judge(fault: JudgedStorm['fault'], load: LinkLoad, evidence: RunEvidence): JudgedStorm {
  const { facts, proofs } = fault;
  const customers = sumIn(load.customers.arrived, facts.failing);
  const bound = judgeBound(facts, worstWindowsOf(facts, load, evidence), load, evidence);
  if (bound === undefined || !proofs.every(({ holds }) => holds))
    return {
      fault,
      customers,
      worst: undefined,
      violations: [],
      doubts: [`No request that can be read met ${stormInWords(facts)}`],
    };
  // Customers count by their arrival, so only the fault itself knows whether they were served in time.
  const at = facts.hasRecovered ? recoveredAt(facts, facts.watchedUntil, load) : undefined;
  const { worst, violation, doubt, needsMoreLoad } = bound;
  const found: readonly Found[] = [
    violation === undefined ? doubt : { clause: 'amplified', summary: violation },
    at === undefined ? judgeOutage(fault, load, evidence) : judgeRelapse(facts, load, evidence),
  ];
  return {
    fault,
    customers,
    worst,
    ...defined({ needsMoreLoad }),
    ...(at !== undefined && { recovery: at - facts.failing.to }),
    violations: found.filter((one) => typeof one === 'object'),
    doubts: found.filter((one) => typeof one === 'string'),
  };
}

/** A text is a doubt. */
type Found = JudgedStorm['violations'][number] | string | undefined;

/** Retries with a long delay can bring a system down again after the last storm. */
function judgeRelapse(facts: StormFacts, load: LinkLoad, { faults }: RunEvidence): Found {
  const to = load.customers.arrived.length - cutOffSeconds;
  const tail = { from: Math.max(facts.watchedUntil, to - stillAmplified.seconds), to };
  const isLast = faults.every(({ healedAt = Number.POSITIVE_INFINITY }) => healedAt / 1e9 <= facts.watchedUntil);
  if (!isLast || sumIn(load.customers.arrived, tail) < sampleLeast.customers || areServedIn(tail, load))
    return undefined;
  return `Customers were served after ${stormInWords(facts)}, but no longer at the end of the run`;
}

function judgeOutage({ id, facts }: JudgedStorm['fault'], load: LinkLoad, { faults, cpu }: RunEvidence): Found {
  const { usual, failing, deadline, watchedUntil, callee } = facts;
  const after = `${deadline - failing.to} s after ${stormInWords(facts)}`;
  const last = {
    from: Math.max(failing.to, deadline - stillAmplified.seconds),
    to: sampleFrom(deadline, watchedUntil, load)?.to ?? 0,
  };
  // The last customers before the first storm may have run into it.
  if (!areServedIn({ ...usual, to: Math.ceil((usual.from + usual.to) / 2) }, load))
    return 'Customers went unserved before the first storm too, so no recovery can be seen; lower --rate';
  if (last.to === 0)
    return `Too few customers came after ${stormInWords(facts)} to see a recovery; raise --time, --rate or --concurrency`;
  if (areServedIn(last, load))
    return `${after}, customers were served, but too late, or the calls to ${callee} were not as before; raise --recover-within`;

  const outage = `${after}, only ${sumIn(load.customers.served, last)} of ${sumIn(load.customers.arrived, last)} customers were served (--recover-within)`;
  const other = faults.find(
    (one) =>
      one.id !== id && one.startedAt / 1e9 < last.to && (one.healedAt ?? Number.POSITIVE_INFINITY) / 1e9 > failing.to,
  );
  if (other !== undefined) return `${outage}, but ${other.id} came in between`;
  const rateIn = (span: Seconds): number => sumIn(load.customers.arrived, span) / (span.to - span.from);
  const drains = load.links.some(
    (link) => isInner(link) && answeredOn(link, last) > backlogLeast * expectedOn(link, load, usual, last),
  );
  if (drains && rateIn(failing) > backlogLeast * rateIn(usual))
    return `${outage}, but more than usual had come during the storm, and their backlog was still draining`;
  const worst = worstLinkOf({ ...facts, failing: last, watchedUntil: last.to }, load);
  if (worst !== undefined && worst.factor >= stillAmplified.factor)
    return {
      clause: 'metastable',
      summary: `The failure is metastable: when its cause had long gone, ${amplifiedInWords(worst, usual, load)}. ${outage}.`,
    };
  const starved = starvationIn(cpu, 1000 * failing.to, 1000 * last.to);
  if (starved !== undefined && starved.forMs > (1000 * (last.to - failing.to)) / 4)
    return `${outage}, but ${starved.reason}`;
  return { clause: 'no-recovery', summary: `The system did not recover: ${outage}.` };
}

function inWords({ fault, customers, worst, recovery }: JudgedStorm): string {
  const most =
    worst && `${worst.link.from} → ${worst.link.to} had ${factorInWords(worst.factor)} times its usual requests`;
  return counted`under ${stormInWords(fault.facts)} with ${customers} customer[s], ${most ?? 'nothing was measured'}; ${recovery === undefined ? 'no recovery was seen' : `recovered after ${recovery} s`}`;
}

function dataOf(
  { fault, customers, worst, recovery, needsMoreLoad }: JudgedStorm,
  perSecond: number,
): NonNullable<Evidence['data']> {
  const link = worst && { from: worst.link.from, to: worst.link.to, factor: Number(worst.factor.toFixed(2)) };
  return {
    fault: fault.id,
    atMs: fault.startedAt / 1e6 + 1,
    callee: fault.facts.callee,
    customers,
    customersPerSecond: perSecond,
    ...link,
    max: fault.facts.max,
    ...defined({ recoverySeconds: recovery, needsMoreLoad }),
  };
}
