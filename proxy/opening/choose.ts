/** Decides from the first bytes of a connection what to do with it. There is no timer, and no probe. */
import { bytes } from '../bytes/protocol.ts';
import type { FirstBytes, LinkProtocol } from '../protocol.ts';
import { beginsTls, type Wishes, wishesIn } from '../tls/client-hello.ts';

/** More than a record of TLS, and than servers accept as a request line. */
const firstBytesMax = 20 * 1024;
/** A callee that has said more while its caller was silent doesn't greet in any known way. */
const greetingBytesMax = 512;

export interface Candidates {
  /** What the target says of the port. */
  readonly declared: LinkProtocol;
  /** In the order in which they are tested. */
  readonly known: readonly LinkProtocol[];
  /** What was last recognised at this port of the callee. It reads connections that begin in no known way. */
  readonly memory: { protocol?: LinkProtocol };
}

export type Choice =
  /**
   * The caller's bytes from `holdFrom` on may begin a handshake that is meant for the proxy. The others pass.
   * `protocol`: it is known, and may still switch to TLS.
   */
  | { readonly does: 'wait'; readonly holdFrom?: number; readonly protocol?: LinkProtocol }
  | { readonly does: 'read'; readonly protocol: LinkProtocol; readonly dark?: 'tls' | 'unknown' }
  | {
      readonly does: 'open';
      readonly wishes: Wishes;
      /** The protocol that has asked for TLS, and with how many bytes. Absent: the connection began with TLS. */
      readonly upgrade?: { readonly protocol: LinkProtocol; readonly fromCaller: number; readonly fromCallee: number };
    };

export function choose(first: FirstBytes, candidates: Candidates, hasKey: boolean): Choice {
  const isLong = first.fromCaller.length + first.fromCallee.length > firstBytesMax;
  const choice = chooseOrWait(first, candidates, hasKey);
  return choice.does === 'wait' && isLong ? withoutMore(first, candidates) : choice;
}

/** For a connection of which no more bytes will come. */
export function withoutMore({ fromCaller, fromCallee }: FirstBytes, { declared, memory }: Candidates): Choice {
  const protocol = declared.standsForAny === true ? memory.protocol : declared;
  if (protocol !== undefined) return { does: 'read', protocol };
  return { does: 'read', protocol: bytes, ...(fromCaller.length + fromCallee.length > 0 ? { dark: 'unknown' } : {}) };
}

function chooseOrWait(first: FirstBytes, candidates: Candidates, hasKey: boolean): Choice {
  const { fromCaller, fromCallee } = first;
  const isTls = fromCallee.length === 0 && beginsTls(fromCaller);
  if (isTls !== false && hasKey) return opening(fromCaller, 0);
  if (isTls !== false) return isTls === true ? { does: 'read', protocol: bytes, dark: 'tls' } : { does: 'wait' };
  const protocol = candidates.declared.standsForAny === true ? recognise(first, candidates) : candidates.declared;
  if (protocol === undefined) return { does: 'wait' };
  if (protocol === false) return withoutMore(first, candidates);
  const asked = hasKey && protocol.upgrade !== undefined ? protocol.upgrade(first) : false;
  if (asked === undefined) return { does: 'wait', protocol };
  if (asked === false || beginsTls(fromCaller.subarray(asked.fromCaller)) === false) return { does: 'read', protocol };
  const choice = opening(fromCaller, asked.fromCaller);
  return choice.does === 'open' ? { ...choice, upgrade: { protocol, ...asked } } : { ...choice, protocol };
}

function opening(fromCaller: Buffer, at: number): Exclude<Choice, { does: 'read' }> {
  const wishes = wishesIn(fromCaller.subarray(at));
  return wishes === undefined ? { does: 'wait', holdFrom: at } : { does: 'open', wishes };
}

/** `false`: none of them. */
function recognise(first: FirstBytes, { known, memory }: Candidates): LinkProtocol | false | undefined {
  let mayMatch = false;
  for (const protocol of known) {
    const answer = answerOf(protocol, first);
    if (answer === true) {
      memory.protocol = protocol;
      return protocol;
    }
    mayMatch ||= answer === undefined;
  }
  // Once both sides have spoken, a turn is over, and a fault at it must not be missed.
  const isOver = first.fromCallee.length > (first.fromCaller.length > 0 ? 0 : greetingBytesMax);
  return mayMatch && !isOver ? undefined : false;
}

/** A defect of one protocol must not end the run. */
function answerOf({ recognise: test }: LinkProtocol, first: FirstBytes): boolean | undefined {
  try {
    return test === undefined ? false : test(first);
  } catch {
    return false;
  }
}
