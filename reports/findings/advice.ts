/** The usual fix of a finding, if the evidence supports one. No advice is better than wrong advice. */
import { breaksPromise, type Ending, type Exploration, endingKinds } from '../../core/evidence/exploration.ts';
import type { FixName } from '../../core/evidence/fixes.ts';
import type { Placed } from './causes.ts';
import { messageAt } from './consumer.ts';
import { fixOfKeys, lacksLease, lacksOutbox } from './safeguards.ts';
import { isPayment } from './severity.ts';
import { writes } from './writes.ts';

export function fixOf(lead: Placed, exploration: Exploration): FixName | undefined {
  const fix = fixByHarmOf(lead, exploration);
  if (fix === 'idempotency-key') return fixOfKeys(lead, exploration);
  if (fix === 'outbox') return lacksOutbox(lead, exploration) ? fix : undefined;
  return fix !== 'lease' || lacksLease(lead, exploration) ? fix : undefined;
}

function fixByHarmOf(lead: Placed, exploration: Exploration): FixName | undefined {
  const { kind, harmed, wentOn, declinedCharge } = lead.ending;
  if (wentOn || lead.ending.isUndone) return undefined;
  if (declinedCharge !== undefined) return 'reconciliation';
  // The system may have done just what it should.
  if (!harmed?.stays && lead.ending.excuses?.some(({ id }) => id === 'compensation')) return undefined;
  const fix = likeliestFixOf(lead);
  const message = droppedMessageOf(lead, exploration);
  if (message === 'acknowledged') return 'late-acknowledgement';
  // An outbox gets a message to its consumer, and this one has arrived.
  if (message === 'delivered' && fix === 'outbox') return undefined;
  // Only a read of an earlier state shows a cache.
  if (fix === 'expiry') return kind === 'stale' ? fix : undefined;
  // A customer who was told of a failure must not be charged later.
  if (fix === 'outbox') return kind !== 'lost' && harmed && isPayment(harmed.table) ? undefined : fix;
  if (fix !== 'one-transaction') return fix;
  // The worker has taken a job, and never learned of it.
  if (kind === 'lost' && lead.trials[0]?.failures[0]?.seam.request.includes(' (poll)')) return 'lease';
  const ofSender = kind === 'lost' ? requestsOfOtherService(lead, exploration) : undefined;
  if (ofSender !== undefined)
    return ofSender.some((request) => /^(?:publish|produce) /i.test(request)) ? 'outbox' : undefined;
  if (spansStores(lead, exploration)) return kind === 'locked out' ? 'idempotency-key' : undefined;
  // Nothing shows that two writes belong together.
  return kind === 'review' || kind === 'check' ? undefined : fix;
}

function droppedMessageOf(
  { ending, trials: [trial] }: Placed,
  { journeys }: Exploration,
): ReturnType<typeof messageAt> {
  const { harmed, journey, kind, isOfRace } = ending;
  const failed = trial?.failures[0];
  if (failed === undefined || harmed?.is !== 'missing' || endingKinds[kind].needsName) return undefined;
  // In a race or a pause, the consumer has finished its work, but at a bad time.
  if (isOfRace || /^(?:race|pause)/.test(failed.failure)) return undefined;
  return messageAt(failed.seam, harmed.table, journeys.find(({ name }) => name === journey)?.seams ?? []);
}

/** Those of the service whose request has failed, if another writes the missing row. No transaction covers both. */
function requestsOfOtherService(
  { ending, trials: [trial] }: Placed,
  { journeys }: Exploration,
): readonly string[] | undefined {
  const seams = journeys.find(({ name }) => name === ending.journey)?.seams ?? [];
  const sender = trial?.failures[0]?.seam.from;
  const writers = seams.filter((seam) => ending.harmed && writes(seam, ending.harmed.table));
  if (writers.length === 0 || writers.some(({ from }) => from === sender)) return undefined;
  return seams.flatMap(({ from, request }) => (from === sender ? request : []));
}

/** What is missing and what is left were written by different services, or to different stores. */
function spansStores({ ending: { harmed, journey } }: Placed, { journeys }: Exploration): boolean {
  if (harmed?.left === undefined) return false;
  const seams = journeys.find(({ name }) => name === journey)?.seams ?? [];
  const linksOf = (table: string): readonly string[] =>
    seams.filter((seam) => writes(seam, table)).map(({ from, to }) => `${from}>${to}`);
  const storeOf = (table: string): string => table.slice(0, table.indexOf('/') + 1);
  const [own, others] = [linksOf(harmed.table), linksOf(harmed.left)];
  const areApart = own.length > 0 && others.length > 0 && !own.some((link) => others.includes(link));
  return areApart || storeOf(harmed.table) !== storeOf(harmed.left);
}

/** That of its rule, unless what is harmed, or the trial, calls for another. */
function likeliestFixOf({ ending, trials: [trial] }: Placed): FixName | undefined {
  const { fix, harmed, harm, isOfRace, isOutside, kind } = ending;
  const failure = trial?.failures[0]?.failure ?? '';
  if (fix === undefined || endingKinds[kind].needsName) return fix;
  // A provider knows no fencing token.
  if (failure === 'pause-leader' && !isOutside && !isPausedAlone(ending)) return 'fencing';
  if (failure === 'race-consumer' && harmed?.is === 'missing') return 'outbox';
  if (isOfRace || failure.startsWith('race')) return 'lock-or-constraint';
  // Nothing was repeated, so the other answer is the service's own error.
  const isError = fix === 'idempotency-key' && kind === 'review' && ending.told === 'another answer' && !ending.retries;
  if (isError && harmed === undefined) return 'error-handling';
  if (fix !== 'one-transaction' && fix !== 'outbox' && !isError) return fix;
  // No transaction covers a provider, neither one that has taken money nor one that is still to be called.
  if (harm === 'money' && isOutside && !breaksPromise(ending)) return 'reconciliation';
  if (harmed?.is !== 'missing') return fix;
  return harmed.of === 'row' && (harmed.column !== undefined || !harmed.isNotification || ending.told !== 'success')
    ? 'one-transaction'
    : 'outbox';
}

/** Without a successor, the paused node has repeated its own call after a time-out, and no fence would stop that. */
const isPausedAlone = ({ seen, isOfTakeover }: Ending): boolean =>
  seen !== undefined && 'judgedBy' in seen && !isOfTakeover;
