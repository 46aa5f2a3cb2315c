/** Collects all that a project lacks to run as processes, so that one message can name it. */
import path from 'node:path';
import { obstaclesIn } from '../compose/obstacles.ts';
import type { Service } from '../compose/services.ts';
import { surveyProject } from '../compose/survey.ts';
import { composeFileOfScripts } from './npm-scripts.ts';
import { portIn } from './process.ts';
import { type ApplicationOptions, processesOf } from './processes.ts';
import { nodeNameOf } from './procfile.ts';
import { isBacking, ofTests, publishedBy, replacedAmong } from './replaced.ts';
import { sqlMigrationsIn, type UsualCommands, usualCommandsIn, type Wanted } from './usual-commands.ts';

export interface Proposal {
  /** Values to add to these flags. */
  readonly start: readonly string[];
  readonly prepare: string | undefined;
  readonly without: readonly string[];
  /** For the commands of `start`. */
  readonly variables: Readonly<Record<string, string>>;
  /** Shell commands to run first. */
  readonly before: readonly string[];
  /** What stores need on this machine, in words. */
  readonly remedies: readonly string[];
}

const unknownCommand = '<the command that starts it>';

function commandsAmong(root: string, folders: readonly string[], service?: Wanted): UsualCommands {
  const all = folders.map((folder) => usualCommandsIn(root, path.resolve(root, folder), service));
  return all.find(({ start }) => start !== undefined) ?? usualCommandsIn(root, root);
}

/** In a monorepo the context of a build is the root, and the Dockerfile is beside the code. */
const foldersOf = ({ directory, given }: Service): readonly string[] => [
  path.dirname(path.resolve(directory, given.build?.dockerfile ?? 'Dockerfile')),
  directory,
];

/**
 * `isStarted`: flags or files name the application's commands already. `failed`: see `Correction`. Throws if a file
 * can't be used.
 */
export function proposalFor(
  root: string,
  options: ApplicationOptions,
  isStarted: boolean,
  failed: readonly string[] = [],
): Proposal {
  const ofScripts = isStarted || options.compose !== undefined ? undefined : composeFileOfScripts(root);
  const compose = options.compose ?? ofScripts;
  const survey = compose === undefined ? undefined : surveyProject(path.resolve(root, compose));
  const services = (survey?.services ?? []).filter(({ name }) => !options.without?.includes(name));
  const all = obstaclesIn(services);
  // Once it is built, such a service starts as its Dockerfile says.
  const obstacles = all.filter(({ build }) => build === undefined);
  const isStuck = ({ name }: Service): boolean =>
    ofScripts !== undefined || failed.includes(name) || obstacles.some(({ service }) => service === name);
  const own = services.filter((one) => !isBacking(one) && !ofTests.test(one.name));
  const servers = (survey?.callable ?? []).flatMap(({ name }) => own.filter((one) => one.name === name));
  const built = servers.filter(({ given }) => given.build);
  const usual = commandsAmong(root, ['backend', '.', 'server', 'api']);
  const stuck = isStarted ? [] : (built.length > 0 ? built : servers.slice(0, 1)).filter(isStuck);
  const commands = stuck.map((service) => {
    const port = publishedBy(service)[0];
    const found = commandsAmong(root, foldersOf(service), { name: service.name, port });
    const variable = port && portIn(found.start ?? '') !== port && `PORT=${port}`;
    const words = [`${nodeNameOf(service.name)}:`, variable, found.start ?? unknownCommand];
    return {
      ...found,
      prepare: found.prepare ?? sqlMigrationsIn(root, service),
      start: words.filter(Boolean).join(' '),
    };
  });
  if (!isStarted && servers.length === 0) commands.push({ ...usual, start: usual.start ?? unknownCommand });
  const start = commands.map((one) => one.start);
  const replaced = replacedAmong(services, processesOf(root, isStarted ? options : { start })?.processes ?? []);
  const rest = obstacles.filter(({ service }) => !replaced.has(service));
  const builds = all.flatMap(({ service, build }) => (replaced.has(service) ? [] : (build ?? [])));
  const ofStores = rest.filter(
    ({ service, remedy }) => remedy && services.some((one) => one.name === service && isBacking(one)),
  );
  return {
    start,
    variables: ofScripts === undefined ? {} : { COMPOSE_FILE: ofScripts },
    prepare: isStarted ? usual.prepare : commands.find(({ prepare }) => prepare)?.prepare,
    without: rest.filter((one) => !ofStores.includes(one)).map(({ service }) => service),
    before: [...new Set([...builds, ...commands.flatMap(({ before }) => before)])],
    remedies: ofStores.map(({ why, remedy }) => `${why}; ${remedy}`),
  };
}

const ofUnitRunner =
  /\b(?:jest|vitest|mocha|pytest|rspec|phpunit|(?:manage\.py|rails|artisan|go|mvnw?|gradlew?|mix|make|cargo|npm|yarn|pnpm)(?: run)? test)\b/;

/** Only a hint for the first message. A run observes whether the tests call the application. */
export const mayRunInProcess = (argv: readonly string[]): boolean => ofUnitRunner.test(argv.join(' '));
