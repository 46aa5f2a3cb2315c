/** What the traffic shows of the safeguards that a service has already. Nobody is told to add one of those. */
import type { Exploration, Seam } from '../../core/evidence/exploration.ts';
import type { FixName } from '../../core/evidence/fixes.ts';
import { isSameSeam, type Placed } from './causes.ts';
import { bringsWork, isDelivery } from './consumer.ts';
import { writes } from './writes.ts';

interface Scene {
  readonly failure: string;
  /** Absent: the fault had no seam, as a storm, so nothing tells whose code has failed. */
  readonly failed: Seam | undefined;
  /** The requests of the service whose request has failed, or that serves the customer's. */
  readonly own: readonly Seam[];
  readonly seams: readonly Seam[];
}

function sceneOf({ ending, trials: [trial] }: Placed, { journeys }: Exploration): Scene {
  const seams = journeys.find(({ name }) => name === ending.journey)?.seams ?? [];
  const { failure = '', seam } = trial?.failures[0] ?? {};
  const failed = seam?.request ? (seams.find((one) => isSameSeam(one, seam)) ?? seam) : undefined;
  const service = failed?.from === 'client' ? failed.to : failed?.from;
  return { failure, failed, seams, own: seams.filter(({ from }) => from === service) };
}

/** A key that is kept needs enforcing. If the receiver looks it up, and only tries that overlap get past, a lock. */
export function fixOfKeys(lead: Placed, exploration: Exploration): FixName | undefined {
  const { story = {}, kind, harmed } = lead.ending;
  if (!('hasStableKeys' in story)) return 'idempotency-key';
  if (kind !== 'doubled') return undefined;
  const { failure, failed, own } = sceneOf(lead, exploration);
  const checks = ({ to, request, during }: Seam): boolean =>
    during === failed?.during &&
    /^(?:SELECT|find) /.test(request) &&
    writes({ from: '', to, request: request.replace(/^\w+/, 'INSERT') }, harmed?.table ?? '');
  const hasChecked = own.slice(0, own.indexOf(failed as Seam) + 1).some(checks);
  return failure === 'overlapping-retry' && hasChecked ? 'lock-or-constraint' : 'enforced-key';
}

/** One that is there may still lose work, as when it marks a message as sent before the broker has confirmed it. */
export function lacksOutbox(lead: Placed, exploration: Exploration): boolean {
  const { failed, own, seams } = sceneOf(lead, exploration);
  const { harmed } = lead.ending;
  const writers = seams.filter((seam) => harmed !== undefined && writes(seam, harmed.table)).map(({ from }) => from);
  const involved = [...own, ...seams.filter(({ from }) => writers.includes(from))];
  // Whatever its table is called, work that a poll has brought was stored.
  const wasStored = / has got work by .*\(poll\)/.test(failed?.during ?? '');
  return failed !== undefined && !wasStored && !involved.some(({ request }) => /outbox/i.test(request));
}

const ofLease = /(?<![a-z])lease|expir|_until|visib|\binterval\b/i;

/** Only work that one failure has dropped for good shows that. A caller that gives up after many has chosen to. */
export function lacksLease(lead: Placed, exploration: Exploration): boolean {
  const { failure, failed, own } = sceneOf(lead, exploration);
  const isDropped = !['repaired', 'review'].includes(lead.ending.kind) && !/^lost-\w+s$/.test(failure);
  const wasReaped = exploration.trials.some(
    ({ isAged, failures }) => isAged && failures[0]?.seam.from === failed?.from,
  );
  // A broker delivers again what its consumer has dropped.
  const isLease = (seam: Seam): boolean =>
    isDelivery(seam) || ofLease.test(seam.request) || (bringsWork(seam) && ofLease.test(seam.statement ?? ''));
  return failed !== undefined && isDropped && !wasReaped && !own.some(isLease);
}
