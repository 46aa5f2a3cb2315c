/**
 * Finds the line of code that sends each seam; see docs/reference/lines.md. `hooks/` runs inside the application, and
 * `notes.ts` reads what it writes. `join.ts` finds the write of each request, `frames.ts` the sources of its stack,
 * `stacks.ts` the part that is the request's own, and `choose.ts` the frames to show. `logged.ts` needs no hook.
 */
export { LineFinder } from './finder.ts';
export { mayBeDueToHooks, tryingWithoutHooks } from './hooks.ts';
