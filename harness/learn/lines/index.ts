/**
 * Finds the line of code that sends each seam; see docs/guides/findings.md. `hooks/` runs inside the application, and
 * `notes.ts` reads what it writes. `join.ts` finds the write of each request, `frames.ts` the sources of its stack,
 * `stacks.ts` the part that is the request's own, and `choose.ts` the frames to show. Without a hook, `logged.ts` reads
 * logs, and `dumps.ts` and `senders.ts` read the thread dumps of the JVM and Go.
 */
export { chooser, type Sample } from './choose.ts';
export { LineFinder } from './finder.ts';
export { mayBeDueToHooks, tryingWithoutHooks } from './hooks.ts';
export { ProjectFiles } from './project-files.ts';
export { besides, hasSourcesToDump, senderIn, type Waiter, waitersIn } from './senders.ts';
export { siteOf } from './sites.ts';
