/** How a protocol reaches the callee of its link. */
import type { Socket } from 'node:net';
import type { Address } from '../core/contracts/links.ts';
import { LinkSocket } from './link-socket.ts';

/** Two steps, so that the protocol can listen to the socket first, and wait while the link is cut. */
export interface Dialling {
  /** Emits `connect` once the callee has accepted. What is written after `connect()` waits for that. */
  readonly socket: Socket;
  connect(): Socket;
}

export type Dial = () => Dialling;

export function dialTo(target: Address): Dial {
  return () => {
    const socket = new LinkSocket();
    return { socket, connect: () => socket.connect(target) };
  };
}
