/** The fault rules of a run. The first one that returns an action decides. */

import type { ByteAction, Direction, EdgeName, FaultAction, FaultRule, RequestView } from '../core/contracts/links.ts';
import type { Darkness } from '../core/evidence/index.ts';
import { settled } from './bytes/healing.ts';
import type { LinkProtocol } from './protocol.ts';

/** What is spoken on a connection at this moment. */
export interface Spoken extends Pick<LinkProtocol, 'name' | 'actions'> {
  readonly dark?: Darkness;
}

export class Rules {
  readonly #rules = new Set<FaultRule>();
  readonly #deferred = new Set<RequestView>();
  readonly #held = new Set<RequestView>();

  isHeld(request: RequestView): boolean {
    return this.#held.has(request);
  }

  isDeferred(request: RequestView): boolean {
    return this.#deferred.has(request);
  }

  /** Returns a function that removes the rule. */
  add(rule: FaultRule): () => void {
    // A new object, so that a rule which is added twice can be removed twice.
    const added: FaultRule = {
      ...rule,
      decide: (request) => rule.decide(request),
      ...(rule.decideBytes === undefined ? {} : { decideBytes: (...bytes) => rule.decideBytes?.(...bytes) }),
    };
    this.#rules.add(added);
    return () => void this.#rules.delete(added);
  }

  decide(
    request: RequestView,
    { name, actions }: Spoken,
    firstBytes?: Buffer,
    ofBody?: Buffer,
  ): FaultAction | undefined {
    if (firstBytes !== undefined) for (const rule of this.#rules) rule.read?.(request, firstBytes, ofBody);
    for (const rule of this.#rules) {
      if (rule.does !== undefined && !actions.includes(rule.does)) {
        rule.passedOver?.(request.edge, name);
        continue;
      }
      const action = rule.decide(request);
      if (action?.does === 'hold') {
        const waiting = action.isDeferred ? this.#deferred : this.#held;
        waiting.add(request);
        void settled(action.until).then(() => waiting.delete(request));
      }
      if (action !== undefined) return action;
    }
    return undefined;
  }

  decideAtResponse(request: RequestView): FaultAction | undefined {
    for (const rule of this.#rules) {
      const action = rule.decideAtResponse?.(request);
      if (action?.does === 'lose-response') return action;
    }
    return undefined;
  }

  decideBytes(
    edge: EdgeName,
    spoken: Spoken,
    direction: Direction,
    bytes: number,
    isUnderstood = false,
    endsTurn = false,
  ): ByteAction | undefined {
    for (const rule of this.#rules) {
      const loss = endsTurn ? rule.decideTurn?.(edge) : undefined;
      if (loss !== undefined) return { does: 'lose', loss };
      if (rule.decideBytes === undefined && rule.decideTurn === undefined && !isUnderstood)
        rule.passedOver?.(edge, inWords(spoken));
      const action = rule.decideBytes?.(edge, direction, bytes);
      if (action !== undefined) return action;
    }
    return undefined;
  }
}

/** Completes "the link speaks …" for bytes in which no request can be found. */
function inWords({ name, actions, dark }: Spoken): string {
  if (dark === 'tls')
    return "TLS, which hides its requests (give the server's key as `tls` of its port, or turn TLS off)";
  if (dark === 'compression') return `${name} with compression, which hides its requests (turn it off in the client)`;
  return actions.length === 0 ? name : `something other than ${name}`;
}
