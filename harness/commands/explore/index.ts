/** `harness explore`: its settings, reports and commands around the scheduler. Begin with `command.ts`. */
export { runExploration } from './command.ts';
export { publish } from './publish.ts';
export { commandFor } from './repeat.ts';
