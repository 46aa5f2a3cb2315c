/** The four proofs of `--nemesis all`. One has held only if its faults have hit, and its checkers support it. */
import { type CoverageEntry, faultsOfWhole } from '../../core/evidence/coverage.ts';
import { exceptAccepted, isViolation } from '../../core/evidence/effects.ts';
import { stormCustomers } from '../../core/evidence/storm.ts';
import { fateInWords, hasNoLease, pausesIn, type TakeoverFacts } from '../../core/evidence/takeover.ts';
import type { CheckResult, Evidence, Verdict } from '../../core/history/index.ts';
import { firstSentence, listOf, plural, shortenIds } from '../text/format.ts';
import type { ReportInput } from '../types.ts';
import { firstSignalsIn } from './first-signals.ts';
import { countsByNemesis, inState, reasonsOf } from './table.ts';

interface Outcome {
  readonly state: 'held' | 'in part' | 'violated' | 'unknown' | 'does not apply';
  readonly summary: string;
}

export interface ProofResult extends Outcome {
  readonly id: string;
  readonly title: string;
}

export const proofMarks: Readonly<Record<Outcome['state'], { readonly sign: string; readonly verdict?: Verdict }>> = {
  held: { sign: '✓', verdict: 'valid' },
  'in part': { sign: '~' },
  violated: { sign: '✗', verdict: 'invalid' },
  // A `?` marks only the reasons of an unknown verdict.
  unknown: { sign: '·' },
  'does not apply': { sign: '–' },
};

interface Claim extends Pick<ProofResult, 'id' | 'title'> {
  /** Absent: all. */
  readonly nemeses?: readonly string[];
  /** Each that has run must agree. */
  readonly checkers: readonly string[];
  /** What the run has shown, given that no checker objects. */
  shown(input: ReportInput, hit: readonly CoverageEntry[]): Outcome;
}

/** These judge customers under every fault, so the fault of a violation decides which proof it breaks. */
const sharedCheckers = ['effects', 'journeys'];

const claims: readonly Claim[] = [
  {
    id: 'fencing',
    title: 'Fencing',
    nemeses: ['pause-leader'],
    checkers: ['fencing', ...sharedCheckers],
    shown: ({ verdict, evidence }) => quote(verdict.checkers['fencing']) ?? staleWrites(evidence),
  },
  {
    id: 'exactly-once',
    title: 'Exactly once',
    nemeses: ['lost-response', 'lost-request', 'double-click', 'overlapping-retry', 'kill'],
    checkers: ['exactly-once', ...sharedCheckers],
    shown({ verdict: { checkers }, evidence }, hit) {
      const what = checkers['exactly-once']
        ? 'No step was applied twice'
        : checkers['effects']
          ? 'No effect was lost or doubled'
          : 'No check of a journey failed';
      const faults = faultsOfWhole(evidence).filter(
        ({ id, nemesis, proofs }) =>
          hit.some((entry) => entry.nemesis === nemesis || entry.faults.includes(id)) &&
          proofs.every(({ holds }) => holds),
      );
      return { state: 'held', summary: `${what} under ${countsByNemesis(faults)}${exceptAccepted(evidence.effects)}.` };
    },
  },
  {
    id: 'bounded-retries',
    title: 'Bounded retries',
    nemeses: ['retry-storm'],
    checkers: ['bounded-retries', 'storms', 'recovery'],
    shown: ({ verdict: { checkers } }) => quote(checkers['bounded-retries']) ?? passedStorms(checkers['storms']),
  },
  { id: 'signals', title: 'First signal', checkers: ['signals'], shown: firstSignal },
];

const unknown = (summary: string): Outcome => ({ state: 'unknown', summary });

const quote = (result: CheckResult | undefined): Outcome | undefined =>
  result && { state: 'held', summary: `${firstSentence(shortenIds(result.summary))}.` };

/** `undefined` without `--nemesis all`. */
export function proofsIn(input: ReportInput): readonly ProofResult[] | undefined {
  const { coverage } = input.evidence;
  if (coverage?.isAll !== true) return undefined;
  return claims.map((claim) => {
    const entries = coverage.entries.filter(({ nemesis }) => claim.nemeses?.includes(nemesis) ?? true);
    return { id: claim.id, title: claim.title, ...judge(claim, entries, input) };
  });
}

function judge(claim: Claim, entries: readonly CoverageEntry[], input: ReportInput): Outcome {
  const results = Object.entries(input.verdict.checkers).filter(([name]) => claim.checkers.includes(name));
  const objections = results.flatMap(([name, result]) => objectionOf(name, result, claim, input) ?? []);
  const violation = objections.find(({ state }) => state === 'violated');
  if (violation !== undefined) return violation;

  const hit = inState(entries, 'hit');
  const missed = inState(entries, 'not hit').length;
  const leftOut = inState(entries, 'left out');
  if (missed > 0) return unknown(`${missed} of ${plural(missed + hit.length, 'trial')} did not hit.`);
  if (entries.length === 0) return unknown('The plan has no fault that tests it.');
  if (hit.length === 0) {
    if (leftOut.length > 0) return unknown(reasonsOf(leftOut).join(' '));
    const reasons = new Set(entries.flatMap(({ why }) => why ?? []));
    return { state: 'does not apply', summary: `Doesn't apply: ${[...reasons].join('; ')}.` };
  }
  if (results.length === 0) return unknown('No checker had enough evidence to judge it.');
  const { state, summary } = objections[0] ?? claim.shown(input, hit);
  const isNarrowed = leftOut.length > 0 && claim.nemeses !== undefined;
  return { state, summary: isNarrowed ? `${summary} Left out: ${countsByNemesis(leftOut)}.` : summary };
}

function objectionOf(name: string, result: CheckResult, claim: Claim, { evidence }: ReportInput): Outcome | undefined {
  if (result.verdict === 'valid') return undefined;
  if (result.verdict === 'unknown') return unknown('Something that it depends on is undecided.');
  const faults = faultsOfWhole(evidence);
  const nemesisOf = ({ data }: Evidence) => faults.find(({ id }) => id === data?.['fault'])?.nemesis;
  // An outage after a pause, or a write that the paused node has only repeated, says nothing about fences.
  const isOfTakeover = ({ data }: Evidence): boolean =>
    evidence.effects?.judged?.endings.find(({ id }) => id === data?.['ending'])?.isOfTakeover === true ||
    evidence.effects?.judged === undefined ||
    data?.['ending'] === undefined;
  const proofOf = (one: Evidence): string =>
    nemesisOf(one) === 'pause-leader' && isOfTakeover(one) ? 'fencing' : 'exactly-once';
  const isShared = sharedCheckers.includes(name);
  const examples = result.evidence.filter(({ kind }) => kind === 'violation');
  const own = examples.filter((one) => !isShared || proofOf(one) === claim.id);
  const nemeses = listOf([...new Set(own.flatMap((one) => nemesisOf(one) ?? []))]);
  // An outage after another fault says nothing about retries.
  if (name === 'recovery' && own.length > 0 && own.every(nemesisOf)) {
    // The checker names only the first fault of each outage.
    const outages = evidence.effects?.findings.filter((one) => one.isOutage && isViolation(one)) ?? [];
    const causes = [...own.map(({ data }) => data?.['fault']), ...outages.map(({ fault }) => fault)];
    return faults.some(({ id, nemesis }) => nemesis === 'retry-storm' && causes.includes(id))
      ? { state: 'violated', summary: 'Violated under retry-storm: the system did not recover.' }
      : unknown(`The system did not recover from ${nemeses}.`);
  }
  if (!isShared || own.length > 0) return { state: 'violated', summary: `Violated${nemeses && ` under ${nemeses}`}.` };
  // A checker keeps only some examples, and `invalid` hides its doubts, which are the rest of its evidence.
  const total = result.violations?.reduce((sum, { count }) => sum + count, 0);
  const isAllElsewhere =
    total === examples.length && total === result.evidence.length && examples.every((one) => nemesisOf(one));
  return isAllElsewhere ? undefined : unknown('Not all that was found is traced to other faults.');
}

function staleWrites(evidence: ReportInput['evidence']): Outcome {
  const faults = faultsOfWhole(evidence);
  const [any] = pausesIn(faults);
  if (any !== undefined && pausesIn(faults).every(hasNoLease))
    return { state: 'does not apply', summary: `Doesn't apply: no lease hands the work of ${any.role} over.` };
  // Before its claim, a node owns nothing that could go stale.
  const pauses = pausesIn(faults.filter(({ proofs }) => proofs.every(({ holds }) => holds))).filter(
    ({ point, successor, hadClaim = point !== 'claim' }) =>
      successor !== undefined && (hadClaim || successor.how === 'blocked'),
  );
  if (pauses.length === 0) return unknown('No node took over work that a paused one had claimed.');
  const isBlocked = ({ successor }: TakeoverFacts): boolean => successor?.how === 'blocked';
  const kinds = Map.groupBy(pauses, (one) => (isBlocked(one) ? 'was guarded by a lock' : fateInWords(one.staleWrite)));
  const seen = `paused node's write ${listOf([...kinds].map(([fate, own]) => `${fate} (${own.length} ×)`))}`;
  const example = evidence.effects?.examples?.find((one) => one.is === 'stale write');
  const logged =
    example?.logLine === undefined ? '' : ` ${example.loggedBy ?? example.stale.to} logged "${example.logLine}".`;
  return pauses.some((one) => isBlocked(one) || !['applied', 'unknown'].includes(one.staleWrite.fate))
    ? { state: 'held', summary: `No pause harmed a customer: the ${seen}.${logged}` }
    : unknown(`No pause harmed a customer, but no rejection was seen: the ${seen}.`);
}

/** A few customers of a storm may come a moment too early or too late to count. */
const stormCustomersLeast = 0.8 * stormCustomers;

function passedStorms(result: CheckResult | undefined): Outcome {
  const outcome = quote(result) ?? unknown('No storm was judged.');
  const sizes = result?.evidence.flatMap(({ data }) =>
    typeof data?.['customers'] === 'number' ? data['customers'] : [],
  );
  const small = sizes?.filter((customers) => customers < stormCustomersLeast) ?? [];
  if (small.length === 0) return outcome;
  const lack = `But ${small.length} of ${plural(sizes?.length ?? 0, 'storm')} had too few customers to fill a pool or use up a retry budget; that takes about ${stormCustomers}.`;
  return { state: 'in part', summary: `${outcome.summary} ${lack}` };
}

function firstSignal(input: ReportInput): Outcome {
  const kinds = firstSignalsIn(input);
  const winners = kinds.flatMap(({ kind, signal }) => (signal === undefined ? [] : `${signal} for ${kind}`));
  if (winners.length === 0) return unknown('No signal without false alarms would have caught a fault.');
  const missed = kinds.flatMap(({ kind, times, caught }) => {
    if (caught === times) return [];
    return caught === 0 ? kind : `${kind} in ${times - caught} of ${times} samples`;
  });
  const unsampled = kinds.flatMap(({ kind, times }) => (times === 0 ? kind : []));
  const parts = { First: winners, 'No alarm': missed, 'Not sampled': unsampled };
  return {
    state: missed.length + unsampled.length === 0 ? 'held' : 'in part',
    summary: Object.entries(parts)
      .flatMap(([label, items]) => (items.length === 0 ? [] : `${label}: ${items.join('; ')}.`))
      .join(' '),
  };
}
