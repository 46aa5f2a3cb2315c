/** Puts the commands of an application together, from `start`, Playwright's `webServer` and a Procfile. */
import path from 'node:path';
import { connectionsFor, dotenvsOf, passedOn } from './dotenv.ts';
import { readPlaywrightConfig } from './playwright.ts';
import { asPort, type Process, portIn, usualPortOf, type Variables, withScripts } from './process.ts';
import { type Line, linesIn, linesOfStart, runsProcfile, whyNoService, withOwnPorts } from './procfile.ts';
import { variablesOfRails } from './rails.ts';

/** Where an application and its stores come from. Paths start at its directory. */
export interface ApplicationOptions {
  /** Shell commands, such as `npm run dev` or `worker: bin/jobs`. They replace those of the files. */
  readonly start?: string | readonly string[];
  /** A configuration of Playwright. Each `webServer` becomes a node. */
  readonly playwright?: string;
  /** A Procfile. Each line becomes a node, except watchers of assets. */
  readonly procfile?: string;
  /** A shell command that runs once for fresh stores, before the application starts: migrations, seeds, a build. */
  readonly prepare?: string;
  /** Where the application listens, unless its command or Playwright's configuration says it. */
  readonly port?: number;
  /** The compose file with the stores. */
  readonly compose?: string;
  /** Services and processes that the run doesn't need. */
  readonly without?: readonly string[];
  /** Folders in which the application changes your files, and not a private view of them. */
  readonly mountAsIs?: readonly string[];
  /**
   * Without network namespaces: variables, hosts, ports of localhost and SQLite files that the run may use and change.
   */
  readonly mayReach?: readonly string[];
}

export interface Processes {
  /** In the order in which they start. */
  readonly processes: readonly Process[];
  /** The one that customers call. */
  readonly web: Process;
  readonly prepare: Pick<Process, 'command' | 'directory' | 'variables'> | undefined;
  /** The reasons, by name. */
  readonly leftOut: ReadonlyMap<string, string>;
}

/** `undefined`: nothing names a command. */
export function processesOf(directory: string, options: ApplicationOptions): Processes | undefined {
  const { playwright, procfile = '', without = [] } = options;
  const config =
    playwright === undefined ? undefined : readPlaywrightConfig(path.resolve(directory, playwright), directory);
  const ofShell = (command: string): Variables => ({ ...connectionsFor({ command, directory }), ...config?.variables });
  const processOf = (line: Line, source: string, variables: Variables): Process => {
    const port = portIn(withScripts(line.command, directory));
    return { ...line, source, directory, variables, port };
  };
  const started = linesOfStart([options.start ?? []].flat()).map((line) =>
    processOf(line, '--start', ofShell(line.command)),
  );
  const first = started.length > 0 ? started : (config?.servers ?? []);
  const ofRunner = { ...passedOn(directory), ...first[0]?.variables };
  const isRun = first.some((one) => runsProcfile(withScripts(one.command, one.directory)));
  const lines = procfile === '' || isRun ? [] : linesIn(path.resolve(directory, procfile));
  const isInFirst = ({ name, command, port }: Process): boolean =>
    first.some((one) => ['web', one.name].includes(name) || one.command === command || (port && one.port === port));
  const further = lines.map((line) => processOf(line, procfile, ofRunner)).filter((one) => !isInFirst(one));
  const replaced = started.length > 0 ? [...(config?.servers ?? []).filter((one) => !isInFirst(one)), ...further] : [];

  const leftOut = new Map(replaced.map(({ name }) => [name, '--start replaces it']));
  for (const one of [...first, ...further]) {
    const why = without.includes(one.name) ? 'as you said' : first.includes(one) ? undefined : whyNoService(one);
    if (why !== undefined) leftOut.set(one.name, why);
  }
  const release = further.find(({ name }) => name === 'release' && !leftOut.has(name));
  const kept = [...first, ...further].filter((one) => one !== release && !leftOut.has(one.name));
  const wanted = config?.port ?? options.port;
  const called =
    kept.find(({ port }) => port !== undefined && port === wanted) ??
    kept.find(({ name }) => name === 'web') ??
    kept.find(({ port, command }) => port !== undefined || /\$\{?PORT\b/.test(command)) ??
    kept[0];
  if (called === undefined) return undefined;

  const dotenvs = dotenvsOf(directory, called);
  const ofVariable = asPort([...dotenvs, process.env, called.variables].findLast((set) => set['PORT'])?.['PORT']);
  const port = called.port ?? wanted ?? ofVariable ?? usualPortOf(withScripts(called.command, called.directory));
  const isOfPlaywright = config?.servers.includes(called) === true;
  const web = {
    ...called,
    port,
    isPortGuessed: (called.port ?? wanted ?? ofVariable) === undefined,
    variables: { ...variablesOfRails(called), ...called.variables, ...(!isOfPlaywright && { PORT: String(port) }) },
  };
  const command = options.prepare ?? release?.command;
  return {
    web,
    processes: withOwnPorts(
      kept.map((one) => (one === called ? web : one)),
      further,
      port,
    ),
    prepare:
      command === undefined
        ? undefined
        : {
            command,
            directory,
            variables: { ...(options.prepare === undefined ? ofRunner : ofShell(command)), ...web.variables },
          },
    leftOut,
  };
}
