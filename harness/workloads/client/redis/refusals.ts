/** Which errors of a server prove that it did nothing? Those that it sends before it runs a command. */
import { scripts } from './scripts.ts';
import type { Command } from './types.ts';

/** A proxy in front of the server may send `ERR` for anything, also for a server that it lost. */
const beforeRunning =
  /^(?:READONLY|LOADING|MASTERDOWN|CLUSTERDOWN|NOREPLICAS|MISCONF|OOM|BUSY|NOAUTH|NOSCRIPT|MOVED|ASK|TRYAGAIN|CROSSSLOT|EXECABORT)\b/;

/** In a script, the commands before this one have happened. */
const ofOneCommand = /^(?:WRONGTYPE|NOPERM)\b/;

/** The variants that end in `_RO` can't write. */
const runsScript = /^(?:eval|evalsha|fcall)$/i;
const ownScripts: ReadonlySet<unknown> = new Set(Object.values(scripts));

/** These are about the state of the server, not about the request. */
const ofServer = /^(?:READONLY|LOADING|MASTERDOWN|CLUSTERDOWN|NOREPLICAS|MISCONF|OOM|BUSY)\b/;

export function isOutage(error: unknown): boolean {
  return error instanceof Error && ofServer.test(error.message);
}

export function provesNothingHappened(error: unknown, [name, script]: Command): boolean {
  if (!(error instanceof Error) || error.name !== 'ReplyError') return false;
  // A script can return any error after it has written. Only of our own do we know that they don't.
  if (runsScript.test(name)) return ownScripts.has(script) && beforeRunning.test(error.message);
  return beforeRunning.test(error.message) || ofOneCommand.test(error.message);
}
