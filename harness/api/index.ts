/**
 * The library. `exports/` is what the package exports. `caller/` is `start` and `run` in the process of a user's test,
 * and talks to `session/`, which runs the system in another process.
 */

export type { Elsewhere, Launcher, RunReport } from './caller/messages.ts';
export { type StartedSystem, startSystem, testsWorkload } from './session/index.ts';
