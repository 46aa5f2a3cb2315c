/** For `explore` and `init`: the application of the working directory, if no compose file has it. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { defined } from '../../core/util/defined.ts';
import { messageOf } from '../../core/util/message-of.ts';
import { UsageError } from '../config/index.ts';
import { type ApplicationOptions, type ApplicationSurvey, filesChosenIn, surveyApplication } from '../system/index.ts';
import type { Arguments } from './command.ts';
import { composeFiles } from './compose-files.ts';

export const adviceToStart =
  "add the command that starts it, such as --start 'npm run dev'; and for migrations, --prepare 'npm run migrate'";

export function startOptionsIn(args: Arguments): { start?: string[]; prepare?: string; mayReach?: string[] } {
  const [start, prepare] = ['start', 'prepare'].map((flag) => {
    const commands = [args[flag] ?? []].flat().map(String);
    if (commands.some((command) => command.trim() === ''))
      throw new UsageError({ code: 'invalid-value', happened: `--${flag} is empty`, expected: 'a shell command' });
    return commands.length === 0 ? undefined : commands;
  });
  const named = [args['may-reach'] ?? []]
    .flat()
    .flatMap((names) => String(names).split(','))
    .filter(Boolean);
  return defined({ start, prepare: prepare?.join(' && '), mayReach: named.length === 0 ? undefined : named });
}

/** `--start 'COMPOSE_FILE=infra/compose.yaml next dev'` names a file that is not in the usual place. */
export function composeFileOf(directory: string, { start = [] }: ApplicationOptions): string | undefined {
  const assigned = [start].flat().flatMap((command) => [...command.matchAll(/\b(COMPOSE_\w+)=["']?([^\s"';]+)/g)]);
  try {
    const [chosen] = filesChosenIn(directory, Object.fromEntries(assigned.map(([, name, value]) => [name, value])));
    return chosen ?? composeFiles.find((name) => existsSync(path.join(directory, name)));
  } catch (cause) {
    throw new UsageError({ code: 'target-file-unreadable', happened: messageOf(cause) }, { cause });
  }
}

/** `argv`: the test command. */
export function findApplication(
  directory: string,
  given: ApplicationOptions,
  argv?: readonly string[],
): ApplicationSurvey | undefined {
  const compose = composeFileOf(directory, given);
  try {
    return surveyApplication(directory, { ...given, ...defined({ compose }) }, argv);
  } catch (cause) {
    if (cause instanceof UsageError) throw cause;
    throw new UsageError({ code: 'target-file-unreadable', happened: messageOf(cause) }, { cause });
  }
}
