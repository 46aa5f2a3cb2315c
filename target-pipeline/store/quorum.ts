/** Quorum sizes, and requests that go to every replica but wait only for as many responses as are needed. */
import type { Runtime, Timers } from '../runtime/port.ts';
import { ReplicaUnreachableError } from './protocol.ts';

export interface QuorumSizes {
  /** How many replicas must respond to a prepare or a read (R). */
  readonly read: number;
  /** How many replicas must accept a value (W). */
  readonly write: number;
}

/** Says why these sizes can't be used; `undefined` if they can. */
export function quorumProblem(sizes: QuorumSizes, replicas: number): string | undefined {
  for (const [name, size] of [
    ['read', sizes.read],
    ['write', sizes.write],
  ] as const) {
    if (!Number.isInteger(size) || size < 1 || size > replicas) {
      return `the ${name} quorum is ${size}; expected a whole number from 1 to ${replicas}, the number of replicas`;
    }
  }
  if (sizes.read + sizes.write <= replicas) {
    return `read quorum ${sizes.read} and write quorum ${sizes.write} do not intersect among ${replicas} replicas: R + W must be more than N, so raise one of them`;
  }
  return undefined;
}

/**
 * How many replicas must have stored a new fencing token before its leader may begin. The remaining replicas are then
 * too few to prepare a ballot and too few to accept a value under an older token. Stopping accepts alone is not enough:
 * a deposed leader could still prepare a new ballot and leave its value on one replica, and a later read would finish
 * that write.
 */
export function fenceQuorum(sizes: QuorumSizes, replicas: number): number {
  return Math.max(replicas - sizes.read + 1, replicas - sizes.write + 1);
}

export type PeerResult<Response> =
  | { readonly peer: string; readonly response: Response }
  | { readonly peer: string; readonly failure: ReplicaUnreachableError };

/** How long to wait for the other replicas once a quorum has responded. */
export const slowReplicaGraceMs = 50;

export interface GracePeriod<Response> {
  readonly timers: Timers;
  /**
   * The grace period starts when this returns true. It keeps one silent replica from delaying a retry that can succeed
   * without it.
   */
  readonly startsWhen: (results: readonly PeerResult<Response>[]) => boolean;
  readonly durationMs: number;
}

/**
 * Sends a request to every peer at once. Resolves when `isEnough` returns true, when the grace period ends, or when
 * every peer has responded or failed. Later responses are ignored; their requests end by their own deadlines.
 */
export function gather<Peer extends { readonly name: string }, Response>(
  peers: readonly Peer[],
  send: (peer: Peer) => Promise<Response>,
  isEnough: (results: readonly PeerResult<Response>[]) => boolean,
  gracePeriod?: GracePeriod<Response>,
): Promise<readonly PeerResult<Response>[]> {
  return new Promise((resolve) => {
    const results: PeerResult<Response>[] = [];
    let ended = false;
    let cancelGrace: (() => void) | undefined;
    const end = (): void => {
      ended = true;
      cancelGrace?.();
      resolve([...results]);
    };
    const add = (result: PeerResult<Response>): void => {
      if (ended) return;
      results.push(result);
      if (results.length === peers.length || isEnough(results)) end();
      else if (gracePeriod?.startsWhen(results) === true)
        cancelGrace ??= gracePeriod.timers.after(gracePeriod.durationMs, end);
    };
    for (const peer of peers) {
      send(peer).then(
        (response) => add({ peer: peer.name, response }),
        (error: unknown) =>
          add({
            peer: peer.name,
            failure: error instanceof ReplicaUnreachableError ? error : new ReplicaUnreachableError(String(error)),
          }),
      );
    }
  });
}

export function responsesOf<Response>(results: readonly PeerResult<Response>[]): readonly Response[] {
  return results.flatMap((result) => ('response' in result ? [result.response] : []));
}

/**
 * The longest pause before a retry. `duel`: another proposer had a newer ballot. `outage`: too few replicas responded.
 */
export const retryPauseMaxMs = { duel: 40, outage: 200 };
const retryPauseFirstMs = 4;

/**
 * Sleeps for a random time below `4 ms · 2^round`, limited by `retryPauseMaxMs`. The random time keeps competing
 * proposers apart (full jitter). After a duel the pause must stay short: the winner doesn't pause, so a loser that
 * pauses for long would never get its turn.
 */
export function pauseBeforeRetry(runtime: Runtime, round: number, cause: keyof typeof retryPauseMaxMs): Promise<void> {
  return runtime.timers.sleep(
    runtime.random.uniform() * Math.min(retryPauseMaxMs[cause], retryPauseFirstMs * 2 ** round),
  );
}
