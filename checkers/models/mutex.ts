/**
 * Locks. A plain `mutex` does not know its holder: acquisitions and releases must alternate. Only the holder of an
 * `owner-mutex` can release it. A `fenced-mutex` returns a fencing token with each acquisition, always greater than the
 * token before.
 */
import { shortValue } from '../../core/history/index.ts';
import { canonical } from './canonical.ts';
import { describe, initialForms, type Model, REJECTED, UNKNOWN_OUTPUT } from './model.ts';

/** The initial state of a mutex: held when `initial` is `true` or `'held'`. */
const initiallyHeld = (initial: unknown): boolean => initial === true || initial === 'held';
const lockState = (held: boolean): string => (held ? 'held' : 'free');

export const mutex: Model<boolean> = {
  name: 'mutex',
  description: 'A lock that is acquired when free and released when held.',
  functions: ['acquire', 'release'],
  init: initiallyHeld,
  initially: {
    form: 'true (held) or false (free)',
    fits: (initial) => [true, false, 'held', 'free'].includes(initial as boolean),
  },
  step: (held, call) => ((call.f === 'acquire') === held ? REJECTED : !held),
  canonical: lockState,
  describeState: lockState,
  describeCall: describe,
};

/**
 * The input of `acquire` and `release` names the caller. The state is the owner's name, or `null` while the lock is
 * free.
 */
export const ownerMutex: Model<string | null> = {
  name: 'owner-mutex',
  description: 'A lock that only its holder may release; the input of each call names the caller.',
  functions: ['acquire', 'release'],
  init: (initial) => (initial === null || initial === undefined ? null : canonical(initial)),
  step(owner, call) {
    const caller = canonical(call.input);
    if (call.f === 'acquire') return owner === null ? caller : REJECTED;
    return owner === caller ? null : REJECTED;
  },
  canonical: (owner) => owner ?? '',
  describeState: (owner) => (owner === null ? 'free' : `held by ${owner}`),
  describeCall: describe,
  problem: (call) =>
    call.input === null || call.input === undefined
      ? `expected the input of ${call.f} to name its caller, got null`
      : undefined,
};

export interface FencedLock {
  /**
   * `known`: held under `token`. `unknown`: held under a greater, unknown token, because the acquisition has an unknown
   * outcome.
   */
  readonly holder: 'none' | 'known' | 'unknown';
  /** The greatest known token so far. */
  readonly token: number;
}

/** `acquire` returns a fencing token. `release` takes the token as input; without an input it releases any holder. */
export const fencedMutex: Model<FencedLock> = {
  name: 'fenced-mutex',
  description: 'A lock whose every acquisition returns a greater fencing token than all before it.',
  functions: ['acquire', 'release'],
  init: (initial) => ({ holder: 'none', token: typeof initial === 'number' ? initial : 0 }),
  initially: initialForms.number,
  step(lock, call) {
    if (call.f === 'release') return release(lock, call.input);
    if (lock.holder !== 'none') return REJECTED;
    // The token of this acquisition is unknown, but greater than the old one. The state keeps the old token as the
    // lower limit, so that the model accepts every later token that is possible.
    if (call.output === UNKNOWN_OUTPUT) return { holder: 'unknown', token: lock.token };
    const token = Number(call.output);
    return token > lock.token ? { holder: 'known', token } : REJECTED;
  },
  canonical: describeLock,
  describeState: describeLock,
  describeCall: describe,
  problem(call) {
    if (call.f === 'acquire') {
      if (call.output === UNKNOWN_OUTPUT || Number.isFinite(call.output)) return undefined;
      return `expected an acquisition to return a token (a number), got ${shortValue(call.output)}`;
    }
    if (call.input === null || call.input === undefined || Number.isFinite(call.input)) return undefined;
    return `expected a release to carry a token (a number) or nothing, got ${shortValue(call.input)}`;
  },
};

function release(lock: FencedLock, input: unknown): FencedLock | typeof REJECTED {
  if (lock.holder === 'none') return REJECTED;
  if (input === null || input === undefined) return { holder: 'none', token: lock.token };
  const token = Number(input);
  const matches = lock.holder === 'known' ? token === lock.token : token > lock.token;
  return matches ? { holder: 'none', token } : REJECTED;
}

function describeLock(lock: FencedLock): string {
  return `${lock.holder === 'none' ? 'free' : lock.holder === 'known' ? 'held' : 'held under an unknown token'}, greatest token ${lock.token}`;
}
