/**
 * The nodes of a target whose application is in no compose file. Its commands become further services, and for them
 * `localhost` leads to the stores of the run. Try it: harness explore --start 'npm run dev' -- ./place-order.sh
 */
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { z } from 'zod';
import type { Application } from '../../../core/contracts/project.ts';
import type { ServiceHost } from '../../../core/contracts/service-host.ts';
import { defined } from '../../../core/util/defined.ts';
import { InfrastructureError } from '../../../core/util/infrastructure-error.ts';
import { messageOf } from '../../../core/util/message-of.ts';
import { requireShape } from '../../user-code/index.ts';
import { hostOf } from '../compose/hosts.ts';
import { isVariant } from '../compose/images/index.ts';
import { type Parts, partsOf } from '../compose/index.ts';
import { reasonsForContainers } from '../compose/obstacles.ts';
import { nodesOf, withReplicas } from '../compose/replicas.ts';
import type { Service } from '../compose/services.ts';
import { quoted } from '../compose/shell.ts';
import type { GivenCommand } from '../definition.ts';
import type { Services } from '../services.ts';
import type { TargetNode } from '../target.ts';
import { settingsOf } from './on-host.ts';
import { type Plan, planOf } from './plan.ts';
import { type Command, type Process, portIn, withScripts } from './process.ts';
import type { ApplicationOptions } from './processes.ts';
import { responds } from './responds.ts';

export type { ApplicationOptions } from './processes.ts';

const text = z.string().trim().min(1);
const schema = z.strictObject({
  start: z.union([text, z.array(text)]).optional(),
  playwright: text.optional(),
  procfile: text.optional(),
  prepare: text.optional(),
  port: z.int().min(1).max(65_535).optional(),
  compose: text.optional(),
  without: z.array(text).optional(),
  mayReach: z.array(text).optional(),
  mountAsIs: z.array(text).optional(),
});
const example = "application('.', { start: 'npm run dev', prepare: 'npm run migrate', compose: 'compose.yaml' })";

/**
 * Makes the nodes of a target from the commands that start an application in this directory; spread the result into
 * `defineTarget`. Its stores come from a compose file, or from the URLs in `.env`.
 */
export function application(
  location: string | URL,
  options: ApplicationOptions,
): Parts & { readonly clientRole: string } {
  requireShape('application', z.union([text, z.instanceof(URL)], 'expected a path or URL'), location, example);
  requireShape('application', schema, options, example);
  const directory = path.resolve(typeof location === 'string' ? location : fileURLToPath(location));
  const plan = planOf(directory, options);
  if (plan === undefined) throw new Error(`application: nothing names a command; give \`start\`, as in ${example}`);
  const { project, processes, web, prepare, stores } = plan;
  const { without = [], mountAsIs = [] } = options;
  const own = new Map(processes.map((one) => [one.name, one]));
  const commands = Object.fromEntries(processes.map(({ name, command }) => [name, command]));
  const description = described(plan, options);
  const parts = partsOf(project, { commands, without, mountAsIs, privateFiles: true });
  return {
    ...parts,
    clientRole: web.name,
    project: {
      ...parts.project,
      without: [...without, ...plan.replaced],
      application: description,
      hostsOf(values, scale) {
        // Also services that are left out: a stand-in may have the name, as for mail.
        const services = project.read(values).started.map((one) => withReplicas(one, scale));
        const hosts = new Map(parts.project.hostsOf?.(values, scale));
        for (const node of services.flatMap(nodesOf)) {
          const host = hosts.get(node.name);
          if (host !== undefined && own.has(node.role))
            hosts.set(node.name, { ...host, loopback: [...loopbackOf(node, services), ...plan.mail] });
        }
        return hosts;
      },
      filesOf(values) {
        const files = parts.project.filesOf?.(values);
        return {
          mounted: [],
          asIs: [],
          ...files,
          arePrivate: true,
          writable: [...new Set([...description.folders, ...(files?.writable ?? [])])],
        };
      },
    },
    services: (values) => ({
      ...withProcesses(parts.services(values), own),
      reasonsForContainers: () =>
        whyContainers(project.read(values).started.filter(({ name }) => !own.has(name) && !without.includes(name))),
    }),
    prepare(node, placement, given) {
      if (node.role === processes[0]?.name) return prepare && isFirst(node) ? commandOf(prepare) : undefined;
      const usual = parts.prepare(node, placement, given);
      const script = stores.find(({ name }) => name === node.role)?.script;
      return usual && script ? { ...usual, argv: usual.argv.with(2, `${usual.argv[2]}\n${script}`) } : usual;
    },
    start(node, placement, given) {
      const one = own.get(node.role);
      return one === undefined ? parts.start(node, placement, given) : commandOf(atPort(one, placement.port));
    },
    readyWithinMs: Math.max(
      parts.readyWithinMs,
      processes.reduce((sum, one) => sum + (one.readyWithinMs ?? 0), 0),
    ),
    ready: {
      ...parts.ready,
      ...Object.fromEntries(processes.flatMap(({ name, readyLine }) => (readyLine ? [[name, readyLine]] : []))),
      ...Object.fromEntries(processes.filter(({ readyPath }) => readyPath).map((one) => [one.name, responds(one)])),
    },
  };
}

const isFirst = ({ name, role }: TargetNode): boolean => name === role || name === `${role}-1`;

/** A port leads to the first node of its role. But each node of that role listens there itself. */
function loopbackOf(node: TargetNode, services: readonly Service[]): NonNullable<ServiceHost['loopback']> {
  return services.flatMap((service) => {
    const to = service.name === node.role ? node.name : (nodesOf(service)[0]?.name ?? '');
    return hostOf(service.given).published.map((port) => ({ ...port, to }));
  });
}

function described(
  { project, processes, prepare, stores, hosted, lines, web, absent }: Plan,
  { mayReach = [] }: ApplicationOptions,
): Application {
  const names = processes.map(({ name }) => name);
  const wholeOf = (one: Command): string => withScripts(one.command, one.directory);
  const settings = settingsOf(project.directory, [...processes, prepare ?? []].flat(), hosted);
  const immovable = processes.find(
    (one) => one.port !== undefined && portIn(wholeOf(atPort(one, 65_535))) === one.port,
  );
  return {
    ...settings,
    plan: lines,
    processes: names,
    roles: names,
    stores: stores.map(({ name, keysOfContainer: keys }) => ({ name, keys })),
    variables: [
      ...settings.variables,
      ...project.read({}).started.flatMap(({ name, environment }) => (names.includes(name) ? [environment] : [])),
    ],
    immovable: immovable && wholeOf(immovable),
    mayReach,
    absent,
    isPortGuessed: web.isPortGuessed === true,
  };
}

/**
 * Without a network of its own, it leaves its usual port to a proxy. URLs keep that one, since they are for callers.
 */
function atPort(one: Process, port: number): Process {
  if (one.port === undefined || one.port === port) return one;
  const usual = new RegExp(`(?<=[ =:]|-p)(?<!https?://[\\w.]+:)${one.port}\\b`, 'g');
  return {
    ...one,
    command: one.command.replace(usual, String(port)),
    variables: { ...one.variables, PORT: String(port) },
  };
}

/** `undefined`: there is nothing to run in them. */
function whyContainers(stores: readonly Service[]): readonly string[] | undefined {
  const reasons = stores.length === 0 ? undefined : reasonsForContainers(stores);
  const extended = stores.filter(isVariant).map(({ name, given }) => `${name} has the extensions of ${given.image}`);
  return reasons && [...reasons, ...extended];
}

function withProcesses(services: Services, own: ReadonlyMap<string, Process>): Services {
  const others = [...services.lives.keys()].filter((role) => !own.has(role));
  const dependsOn = new Map(others.map((role) => [role, 'service_healthy'] as const));
  return {
    ...defined({ settings: services.settings }),
    // Without `stop`, the signal goes to the whole process group, as from a terminal.
    lives: new Map(
      [...services.lives].map(([role, life]) => [
        role,
        own.has(role) ? { dependsOn, restart: life.restart, healthCheck: undefined } : life,
      ]),
    ),
    checkAsProcesses() {
      try {
        return services.checkAsProcesses();
      } catch (cause) {
        const advice =
          'leave out what no journey needs with --without, or `without` in a target; or start Docker, and add --driver docker';
        throw new InfrastructureError('deploy', messageOf(cause), advice, { cause });
      }
    },
  };
}

function commandOf({
  command,
  directory,
  variables,
}: Pick<Process, 'command' | 'directory' | 'variables'>): GivenCommand {
  // As under `npx playwright test`, the programs of the project's packages are found.
  const folders = [path.join(directory, 'node_modules', '.bin'), variables['PATH'] ?? process.env['PATH']];
  return {
    argv: ['sh', '-c', `cd ${quoted(directory)} || exit; ${command}`],
    env: { npm_config_update_notifier: 'false', ...variables, PATH: folders.join(path.delimiter) },
  };
}
