/** The flags of `explore` and `init` that say how an application starts. */
import type { Flag } from './command.ts';

export const startFlags: readonly Omit<Flag, 'group'>[] = [
  {
    name: 'start',
    kind: 'list',
    placeholder: 'command',
    description: "Starts your application; once for each process, as in --start 'worker: bin/jobs'",
    defaultText: "Playwright's webServer, and the Procfile",
  },
  {
    name: 'prepare',
    kind: 'list',
    placeholder: 'command',
    description: 'Runs once for fresh stores, before that application starts: migrations, seeds, a build',
  },
];
