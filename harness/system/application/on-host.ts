/** What the commands that run on this machine may read: those of an application, `--prepare` and the customer's. */
import path from 'node:path';
import type { Application, ComposeProject } from '../../../core/contracts/project.ts';
import { dotenvsAround, dotenvsIn, dotenvsNamedBy } from './dotenv.ts';
import { type Command, foldersOf, type Variables, withScripts } from './process.ts';

export type Settings = Pick<Application, 'directory' | 'folders' | 'variables' | 'commands'>;

/** `hosted`: further sets of variables, over which the usual dotenv files win. */
export function settingsOf(directory: string, all: readonly Command[], hosted: readonly Variables[] = []): Settings {
  const commands = all.map((one) => withScripts(one.command, one.directory)).join('\n');
  const assigned = [...commands.matchAll(/\b([A-Z_]+)=["']?([^\s"';]+)/g)].map(([, name = '', value = '']) => ({
    [name]: value,
  }));
  const folders = [...new Set([directory, ...all.flatMap(foldersOf)])];
  return {
    directory,
    folders: folders.filter((one) => one === directory || path.relative(directory, one).startsWith('..')),
    variables: [
      ...folders.flatMap(dotenvsAround),
      ...all.flatMap(dotenvsNamedBy),
      ...assigned,
      ...hosted,
      ...folders.flatMap(dotenvsIn),
    ],
    commands,
  };
}

/** Does a run of this project start anything on this machine, even if its services are containers? */
export const hasCommands = ({ application, prepare }: ComposeProject, customer?: readonly string[]): boolean =>
  (application ?? prepare ?? customer) !== undefined;

/** The variables of all dotenv files that the commands of a run may read. */
export function variablesOfCommands(
  project: ComposeProject | undefined,
  customer?: readonly string[],
): Settings['variables'] {
  if (project !== undefined) return hasCommands(project, customer) ? applicationOf(project, customer).variables : [];
  const directory = process.cwd();
  return customer === undefined ? [] : settingsOf(directory, [{ command: customer.join(' '), directory }]).variables;
}

/** To the guard, the commands beside a compose project are an application without processes. */
export function applicationOf(project: ComposeProject, customer?: readonly string[]): Application {
  const { application, prepare, mayReach = [] } = project;
  if (application !== undefined) return application;
  const commands = [prepare ?? [], customer ? { command: customer.join(' '), directory: process.cwd() } : []].flat();
  return {
    ...settingsOf(prepare?.directory ?? process.cwd(), commands),
    plan: [],
    processes: [],
    roles: [],
    stores: [],
    immovable: undefined,
    mayReach,
  };
}
