/**
 * Lazy invocation: holds back `info` calls on a register until an operation observes the value that they write. Until
 * then, such a call has no visible effect. So the search may treat it as invoked just before that observation. This
 * keeps an online search small, even if many operations have an unknown outcome. (`relevantCalls` does the same for a
 * finished history.)
 */
import { type Call, canonical, type RegisterAction } from '../../models/index.ts';

interface WaitingCall {
  readonly call: Call;
  /** The value that a cas observed if it took effect. */
  readonly expected: unknown;
  /** True for a cas. */
  readonly observes: boolean;
}

export class Unobserved {
  readonly #asRegister: ((call: Call) => RegisterAction | undefined) | undefined;
  readonly #observed = new Set<string>();
  /** Value → the waiting calls that would write it. */
  readonly #waiting = new Map<string, WaitingCall[]>();
  /** No call can wait: the model is not a register, or an operation may have observed any value. */
  #releasesAll: boolean;

  /** `asRegister`: absent if the model is not a register. */
  constructor(asRegister: ((call: Call) => RegisterAction | undefined) | undefined) {
    this.#asRegister = asRegister;
    this.#releasesAll = asRegister === undefined;
  }

  /** The waiting calls that the search must know before `call`, a call with a known outcome. */
  releasedBy(call: Call): readonly Call[] {
    if (this.#releasesAll) return [];
    const action = this.#asRegister?.(call);
    if (action?.kind === 'write') return [];
    if (action?.kind === 'read') return this.#observe(action.value);
    if (action?.kind === 'cas') return this.#observe(action.expected);
    this.#releasesAll = true;
    const all = [...this.#waiting.values()].flat().map((waiting) => waiting.call);
    this.#waiting.clear();
    return all;
  }

  /**
   * The calls that the search must know when the `info` call `call` is invoked: `call` itself too, unless it has to
   * wait.
   */
  releasedByInfo(call: Call): readonly Call[] {
    const action = this.#releasesAll ? undefined : this.#asRegister?.(call);
    if (action?.kind !== 'write' && action?.kind !== 'cas') return [...this.releasedBy(call), call];
    const value = canonical(action.value);
    const observes = action.kind === 'cas';
    if (this.#observed.has(value)) return observes ? [...this.#observe(action.expected), call] : [call];
    const waiting = { call, observes, expected: observes ? action.expected : undefined };
    const others = this.#waiting.get(value);
    if (others === undefined) this.#waiting.set(value, [waiting]);
    else others.push(waiting);
    return [];
  }

  /**
   * Releases the waiting calls that write this value. A released cas observes a value too, so that value releases
   * further calls.
   */
  #observe(value: unknown): readonly Call[] {
    const found: Call[] = [];
    const values = [value];
    for (const next of values) {
      const name = canonical(next);
      if (this.#observed.has(name)) continue;
      this.#observed.add(name);
      for (const { call, observes, expected } of this.#waiting.get(name) ?? []) {
        found.push(call);
        if (observes) values.push(expected);
      }
      this.#waiting.delete(name);
    }
    return found;
  }
}
