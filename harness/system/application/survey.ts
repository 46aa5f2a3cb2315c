/** Finds out whether a directory has an application outside its compose file, and which files describe it. */
import path from 'node:path';
import { defined } from '../../../core/util/defined.ts';
import { readStartupFile } from '../../../core/util/user-file.ts';
import { serverOf, usualPortOf } from '../compose/images/index.ts';
import { type OutsideHost, outsideHostsOf } from '../compose/outside-hosts.ts';
import { isViewer, type ProjectSurvey, surveyProject } from '../compose/survey.ts';
import { planOf } from './plan.ts';
import { findPlaywrightConfig, namesWebServer } from './playwright.ts';
import { asPort, textOf } from './process.ts';
import type { ApplicationOptions } from './processes.ts';
import { isBacking } from './replaced.ts';

export interface ApplicationSurvey {
  readonly options: ApplicationOptions;
  readonly plan: readonly string[];
  readonly outside: readonly OutsideHost[];
  /** The processes that have a port. Customers call the first. */
  readonly roles: readonly string[];
}

/** Then a command can be no customer of it. */
export const hasOnlyStores = ({ services }: ProjectSurvey): boolean =>
  services.every((service) => (serverOf(service) ?? usualPortOf(service)) !== undefined && !service.given.build);

function hasApplication(
  { services, callable }: ProjectSurvey,
  hasWebServer: boolean,
  without: readonly string[] = [],
): boolean {
  const own = services.filter((service) => !isBacking(service) && !without.includes(service.name));
  // A worker or a migration is not what `webServer` starts.
  return own.some(({ name }) => !hasWebServer || callable.some((one) => one.name === name));
}

/** The port of localhost that the test command or its script calls, if it is only one. */
function portCalledBy(argv: readonly string[], directory: string): number | undefined {
  const text = argv.flatMap((word) => [word, textOf(path.resolve(directory, word))]).join('\n');
  const calls = text.matchAll(/(?:http:\/\/|curl .*[ "'])(?:localhost|127\.0\.0\.1):(\d+)/g);
  const [port, other] = new Set([...calls].map(([, digits]) => digits));
  return other === undefined ? asPort(port) : undefined;
}

/** `undefined`: it is in the compose file, or nothing names it. `argv`: the test command. Throws for unusable files. */
export function surveyApplication(
  directory: string,
  given: Omit<ApplicationOptions, 'playwright' | 'procfile' | 'port'>,
  argv: readonly string[] = [],
): ApplicationSurvey | undefined {
  const project = given.compose === undefined ? undefined : surveyProject(path.resolve(directory, given.compose));
  const config = findPlaywrightConfig(directory, argv);
  const hasWebServer = config !== undefined && namesWebServer(config);
  if (given.start === undefined && project !== undefined && hasApplication(project, hasWebServer, given.without))
    return undefined;
  const { replaced = [], viewers = [], services = [] } = project ?? {};
  const unneeded = [...replaced, ...viewers, ...services.filter(isViewer).map(({ name }) => name)];
  const without = [...new Set([...unneeded, ...(given.without ?? [])])];
  const port = portCalledBy(argv, directory);
  // Then the file has nothing to add, and need not even load.
  const isNeedless = given.start !== undefined && port !== undefined;
  const options = {
    ...given,
    ...defined({
      playwright: config === undefined || isNeedless ? undefined : path.relative(directory, config),
      procfile: ['Procfile.dev', 'Procfile'].find((name) => readStartupFile(path.join(directory, name)) !== ''),
      port,
      without: without.length === 0 ? undefined : without,
    }),
  };
  const plan = planOf(directory, options);
  if (plan === undefined) return undefined;
  const mail = plan.mail.slice(0, 1).map(({ to, source }) => ({ host: to, isMail: true, source }));
  const started = plan.project.read({}).started.filter(({ name }) => !without.includes(name));
  const roles = [...new Set([plan.web, ...plan.processes])].flatMap((one) => (one.port ? one.name : []));
  return { options, roles, plan: plan.lines, outside: [...outsideHostsOf(started, replaced), ...mail] };
}
