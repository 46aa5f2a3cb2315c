/** What `harness init` makes of a project: a target, and what is left to do before the first exploration. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { messageOf } from '../../../core/util/message-of.ts';
import { seemsToHaveEngine } from '../../../drivers/docker/engine-address.ts';
import { UsageError } from '../../config/index.ts';
import { type Obstacle, obstaclesIn, type ProjectSurvey, surveyProject } from '../../system/index.ts';
import { choose } from '../choose.ts';
import type { Arguments, LightContext } from '../command.ts';
import { adviceToStart, findApplication, startOptionsIn } from '../find-application.ts';
import { code, targetText } from './target-text.ts';

export interface Draft {
  readonly text: string;
  /** What was guessed, for the user to check. */
  readonly found: readonly string[];
  /** What the user must do before the first run. */
  readonly steps: readonly string[];
  readonly command: 'explore' | 'test';
  readonly flags: readonly string[];
}

export async function draftForCompose(
  file: string,
  destination: string,
  { io, environment }: LightContext,
  prepare?: string,
): Promise<Draft> {
  const { callable, services, replaced, viewers, outside } = surveyOf(file);
  if (callable.length === 0)
    throw unusable(
      `no service of ${path.basename(file)} has a port`,
      '`ports` or `expose` for the service that clients call, or EXPOSE in its Dockerfile',
    );
  // Many compose files have only the databases, and those can't answer a journey's HTTP requests.
  if (callable.every(({ isStore }) => isStore))
    throw unusable(
      `in ${path.basename(file)}, only stores have a port: ${callable.map(({ name }) => name).join(', ')}`,
      "an application: a service there, Playwright's `webServer`, or a Procfile",
      adviceToStart,
    );
  const choices = callable.map(({ name, ports }) => [name, `port ${ports[0]}`] as const);
  const clientRole = await choose(`Which service of ${path.basename(file)} do clients call?`, choices, io);
  const [name, url] = [nameOf(path.dirname(file)), urlOf(file, destination)];
  const isLinux = process.platform === 'linux';
  const obstacles = isLinux ? obstaclesIn(services) : [];
  const hasDocker = (environment['PATH'] ?? '')
    .split(path.delimiter)
    .some((one) => existsSync(path.join(one, 'docker')));
  const inContainers = !isLinux || (obstacles.length > 0 && hasDocker && seemsToHaveEngine(environment));
  const behind = callable.find(({ name, isStore }) => name !== clientRole && !isStore)?.name;
  const mending = obstacles.flatMap((one) => adviceOn(one, clientRole, behind));
  if (obstacles.some(({ command }) => command?.includes('…')))
    mending.push('  For …, write what starts the service in its build folder, such as bin/api.');
  const without = [...replaced, ...viewers];
  return {
    text: targetText({ name, url, clientRole, without, outside, obstacles, prepare }),
    found: [
      `Clients call ${clientRole} at ${new Map(choices).get(clientRole)} (\`clientRole\`).`,
      ...(viewers.length === 0 ? [] : [`Dashboards are left out: ${viewers.join(', ')} (\`without\`).`]),
      ...standInsFor(outside),
      ...(inContainers && isLinux
        ? ['With --driver docker, services run in containers. To run them as processes instead, fix these:', ...mending]
        : []),
      ...(inContainers
        ? []
        : ['Services run as processes of this machine, so build them and install their packages here.']),
    ],
    steps: [
      ...(inContainers || mending.length === 0
        ? []
        : [
            [`Fix these, or ${hasDocker ? 'start' : 'install'} Docker and add --driver docker:`, ...mending].join('\n'),
          ]),
      ...lastSteps(outside),
    ],
    command: 'explore',
    flags: inContainers ? ['--driver', 'docker'] : [],
  };
}

/** `undefined`: the application is in the compose file, or nothing names it. */
export async function draftForApplication(
  directory: string,
  destination: string,
  args: Arguments,
): Promise<Draft | undefined> {
  const found = findApplication(directory, startOptionsIn(args));
  if (found === undefined) return undefined;
  const { options, plan, outside } = found;
  return {
    text: targetText({
      name: nameOf(directory),
      url: urlOf(directory, destination) || '.',
      application: options,
      outside,
    }),
    found: [...plan.map((line) => `  ${line}`), ...standInsFor(outside)],
    steps: lastSteps(outside),
    command: 'explore',
    flags: [],
  };
}

const nameOf = (directory: string): string =>
  path
    .basename(directory)
    .toLowerCase()
    .match(/[a-z][a-z0-9]*/g)
    ?.join('-') ?? 'my-system';

const urlOf = (file: string, destination: string): string =>
  path.relative(path.dirname(destination), file).split(path.sep).map(encodeURIComponent).join('/');

const standInsFor = (outside: ProjectSurvey['outside']): readonly string[] =>
  outside.map(
    ({ host, isMail, source }) => `A stand-in ${isMail ? 'takes the mails' : 'answers'} for ${host} (${source}).`,
  );

function lastSteps(outside: ProjectSurvey['outside']): readonly string[] {
  const providers = outside.filter(({ isMail, provider }) => !isMail && !provider).map(({ host }) => host);
  return [
    ...(providers.length === 0
      ? []
      : [
          `Give ${providers.join(', ')} the answers that your services expect, and \`idempotency\` if the real one has it.`,
        ]),
    ...(outside.some(({ provider }) => provider === 'stripe')
      ? ['If your services take webhooks of Stripe, fill in that line.']
      : []),
    'Edit the journey to say what one customer does; it needs no assertion. A short `horizon` saves time.',
  ];
}

/** `behind`: the service that clients could call instead, if `clientRole` is only a gateway. */
function adviceOn(
  { service, why, remedy, command, mayBeLeftOut }: Obstacle,
  clientRole: string,
  behind: string | undefined,
): readonly string[] {
  const ways = [
    ...(remedy === undefined ? [] : [remedy]),
    ...(command === undefined ? [] : [`in the target: commands: ${code({ [service]: command })}`]),
    ...(mayBeLeftOut && service !== clientRole ? [`if no journey needs it: without: [${code(service)}]`] : []),
    ...(mayBeLeftOut && service === clientRole && behind !== undefined
      ? [`if it only forwards requests: without: [${code(service)}] and clientRole: ${code(behind)}`]
      : []),
  ];
  return [`  ${why}`, ...ways.map((way, at) => `    ${at === 0 ? '' : 'or, '}${way}`)];
}

function surveyOf(file: string): ProjectSurvey {
  try {
    return surveyProject(file);
  } catch (error) {
    throw unusable(messageOf(error), 'a file that `docker compose config` accepts');
  }
}

function unusable(
  happened: string,
  expected: string,
  advice = 'harness init --kind http, for a target without the compose file',
): UsageError {
  return new UsageError({ code: 'invalid-value', happened, expected, advice });
}
