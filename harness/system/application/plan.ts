/** Adds an application's processes and fresh stores to the services of its compose file, and says so in a few lines. */

import path from 'node:path';
import type { AbsentService } from '../../../core/contracts/project.ts';
import type { PublishedPort } from '../../../core/contracts/service-host.ts';
import { serverOf } from '../compose/images/index.ts';
import { catchesMail } from '../compose/outside-hosts.ts';
import { openProject, type Project } from '../compose/project.ts';
import { type Service, servicesIn } from '../compose/services.ts';
import { shellIn } from '../compose/shell-settings.ts';
import { dotenvsOf } from './dotenv.ts';
import { canBeFenced } from './fence.ts';
import { absentFrom } from './missing.ts';
import { foldersOf, type Process, type Variables, withScripts } from './process.ts';
import { type ApplicationOptions, type Processes, processesOf } from './processes.ts';
import { nodeNameOf } from './procfile.ts';
import { databasesFile, hostOfRails } from './rails.ts';
import { networksFor, publishedBy, remaining, replacedAmong } from './replaced.ts';
import { lacksPostgresHost, mailPortsIn, serversOf } from './servers.ts';
import { type FreshStore, freshStores, storesElsewhere } from './stores.ts';

export interface Plan extends Processes {
  readonly project: Project;
  readonly stores: readonly FreshStore[];
  /** The services of the compose file that the processes make needless. `project` lacks them. */
  readonly replaced: readonly string[];
  /** Ports of localhost that lead to a stand-in, if the target has one of the name `to`. */
  readonly mail: readonly (PublishedPort & { readonly to: string; readonly source: string })[];
  /** The URLs of hosted stores that a file names, and no variable. */
  readonly hosted: readonly Variables[];
  readonly absent: readonly AbsentService[];
  readonly lines: readonly string[];
}

const noProject: Omit<Project, 'directory'> = {
  files: [],
  profiles: [],
  invocation: { directory: '.', variables: {} },
  defaults: new Map(),
  variablesOf: () => ({}),
  read: () => ({ started: [], names: [] }),
};

/** As in `DATABASE_URL=postgres://… node api.js`. */
function assignedIn({ command, directory }: Process): Variables {
  const found = withScripts(command, directory).matchAll(/\b([A-Z_]+)=["']?([^\s"';]+)/g);
  return Object.fromEntries([...found].map(([, name = '', value = '']) => [name, value]));
}

const setsIn = (directory: string, one: Process): readonly Variables[] => [
  ...dotenvsOf(directory, one),
  one.variables,
  assignedIn(one),
];

function refuseClashes(services: readonly Service[], processes: readonly Process[]): void {
  const all = [
    ...services.map((one) => ({ name: one.name, ports: publishedBy(one) })),
    ...processes.map(({ name, port }) => ({ name, ports: port === undefined ? [] : [port] })),
  ];
  for (const [at, { name, ports }] of all.entries())
    for (const other of all.slice(0, at)) {
      if (other.name === name)
        throw new Error(`two nodes are named ${name}; give another name, as in --start 'shop: npm start'`);
      const port = ports.find((one) => other.ports.includes(one));
      if (port !== undefined)
        throw new Error(
          `${other.name} and ${name} would both listen on localhost:${port}; add --without ${other.name}`,
        );
    }
}

/**
 * `--start 'api: npm start'` gets the variables of the service `api` that nothing else sets, except for paths in its
 * image. They name other services as hosts, which only works in network namespaces.
 */
function inheritedBy(
  one: Process,
  services: readonly Service[],
  directory: string,
  { start = [] }: ApplicationOptions,
): Variables {
  const service = services.find(({ name }) => nodeNameOf(name) === one.name);
  if (service === undefined || ![start].flat().some((line) => line.startsWith(`${one.name}:`))) return {};
  const sets = [process.env, ...setsIn(directory, one)];
  const unset = Object.entries(service.environment).filter(
    ([name, value]) => !value.startsWith('/') && !sets.some((set) => name in set),
  );
  return unset.length > 0 && canBeFenced() ? Object.fromEntries(unset) : {};
}

/** The owner of the preparation is the process that customers call. */
function withVariables(
  { processes, web, prepare, leftOut }: Processes,
  variablesOf: (one: Process, owner: Process) => Variables,
): Processes {
  const changed = <One extends Pick<Process, 'variables'>>(one: One, owner: Process): One => ({
    ...one,
    variables: { ...one.variables, ...variablesOf({ ...owner, ...one }, owner) },
  });
  const all = processes.map((one) => changed(one, one));
  return {
    processes: all,
    web: all[processes.indexOf(web)] ?? web,
    prepare: prepare && changed(prepare, web),
    leftOut,
  };
}

/** `undefined`: nothing names a command. Throws if a file can't be used. */
export function planOf(directory: string, options: ApplicationOptions): Plan | undefined {
  const found = processesOf(directory, options);
  if (found === undefined) return undefined;
  const { processes, prepare, leftOut } = found;
  const { compose, without = [] } = options;
  const profiles = processes.flatMap((one) => assignedIn(one)['COMPOSE_PROFILES']?.split(',') ?? []);
  const ofShell = processes.flatMap((one) => Object.entries(assignedIn(one)));
  const shell = Object.fromEntries(
    ofShell.filter(([name, value]) => name.startsWith('COMPOSE_') && !value.includes('$')),
  );
  const base =
    compose === undefined
      ? noProject
      : openProject(
          path.resolve(directory, compose),
          profiles.length > 0 ? profiles : undefined,
          shellIn(directory, shell),
        );
  const isKept = ({ name }: { readonly name: string }): boolean => !without.includes(name);
  const given = base.read({}).started;
  const replaced = replacedAmong(given.filter(isKept), processes);
  const ofCompose = remaining(given, replaced).filter(isKept);
  refuseClashes(ofCompose, processes);
  const names = [...ofCompose, ...processes].map(({ name }) => name);
  const ports = [...ofCompose.flatMap(publishedBy), ...processes.flatMap(({ port }) => port ?? [])];

  const inherited = new Map(processes.map((one) => [one, inheritedBy(one, given, directory, options)]));
  const setsOf = (one: Process): readonly Variables[] => [inherited.get(one) ?? {}, ...setsIn(directory, one)];
  const sets = [process.env as Variables, ...processes.flatMap((one) => setsOf(one).toReversed())];
  const folders = [...new Set([directory, ...processes.flatMap(foldersOf)])];
  const images = ofCompose.flatMap((one) => one.given.image ?? []);
  const servers = serversOf(sets, folders, images);
  const stores = freshStores(servers, { names: [...names, ...base.read({}).names], ports });
  const catchers = given.filter(catchesMail);
  const mail = [...mailPortsIn(servers)]
    .filter(([port]) => ![...ports, ...catchers.flatMap(publishedBy)].includes(port))
    // At 465 a client begins with TLS.
    .map(([port, source]) => ({ host: '127.0.0.1', port, target: port === 465 ? port : 25, to: 'local-mail', source }));
  const keysOf = (one: Process): object => ({
    build: { context: one.directory, dockerfile_inline: 'FROM scratch' },
    // All that it may read by itself, so that secrets are masked and providers are found.
    environment: Object.fromEntries(setsOf(one).flatMap((set) => Object.entries(set))),
    ports: one.port === undefined ? [] : [`${one.port}:${one.port}`],
    restart: 'on-failure',
    networks: networksFor(one, given),
  });
  const services = Object.fromEntries([
    ...stores.map((one) => [one.name, one.keys] as const),
    ...processes.map((one) => [one.name, keysOf(one)] as const),
  ]);
  const added = servicesIn({ services }, { directory, profiles: [], values: {} });
  const read: Project['read'] = (values) => ({
    started: [...remaining(base.read(values).started, replaced), ...added.started],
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
    ...[...leftOut, ...replaced].map(([one, why]) => `left out: ${one} (${why})`),
    ...without
      .filter((one) => !leftOut.has(one) && !catchers.some(({ name }) => name === one))
      .map((one) => `left out: ${one}`),
    ...storesElsewhere(servers, names).map(
      (one) => `out of reach: the store of ${one}; set its host to 127.0.0.1 for a fresh one`,
    ),
  ];
  // Without a host, clients of PostgreSQL call a Unix socket, and so do those of MySQL for `localhost`. The servers of
  // a run have none, so variables lead them to TCP.
  const hasPostgres = [...ofCompose, ...added.started].some(
    (one) => serverOf(one)?.port.protocol === 'postgres' && publishedBy(one).length > 0,
  );
  const variablesOf = (one: Process, owner: Process): Variables => {
    const own = [inherited.get(owner) ?? {}, ...setsIn(directory, one)];
    return {
      // Keeps a development server from opening the browser that the user's shell names.
      ...(!own.some((set) => 'BROWSER' in set) && { BROWSER: 'none' }),
      ...(hasPostgres && lacksPostgresHost(one, [process.env as Variables, ...own], names) && { PGHOST: '127.0.0.1' }),
      ...hostOfRails(directory, servers, sets),
      ...inherited.get(owner),
    };
  };
  return {
    ...withVariables(found, variablesOf),
    stores,
    mail,
    hosted: servers.filter((set) => storesElsewhere([set], names).includes(databasesFile)),
    replaced: [...replaced.keys()],
    absent: absentFrom(base, without),
    lines,
    project: { ...base, directory, read },
  };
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
