/** Which errors of a server prove that it did nothing? Those that it sends before it runs a command. */

/** A proxy in front of the server may send `ERR` for anything, also for a server that it lost. */
const beforeRunning =
  /^(?:READONLY|LOADING|MASTERDOWN|CLUSTERDOWN|NOREPLICAS|MISCONF|OOM|BUSY|NOAUTH|NOSCRIPT|MOVED|ASK|TRYAGAIN|CROSSSLOT|EXECABORT)\b/;

/** In a script, the commands before this one have happened. */
const ofOneCommand = /^(?:WRONGTYPE|NOPERM)\b/;

const scripts: ReadonlySet<string> = new Set(['eval', 'evalsha', 'fcall']);

/** `command` in lower case. */
export function provesNothingHappened(error: unknown, command: string): boolean {
  if (!(error instanceof Error) || error.name !== 'ReplyError') return false;
  return beforeRunning.test(error.message) || (!scripts.has(command) && ofOneCommand.test(error.message));
}
