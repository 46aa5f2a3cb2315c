/** Adds an application's processes and fresh stores to the services of its compose file, and says so in a few lines. */
import path from 'node:path';
import { hostOf } from '../compose/hosts.ts';
import { openProject, type Project } from '../compose/project.ts';
import { type Service, servicesIn } from '../compose/services.ts';
import { dotenvsIn } from './dotenv.ts';
import { type Process, type Variables, withScripts } from './process.ts';
import { type ApplicationOptions, type Processes, processesOf } from './processes.ts';
import { type FreshStore, freshStores, storesElsewhere } from './stores.ts';

export interface Plan extends Processes {
  readonly project: Project;
  readonly stores: readonly FreshStore[];
  readonly lines: readonly string[];
}

const noProject: Omit<Project, 'directory'> = {
  files: [],
  profiles: [],
  defaults: new Map(),
  variablesOf: () => ({}),
  read: () => ({ started: [], names: [] }),
};

const publishedBy = ({ given }: Service): readonly number[] => hostOf(given).published.map(({ port }) => port);

const repeatedIn = <Item>(all: readonly Item[]): Item | undefined => all.find((one, at) => all.indexOf(one) < at);

/** As in `DATABASE_URL=postgres://… node api.js`. */
function assignedIn({ command, directory }: Process): Variables {
  const found = withScripts(command, directory).matchAll(/\b([A-Z_]+)=["']?([^\s"']+)/g);
  return Object.fromEntries([...found].map(([, name = '', value = '']) => [name, value]));
}

/** `undefined`: nothing names a command. Throws if a file can't be used. */
export function planOf(directory: string, options: ApplicationOptions): Plan | undefined {
  const found = processesOf(directory, options);
  if (found === undefined) return undefined;
  const { processes, prepare, leftOut } = found;
  const { compose, without = [] } = options;
  const base = compose === undefined ? noProject : openProject(path.resolve(directory, compose));
  const isKept = ({ name }: { readonly name: string }): boolean => !without.includes(name);
  const ofCompose = base.read({}).started.filter(isKept);
  const names = [...ofCompose, ...processes].map(({ name }) => name);
  const ports = [...new Set(ofCompose.flatMap(publishedBy)), ...processes.flatMap(({ port }) => port ?? [])];
  const [name, port] = [repeatedIn(names), repeatedIn(ports)];
  if (name !== undefined)
    throw new Error(`two nodes are named ${name}; give another name, as in --start 'shop: npm start'`);
  if (port !== undefined) throw new Error(`two nodes would listen on localhost:${port}; leave one of them out`);

  const setsOf = (one: Process): readonly Variables[] => [
    ...[...new Set([directory, one.directory])].flatMap(dotenvsIn),
    one.variables,
    assignedIn(one),
  ];
  const sets = [process.env as Variables, ...processes.flatMap((one) => setsOf(one).toReversed())];
  const stores = freshStores(sets, { names: [...names, ...base.read({}).names], ports });
  const keysOf = (one: Process): object => ({
    build: { context: one.directory, dockerfile_inline: 'FROM scratch' },
    // All that it may read by itself, so that secrets are masked and providers are found.
    environment: Object.fromEntries(setsOf(one).flatMap((set) => Object.entries(set))),
    ports: one.port === undefined ? [] : [`${one.port}:${one.port}`],
    restart: 'on-failure',
  });
  const services = Object.fromEntries([
    ...stores.map((one) => [one.name, one.keys] as const),
    ...processes.map((one) => [one.name, keysOf(one)] as const),
  ]);
  const added = servicesIn({ services }, { directory, profiles: [], values: {} });
  const read: Project['read'] = (values) => ({
    started: [...base.read(values).started, ...added.started],
    names: [...base.read(values).names, ...added.names, ...leftOut.keys()],
  });

  const rows = [...added.started.slice(stores.length), ...added.started.slice(0, stores.length), ...ofCompose]
    .filter(isKept)
    .map((service) => {
      const own = [...processes, ...stores].find((one) => one.name === service.name);
      const what = own !== undefined && 'command' in own ? own.command : `a fresh ${service.given.image ?? 'service'}`;
      return [
        service.name,
        what,
        `(${own?.source ?? compose})`,
        ...publishedBy(service).map((at) => `localhost:${at}`),
      ];
    });
  const lines = [
    ...aligned(rows),
    ...(prepare === undefined ? [] : [`prepared by: ${prepare.command}`]),
    ...[...leftOut].map(([one, why]) => `left out: ${one} (${why})`),
    ...without.filter((one) => !leftOut.has(one)).map((one) => `left out: ${one}`),
    ...storesElsewhere(sets, names).map(
      (one) => `out of reach: the store of ${one}; a URL with localhost gets a fresh one`,
    ),
  ];
  return { ...found, stores, lines, project: { ...base, directory, read } };
}

function aligned(rows: readonly (readonly string[])[]): readonly string[] {
  const widthOf = (column: number): number => Math.max(...rows.map((row) => row[column]?.length ?? 0));
  return rows.map((row) =>
    row
      .map((cell, column) => cell.padEnd(widthOf(column)))
      .join('  ')
      .trimEnd(),
  );
}
