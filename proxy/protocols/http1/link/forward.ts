/** Writes the waiting bytes of a request to the callee. */
import type { Socket } from 'node:net';
import type { ProxiedCall } from './call.ts';

/**
 * Calls `onForwarded` once the operating system has accepted the last byte of the request, with the time just before
 * the write.
 */
export function forwardRequest(
  call: ProxiedCall,
  callee: Socket,
  now: () => number,
  onForwarded: (writtenAt: number) => void,
): void {
  const parts = call.outbound.take();
  if (parts.length === 0) return;
  call.begun = true;
  const isLast = call.requestBody.state === 'complete';
  // Read the clock before the write, so that everything the callee does with the complete request is later than this
  // time.
  const writtenAt = now();
  if (parts.length > 1) callee.cork();
  parts.forEach((part, index) => {
    if (!isLast || index < parts.length - 1) callee.write(part);
    else
      callee.write(part, (error) => {
        if (error === null || error === undefined) onForwarded(writtenAt);
      });
  });
  if (parts.length > 1) callee.uncork();
}
