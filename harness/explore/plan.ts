/** Makes trials of seams. The order is by failure, not by seam, which finds the first mistake three times sooner. */
import type { Trial } from '../../core/evidence/exploration.ts';
import { requestKinds } from '../../core/evidence/index.ts';
import { clients } from '../../nemesis/index.ts';
import { type FailureKind, failureKinds, type SeamKind } from './failures.ts';
import { type SeenSeam, seamName } from './seams.ts';

export interface PlannedFailure {
  readonly kind: FailureKind;
  readonly seam: SeenSeam;
}

export interface PlannedTrial extends Pick<Trial, 'name' | 'journey' | 'failures'> {
  readonly planned: readonly PlannedFailure[];
  readonly isReduced: boolean;
  /** Lower ones come first. */
  readonly rank: number;
}

/** How many nodes a role has. Clients and stand-ins have none. */
export type NodeCount = (role: string) => number;

/** Writes before reads, inner links before the client's. */
const order: readonly SeamKind[] = ['call', 'commit', 'publish', 'ack', 'delivery', 'client', 'turn', 'read', 'inner'];

/** `first`: the trial whose failure has opened these seams. */
export function trialsAt(
  journey: string,
  seams: readonly SeenSeam[],
  nodesOf: NodeCount,
  first?: PlannedTrial,
): readonly PlannedTrial[] {
  return seams.flatMap((seam) => {
    const seamKind = kindOf(seam, seams);
    const meant = failureKinds.filter(({ reduced, also }) => [...reduced, ...also].includes(seamKind));
    const possible = meant.filter((kind) => isPossible(kind, seam, nodesOf));
    // The client of a quorum repeats a lost write at once, so there the loss must last. That is slow, and comes last.
    const isQuorum = seamKind === 'commit' && seam.callees.size > 1;
    // So does a broker for its consumer, which may give a message up after some deliveries.
    const isConsumer = seamKind === 'commit' && isForMessage(seam, seams);
    const isOutage = ({ lasts }: FailureKind): boolean => (isQuorum || isConsumer) && lasts === 'link';
    // The code that handles a failed write is often not the code that handles a failed COMMIT.
    const isInnerWrite = ({ name }: FailureKind): boolean =>
      seamKind === 'inner' && seam.record?.effect === 'pending' && name === 'lost-request';
    const reduced = possible.filter(
      (kind) =>
        isOutage(kind) ||
        isInnerWrite(kind) ||
        (kind.reduced.includes(seamKind) && !(isQuorum && kind.name === 'lost-request')),
    );
    // Outside a transaction, drivers such as lib/pq take an orderly close for a stale connection, and send again.
    const isResent = ({ name }: FailureKind): boolean =>
      name === 'closed' && seamKind === 'commit' && !isQuorum && seam.record?.transaction === undefined;
    return possible.map((kind, at): PlannedTrial => {
      const { from, to, request } = seam;
      const inWords = kind.inWords({ from, to, request: `${request} (${from} → ${to})` });
      return {
        name: `${first === undefined ? `${journey}:` : `${first.name} +`} ${kind.name} ${seamName(seam)}`,
        journey,
        failures: [...(first?.failures ?? []), { failure: kind.name, seam: { from, to, request }, inWords }],
        planned: [...(first?.planned ?? []), { kind, seam }],
        // A delivery that is the response to a poll can only be lost as that.
        isReduced:
          reduced.includes(kind) || isResent(kind) || (reduced.length === 0 && at === 0 && seamKind !== 'inner'),
        rank:
          (isOutage(kind) ? failureKinds.length : failureKinds.indexOf(kind)) * order.length + order.indexOf(seamKind),
      };
    });
  });
}

/** What an earlier journey has too probably runs the same code, so it waits until all that is new was tried. */
export function inOrder(trials: readonly PlannedTrial[]): readonly PlannedTrial[] {
  const firsts = new Set(new Map(trials.toReversed().map((one) => [one.name.slice(one.journey.length), one])).values());
  const roundOf = (trial: PlannedTrial): number => (trial.isReduced ? 0 : 2) + (firsts.has(trial) ? 0 : 1);
  return trials.toSorted((a, b) => roundOf(a) - roundOf(b) || a.rank - b.rank);
}

export function kindOf(seam: SeenSeam, all: readonly SeenSeam[]): SeamKind {
  const { record, view, from, callees } = seam;
  if (record === undefined) return 'turn';
  const { purpose, effect, transaction, protocol = '', kind } = record;
  if (purpose === 'delivery' || purpose === 'ack') return purpose;
  if (transaction !== undefined && (effect === 'none' || effect === 'pending')) {
    const statements = all.filter((other) => other.record?.transaction === transaction);
    return statements[0] === seam && statements.every((other) => other.record?.effect === 'none') ? 'read' : 'inner';
  }
  // Nothing tells the writes of gRPC from its reads. And a write that is refused may still be recorded.
  const isCall = protocol.startsWith('http') && (view?.mayWrite === true || record.method === 'POST');
  if (effect === 'none' && !isCall) return 'read';
  if (from === clients) return 'client';
  if (callees.size > 1) return kind === undefined || kind === requestKinds.replicaWrite ? 'commit' : 'read';
  return record.published !== undefined ? 'publish' : isCall ? 'call' : 'commit';
}

function isForMessage({ from, atMs }: SeenSeam, all: readonly SeenSeam[]): boolean {
  return all.some((other) => other.from === from && other.record?.purpose === 'delivery' && other.atMs < atMs);
}

export function comesAfter({ failure }: FailureKind): boolean {
  if (failure.name === 'crash-point') return failure.when === 'after';
  return failure.name === 'lost-response' || (failure.name === 'error' && failure.status === 504);
}

function isPossible(kind: FailureKind, { view, from, to, isPoll }: SeenSeam, nodesOf: NodeCount): boolean {
  const { failure } = kind;
  if (view === undefined) return true;
  if (comesAfter(kind) ? view.isOneWay === true : isPoll) return false;
  const isHttp = view.protocol === 'http1';
  switch (failure.name) {
    // Without a key, no sender would repeat it. But providers do repeat webhooks.
    case 'duplicate':
      return isHttp && (view.idempotencyKey !== undefined || (from !== clients && nodesOf(from) === 0));
    case 'error':
      return nodesOf(from) > 0 && (isHttp || (failure.status === undefined && view.offers?.includes('fail') === true));
    case 'crash-point':
      return nodesOf(failure.node === 'caller' ? from : to) > (failure.wholeRole ? 1 : 0);
    default:
      return true;
  }
}
