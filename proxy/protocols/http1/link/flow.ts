/**
 * Backpressure: the proxy stops reading from one side while the other side can't take more. The sender then has to
 * wait, and the proxy's memory use stays limited.
 */
import type { Socket } from 'node:net';
import type { ProxiedCall } from './call.ts';

/** The proxy stops reading from a sender once it keeps this many bytes from it. */
const backlogLimitBytes = 16 * 1024 * 1024;

/** `unreadBytes`: the number of bytes from the caller that belong to no request in progress. */
export function regulate(caller: Socket, callee: Socket, call: ProxiedCall | undefined, unreadBytes: number): void {
  const fromCaller = unreadBytes + (call?.outbound.bytes ?? 0);
  const calleeIsSlow = call?.begun === true && callee.writableNeedDrain;
  setPaused(caller, fromCaller >= backlogLimitBytes || calleeIsSlow);
  const fromCallee = call?.inbound.bytes ?? 0;
  // A caller that has gone can't be slow. The proxy still reads its response, to record it.
  const callerIsSlow = !caller.destroyed && caller.writableNeedDrain;
  setPaused(callee, fromCallee >= backlogLimitBytes || callerIsSlow);
}

function setPaused(socket: Socket, paused: boolean): void {
  if (paused === socket.isPaused()) return;
  if (paused) socket.pause();
  else socket.resume();
}
