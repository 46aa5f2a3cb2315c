/**
 * Connects two sockets as if there were no proxy. Used for all traffic in which no protocol finds requests. Faults hit
 * it as bytes.
 */
import type { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Direction } from '../../core/contracts/links.ts';
import { copyOf, LinkSocket } from '../link-socket.ts';
import type { Link } from '../protocol.ts';
import { readThrough } from './read-through.ts';
import { WriteQueue } from './write-queue.ts';

const wait = (milliseconds: number): Promise<void> => sleep(milliseconds, undefined, { ref: false });

/**
 * Calls `onClosed` once both sockets are closed, with the side that ended first. A reset on one side becomes a reset on
 * the other. Returns a function that ends one direction, whatever is still sent there.
 */
export function joinBytes(
  caller: Socket,
  callee: Socket,
  link: Pick<Link, 'directions' | 'decideBytes'>,
  onClosed: (first: 'caller' | 'callee') => void,
): (direction: Direction) => void {
  let first: 'caller' | 'callee' | undefined;
  let open = 2;
  const forward = (from: Socket, to: Socket, direction: Direction): (() => void) => {
    const name = direction === 'request' ? 'caller' : 'callee';
    const flow = link.directions[direction];
    const queue = new WriteQueue(from, to, flow);
    let failed = false;
    readThrough(from, flow, (bytes) => queue.sendWith(link.decideBytes(direction, bytes.length), bytes, wait));
    // Bytes that no fault touches go from the buffer that they were read into straight to the operating system.
    if (from instanceof LinkSocket && to instanceof LinkSocket) {
      from.lendTo((buffer, length) => {
        if (!flow.isFree || !queue.isEmpty) return false;
        const action = link.decideBytes(direction, length);
        const written = action === undefined ? to.writeAtOnce(buffer, length) : 0;
        if (written < length) queue.sendWith(action, copyOf(buffer, written, length), wait);
        return true;
      });
    }
    from.on('end', () =>
      flow.pass(() => {
        first ??= name;
        queue.after(() => to.end());
      }),
    );
    from.on('error', () => {
      failed = true;
    });
    from.on('close', () =>
      flow.pass(() => {
        first ??= name;
        queue.after(() => {
          if (failed) to.resetAndDestroy();
          else to.destroySoon();
          open -= 1;
          if (open === 0) onClosed(first ?? name);
        });
      }),
    );
    from.resume();
    return () => queue.after(() => to.end());
  };
  const ends = { request: forward(caller, callee, 'request'), response: forward(callee, caller, 'response') };
  return (direction) => ends[direction]();
}
