/** The target of `harness explore -- command` in a project that has no target file. */

import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { messageOf } from '../../../core/util/message-of.ts';
import { UsageError } from '../../config/index.ts';
import type { ExploreOptions } from '../../explore/index.ts';
import { type ProjectSurvey, surveyProject } from '../../targets/index.ts';
import { composeFiles } from '../compose-files.ts';
import { targetText } from '../init/target-text.ts';

/** Writes the target of the working directory's compose file beside the runs, and returns its path. */
export function writeTarget(
  directory: string,
  runsDirectory: string,
  { without: leftOut = [], mountAsIs = [] }: Pick<ExploreOptions, 'without' | 'mountAsIs'> = {},
): string {
  const advice = 'run it in the folder of your compose file, or add --target';
  const compose = composeFiles.map((name) => path.join(directory, name)).find(existsSync);
  if (compose === undefined)
    throw new UsageError({
      code: 'target-file-not-found',
      happened: `there is no compose file in ${directory}`,
      advice,
    });
  const { callable, replaced, viewers, outside: hosts } = surveyOf(compose, leftOut);
  // Whether a provider honours keys decides verdicts, so only a person can write a stand-in that is not ready.
  const outside = hosts.filter(({ isMail, stripe }) => isMail || stripe);
  const clientRole = callable[0]?.name ?? '';
  const name = path.basename(directory).replace(/[^\w-]/g, '-');
  const file = path.resolve(directory, runsDirectory, '.targets', `${name}.ts`);
  const runs = path.resolve(directory, runsDirectory);
  const isNew = !existsSync(runs);
  mkdirSync(path.dirname(file), { recursive: true });
  // Runs have secrets in clear, and without `harness init` nothing else keeps them out of the user's repository.
  if (isNew) writeFileSync(path.join(runs, '.gitignore'), '*\n');
  const [url, without] = [pathToFileURL(compose).href, [...replaced, ...viewers, ...leftOut]];
  writeFileSync(
    file,
    targetText({ name, url, clientRole, without, mountAsIs, outside, obstacles: [], isForCommand: true }),
  );
  return file;
}

function surveyOf(compose: string, without: readonly string[]): ProjectSurvey {
  try {
    const survey = surveyProject(compose, without);
    if (survey.callable.length === 0)
      throw new Error(`no service of ${path.basename(compose)} has \`ports\` that the command could call`);
    return survey;
  } catch (cause) {
    throw new UsageError({ code: 'target-file-unreadable', happened: messageOf(cause) }, { cause });
  }
}
