/** How a protocol reaches the callee of its link. */
import type { Callee, Dialling } from '../core/contracts/links.ts';
import { LinkSocket } from './link-socket.ts';

export type Dial = () => Dialling;

export function dialTo(target: Callee): Dial {
  return (
    target.dial ??
    (() => {
      const socket = new LinkSocket();
      return { socket, connect: () => socket.connect(target) };
    })
  );
}
