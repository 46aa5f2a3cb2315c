/** The target of `harness explore -- command` in a project that has no target file. */

import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { messageOf } from '../../../core/util/message-of.ts';
import { UsageError } from '../../config/index.ts';
import { surveyProject } from '../../targets/index.ts';
import { composeFiles } from '../compose-files.ts';

/** Writes the target of the working directory's compose file beside the runs, and returns its path. */
export function writeTarget(directory: string, runsDirectory: string): string {
  const advice = 'run it in the folder of your compose file, or add --target';
  const compose = composeFiles.map((name) => path.join(directory, name)).find(existsSync);
  if (compose === undefined)
    throw new UsageError({
      code: 'target-file-not-found',
      happened: `there is no compose file in ${directory}`,
      advice,
    });
  let clientRole: string | undefined;
  try {
    clientRole = surveyProject(compose).callable[0]?.name;
    if (clientRole === undefined)
      throw new Error(`no service of ${path.basename(compose)} has \`ports\` that the command could call`);
  } catch (cause) {
    throw new UsageError({ code: 'target-file-unreadable', happened: messageOf(cause) }, { cause });
  }
  const name = path.basename(directory).replace(/[^\w-]/g, '-');
  const file = path.resolve(directory, runsDirectory, '.targets', `${name}.ts`);
  const parts = JSON.stringify({ name, clientRole });
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(
    file,
    `import { compose } from 'seamproof';\n\nexport default { ...compose(${JSON.stringify(compose)}, { privateFiles: true }), ...${parts} };\n`,
  );
  return file;
}
