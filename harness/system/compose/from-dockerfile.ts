/**
 * Starts a service as its Dockerfile says, with the files of this machine. Nothing is built: each path of the image is
 * traced back, through mounts and `COPY`, to the file that it would come from.
 */
import { accessSync, constants, existsSync } from 'node:fs';
import path from 'node:path';
import { buildOf, folderOfPrograms } from './builds.ts';
import { copyOf, isFile, isFolder, isWithin, parentsOfCopies, sourcesOf } from './copies.ts';
import { emptyStage, type Stage, stageOf } from './dockerfile.ts';
import { imageOf, serverOf } from './images/index.ts';
import { type Service, sourceOf, wordsRun } from './services.ts';
import { withPaths, wordsOfScript } from './shell.ts';

export interface Start extends Pick<Service, 'command' | 'directory' | 'environment'> {
  /** Why it can't run on this machine. */
  readonly obstacle: string | undefined;
  /** What would remove the obstacle, if anything but another command can. */
  readonly remedy?: string;
  /** The shell command that does so, if only a build is missing. */
  readonly build?: string;
}

export const toInstall = (program: string): string =>
  `install ${program} or put it on your PATH, as by activating a virtual environment`;

/** Of Node.js, the JVM, debugpy and Delve. A debugger listens before the service does, and serves no client. */
const portsOfDebuggers: readonly number[] = [9229, 5005, 5678, 2345];

/**
 * The ports that the image exposes, if the compose file lists none, with the likeliest first. A worker may share that
 * image, and never listen.
 */
export function exposedPortsOf(service: Service): readonly number[] {
  if (service.ports.length > 0 || serverOf(service) !== undefined) return [];
  const rankOf = (port: number): number => Number(portsOfDebuggers.includes(port));
  return (stageOf(service)?.ports ?? []).toSorted((a, b) => rankOf(a) - rankOf(b));
}

export const exposedPortOf = (service: Service): number | undefined => exposedPortsOf(service)[0];

/** For a service with a command of its own: `ENV PORT=3000` is what makes it listen on the exposed port. */
export function variablesOfPort(service: Service): Service['environment'] {
  const port = String(exposedPortOf(service) ?? 'none');
  return Object.fromEntries(Object.entries(stageOf(service)?.environment ?? {}).filter(([, value]) => value === port));
}

/** `undefined`: the Dockerfile has no part in the command. */
export function startInDockerfile(service: Service): Start | undefined {
  const { given, command: own } = service;
  const isOwn = service.hasOwnCommand || serverOf(service) !== undefined || (given.entrypoint ?? null) !== null;
  const stage = isOwn ? undefined : stageOf(service);
  if (stage === undefined) return undefined;
  // A `command` such as `worker` is only the argument of the image's ENTRYPOINT.
  if (own.length > 0 && (stage.entrypoint.length === 0 || isProgram(own[0] ?? '', service))) return undefined;
  const words = plain([...stage.entrypoint, ...(own.length > 0 ? own : stage.command)]);
  return words.length === 0 ? undefined : onThisMachine(words, service, stage);
}

/**
 * The compose file's own command, in the folder that is its working directory in the container. Such a command may well
 * be meant for this machine, so whatever it already finds here stays as it is.
 */
export function startInComposeFile(service: Service): Pick<Service, 'command' | 'directory'> {
  if (service.hasOwnCommand || imageOf(service) !== undefined) return service;
  const { workdir, find, directory } = viewOf(service, stageOf(service) ?? emptyStage);
  // `app` may be a module or a subcommand, so without a slash only the name of a file counts.
  const isThere = (word: string): ((file: string) => boolean) => (word.includes('/') ? existsSync : isFile);
  const isIn = (folder: string, word: string): boolean => isThere(word)(path.resolve(folder, word));
  const words = wordsRun(service);
  if (words.some((word) => isIn(service.directory, word) && !isIn(directory, word))) return service;
  const here = (word: string): string =>
    isIn(directory, word) ? word : (find(path.posix.resolve(workdir, word)).find(isThere(word)) ?? word);
  const command = service.command.map((word, at, all) =>
    at === 0 && !word.includes('/') ? word : withPaths(word, here, all[at - 1]),
  );
  return { command, directory };
}

/** The working directory of its container. */
export const workdirOf = (service: Service): string => viewOf(service, stageOf(service) ?? emptyStage).workdir;

/** Without a shell that only splits words, and without an init process, whose work the driver does. */
function plain(words: readonly string[]): readonly string[] {
  const [program = '', flag, script = ''] = words;
  if (/(?:^|\/)(?:tini(?:-static)?|dumb-init|catatonit)$/.test(program))
    return plain(afterOptionsOfInit(words.slice(1)));
  const split = /(?:^|\/)(?:ba|a)?sh$/.test(program) && flag === '-c' ? wordsOfScript(script) : undefined;
  return split === undefined ? words : plain(split);
}

/** They end at the program, so a later `--` is the program's own. `-p`, `-e` and `-r` take a value. */
function afterOptionsOfInit(words: readonly string[]): readonly string[] {
  const [first = ''] = words;
  if (first === '--') return words.slice(1);
  if (!first.startsWith('-')) return words;
  return afterOptionsOfInit(words.slice(/^-[a-z]*[per]$|^--rewrite$/.test(first) ? 2 : 1));
}

/** The files of a container, as far as this machine has them. */
interface View {
  readonly workdir: string;
  readonly find: (inside: string) => readonly string[];
  /** Where the process runs. */
  readonly directory: string;
  /** `workdir` comes from a folder of the project. */
  readonly isInProject: boolean;
}

function viewOf(service: Service, stage: Stage): View {
  const workdir = path.posix.resolve(stage.workdir, service.given.working_dir ?? '.');
  const find = (inside: string): readonly string[] =>
    [sourceOf(service, inside) ?? [], sourcesOf(inside, stage, service.directory)].flat().filter(existsSync);
  const folders = [...find(workdir).filter(isFolder), ...parentsOfCopies(workdir, stage, service.directory)];
  const directory = folders.includes(service.directory) ? service.directory : (folders[0] ?? service.directory);
  return { workdir, find, directory, isInProject: folders.length > 0 };
}

function onThisMachine([program = '', ...rest]: readonly string[], service: Service, stage: Stage): Start {
  const { workdir, find, directory, isInProject } = viewOf(service, stage);
  const lacking: string[] = [];
  let usesProject = isInProject;
  const here = (word: string): string => {
    const inside = path.posix.resolve(workdir, word);
    const [found] = inside === workdir ? [directory] : find(inside);
    if (!word.startsWith('/')) {
      if (found === undefined && /\.\w+$/.test(word) && copyOf(inside, stage) !== undefined) lacking.push(word);
      // `app` may be a module or a subcommand, so only the name of a file counts.
      if (found === undefined || !isFile(found)) return word;
      usesProject = true;
      return found === path.resolve(directory, word) ? word : found;
    }
    if (inside === '/') return word;
    usesProject ||= found !== undefined;
    const own = [workdir, ...stage.copies.map(({ target }) => path.posix.resolve(target))];
    // The base image's programs, and those of a virtual environment, are looked up in this machine's PATH.
    if (found === undefined && /\/s?bin\/[^/]+$/.test(word)) return path.posix.basename(word);
    if (found === undefined && own.some((folder) => isWithin(inside, folder) && folder !== '/')) lacking.push(word);
    return found ?? word;
  };
  const environment = { ...variablesOf(stage, find), ...service.environment };
  const onPath = (stage.environment['PATH'] ?? '').split(':').concat('/usr/local/bin', '/usr/bin');
  const places = (program.includes('/') ? [workdir] : onPath).map((folder) => path.posix.resolve('/', folder, program));
  const [ofStage] = places
    .flatMap((place) => (find(place).some(isFile) ? [] : (copyOf(place, stage) ?? [])))
    .filter(({ from }) => typeof from === 'object');
  const names = ofStage && [ofStage.source, program].map((one) => path.posix.basename(one));
  const [traced] = program.includes('/') ? [] : places.flatMap(find);
  const copied = traced ?? (names && builtHere(names, { ...service, environment }));
  const first = copied ?? (program.includes('/') ? here(program) : program);
  const command = [first, ...rest.map((word, at) => withPaths(word, here, rest[at - 1]))];
  if (!isProgram(first, { directory, environment })) lacking.unshift(program);
  const obstacle =
    lacking.length > 0
      ? `needs ${lacking[0]}, which ${lacking[0] === program ? 'is no program' : 'is not'} on this machine`
      : usesProject || copied !== undefined
        ? undefined
        : `starts ${program} with none of the project's files, so it depends on the rest of its image`;
  const start = { command, directory, environment, obstacle };
  const [needed] = lacking;
  if (needed === undefined) return start;
  const inside = path.posix.resolve(workdir, needed);
  const copy = needed === program ? ofStage : copyOf(inside, stage);
  const build = copy && buildOf(copy, service.directory, needed === program);
  if (build !== undefined) return { ...start, build, remedy: `build it first: ${build}` };
  // A program that `RUN` leaves outside the copied folders, as in /out, has no place here at which it would be found.
  const hasPlace = sourcesOf(inside, stage, service.directory).length > 0;
  if (needed === program && names !== undefined && !hasPlace)
    return { ...start, remedy: `build ${names[0]} into ${path.join(service.directory, folderOfPrograms)}` };
  const isOnPath = needed === program && !first.includes('/');
  if (isOnPath ? !usesProject : !hasPlace) return start;
  return { ...start, remedy: isOnPath ? toInstall(first) : `build ${service.name} here, as its Dockerfile does` };
}

/** Only folders of the project count: this machine has other programs with names such as `service`. */
function builtHere(names: readonly string[], service: Service): string | undefined {
  return [...foldersOnPath(service.environment), folderOfPrograms, '.']
    .flatMap((folder) => names.map((name) => path.resolve(service.directory, folder, name)))
    .find((file) => isWithin(file, service.directory) && isProgram(file, service));
}

const foldersOnPath = (environment: Service['environment']): readonly string[] =>
  (environment['PATH'] ?? process.env['PATH'] ?? '').split(':');

/** A service's home and data folder are the run's, and its PATH goes on with that of this machine. */
function variablesOf(stage: Stage, find: (inside: string) => readonly string[]): Service['environment'] {
  const { HOME: _, DATA_DIR: __, PATH = '', ...others } = stage.environment;
  const source = (part: string): string | undefined => (/^\/./.test(part) ? find(part)[0] : undefined);
  const traced = Object.entries(others).map(([name, value]) => {
    const parts = value.split(':').map((part) => (value.startsWith('/') ? source(part) : undefined) ?? part);
    return [name, parts.join(':')] as const;
  });
  const folders = PATH.split(':').flatMap((part) => source(part) ?? []);
  const search = folders.length === 0 ? {} : { PATH: [...folders, process.env['PATH']].join(':') };
  return { ...Object.fromEntries(traced), ...search };
}

export function isProgram(
  name: string,
  { directory, environment }: Pick<Service, 'directory' | 'environment'>,
): boolean {
  const folders = name.includes('/') ? ['.'] : foldersOnPath(environment);
  return folders.some((folder) => {
    const file = path.resolve(directory, folder, name);
    try {
      accessSync(file, constants.X_OK);
      return isFile(file);
    } catch {
      return false;
    }
  });
}
