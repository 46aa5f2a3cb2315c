/**
 * Makes sure that a run is recovered when the harness is killed, as if the user had called `harness recover` for its
 * directory.
 */
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { messageOf } from '../../core/util/message-of.ts';
import { type Guardian, startGuardian } from '../../drivers/index.ts';
import type { RunObserver } from './io.ts';

/** The built command, also if this code runs from source: every version of Node.js can start that one. */
function commandFile(): string {
  const here = path.dirname(fileURLToPath(import.meta.url));
  const harness = here.includes(`${path.sep}dist${path.sep}`)
    ? path.resolve(here, '..')
    : path.resolve(here, '../../dist/harness');
  return path.join(harness, 'cli/main.js');
}

export function guard(runDirectory: string, observer: Pick<RunObserver, 'note'>): Guardian {
  return startGuardian([process.execPath, commandFile(), 'recover', runDirectory], (reason) =>
    observer.note(
      `if the harness is killed, nodes will go on until you call \`harness recover\`: ${messageOf(reason)}`,
    ),
  );
}
