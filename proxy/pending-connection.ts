/** A caller that connects while its link is cut. It waits, connected, and may leave before the link is healed. */
import type { Socket } from 'node:net';

/** A caller may send more. It waits in the buffers of the operating system. */
const keptBytes = 1024 * 1024;

/**
 * Returns a function for when the link is healed. It calls `accept` if the caller is still there, and gives back what
 * the caller has sent.
 */
export function keepWaiting(caller: Socket): (accept: () => void) => void {
  const parts: Buffer[] = [];
  let bytes = 0;
  let hasLeft = false;
  const keep = (part: Buffer): void => {
    parts.push(part);
    bytes += part.length;
    if (bytes >= keptBytes) caller.pause();
  };
  const leave = (): void => {
    hasLeft = true;
  };
  caller.on('data', keep).on('end', leave).on('close', leave).on('error', leave);
  return (accept) => {
    if (hasLeft) {
      caller.destroy();
      return;
    }
    caller.pause();
    caller.off('data', keep).off('end', leave).off('close', leave);
    if (bytes > 0) caller.unshift(Buffer.concat(parts));
    accept();
    caller.off('error', leave);
    caller.resume();
  };
}
