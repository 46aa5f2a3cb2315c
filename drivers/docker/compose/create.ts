/** From the user's files to containers that are created, but don't run yet. */

import type { Hooks, Variables } from '../../../core/contracts/hooks.ts';
import type { Outside } from '../../../core/contracts/outside.ts';
import type { ComposeProject } from '../../../core/contracts/project.ts';
import { within } from '../../../core/util/deadline.ts';
import { defined } from '../../../core/util/defined.ts';
import { InfrastructureError } from '../../../core/util/infrastructure-error.ts';
import { isAnswered } from '../../../core/util/ports.ts';
import type { Engine } from '../engine.ts';
import { ensureRelayImage } from '../image.ts';
import { labelsOf, nameOf } from '../labels.ts';
import { withAuthority } from './authority.ts';
import { type ComposeSettings, lastLines, runCompose } from './command.ts';
import { withCopies } from './copies.ts';
import { withTimelyChecks } from './health-checks.ts';
import { type HeldNode, withHolders } from './holders.ts';
import { withHooks } from './hooks.ts';
import { emptiedVolumes, isolate } from './isolate.ts';
import { escaped, type Model, modelSchema } from './model.ts';
import { withRoutes } from './traefik.ts';

export interface Creation {
  readonly engine: Engine;
  readonly settings: ComposeSettings;
  readonly project: ComposeProject;
  /** The nodes that the target expects. */
  readonly nodes: readonly string[];
  readonly outside: Outside | undefined;
  readonly hooks?: Hooks | undefined;
  readonly leavesPortsOut?: boolean | undefined;
  readonly base: string | undefined;
  readonly runsDirectory: string;
  readonly note: (text: string) => void;
  readonly signal: AbortSignal;
}

export interface CreatedProject {
  readonly model: Model;
  readonly nodes: ReadonlyMap<string, HeldNode>;
  readonly relayImage: string;
}

const copyWithinMs = 600_000;

export async function createProject(creation: Creation): Promise<CreatedProject> {
  const { engine, settings, project, outside, note, signal } = creation;
  const { runId } = settings;
  const labels = labelsOf(runId);
  const given = withStores(await readModel(creation), project);
  const own = isolate(given, { ...project, name: nameOf(runId, 'project'), labels });
  const hold = (model: Model, image: string): Omit<CreatedProject, 'relayImage'> =>
    withHolders(model, {
      image,
      labels,
      outside: [...project.outside, ...(outside?.standIns ?? [])],
      replicas: project.replicas,
      usualName: given.name,
    });
  // What can be refused is, before anything takes time.
  const { nodes } = hold(own, '');
  refuseOtherNodes([...nodes.keys()], creation.nodes);
  if (creation.leavesPortsOut !== true) await refuseTakenPorts(nodes);
  const image = await ensureRelayImage(engine, { note, ...defined({ base: creation.base }) });
  const copying = withCopies(own, {
    docker: engine.docker,
    image,
    name: nameOf(runId, 'copies'),
    labels,
    mountAsIs: project.mountAsIs,
    leftOut: [creation.runsDirectory],
    note,
    signal,
  });
  const copied = await within(copyWithinMs, copying);
  for (const volume of emptiedVolumes(given)) note(`the external volume ${volume} is replaced by an empty one`);
  await build(copied, creation);
  const routed = await withRoutes(copied, {
    given,
    labels,
    exposedBy: (name) => exposedAfterPull(copied, name, creation),
    running: () => engine.docker.listContainers(),
  });
  const held = hold(withTimelyChecks(routed), image);
  const trusting = outside === undefined ? held.model : withAuthority(held.model, held.nodes, outside, labels);
  const { hooks } = creation;
  const hooked = hooks && withHooks(trusting, held.nodes, await variablesOfImages(held, creation), hooks, labels);
  const created = { ...held, model: hooked ?? trusting };
  const { failed, all } = await runCompose(settings, ['create'], signal, created.model);
  signal.throwIfAborted();
  if (!failed) return { ...created, relayImage: image };
  const advice = /overlaps/.test(all) ? 'the fixed addresses are in use: `docker compose down` frees them; ' : '';
  throw new InfrastructureError(
    'deploy',
    'compose could not create the project',
    `${advice}its last lines:${lastLines(all)}`,
  );
}

function withStores(model: Model, { application }: ComposeProject): Model {
  if (application === undefined || application.stores.length === 0) return model;
  const added = application.stores.map(({ name, keys }) => [name, { ...keys, networks: { default: null } }]);
  const services = JSON.parse(escaped(JSON.stringify(Object.fromEntries(added)))) as Model['services'];
  return { ...model, services: { ...model.services, ...services }, networks: { default: {}, ...model.networks } };
}

async function readModel({ settings, project, signal }: Creation): Promise<Model> {
  if (project.files.length === 0) return { name: 'application', services: {}, networks: {}, volumes: {} };
  const { failed, stdout, all } = await runCompose(settings, ['config', '--format', 'json'], signal);
  signal.throwIfAborted();
  if (!failed) return modelSchema.parse(JSON.parse(stdout));
  throw new InfrastructureError(
    'deploy',
    `compose can't read ${project.files.join(', ')}`,
    `it says:${lastLines(all)}`,
  );
}

async function build(model: Model, { engine, settings, note, signal }: Creation): Promise<void> {
  const built = Object.keys(model.services).filter((name) => model.services[name]?.['build'] !== undefined);
  if (built.length === 0) return;
  note(`building ${built.join(', ')}`);
  const { failed, all } = await runCompose(settings, ['build'], signal, model);
  if (!failed) return;
  // The classic builder keeps the container of the step that failed.
  const steps = [...all.matchAll(/^ ---> Running in ([0-9a-f]{12})$/gm)];
  await Promise.allSettled(steps.map(([, id = '']) => engine.docker.getContainer(id).remove({ force: true })));
  signal.throwIfAborted();
  throw new InfrastructureError(
    'deploy',
    `the build of ${built.join(', ')} failed`,
    `\`docker compose build\` shows all of it; its last lines:${lastLines(all)}`,
  );
}

/** The TCP ports of an image. */
export async function exposedBy(docker: Engine['docker'], image: string): Promise<readonly number[]> {
  const { Config } = await docker.getImage(image).inspect();
  return Object.keys(Config?.ExposedPorts ?? {})
    .filter((port) => port.endsWith('/tcp'))
    .map((port) => Number.parseInt(port, 10));
}

function exposedAfterPull(
  model: Model,
  name: string,
  { engine, settings, signal }: Creation,
): Promise<readonly number[]> {
  const image = model.services[name]?.image ?? '';
  return exposedBy(engine.docker, image).catch(async () => {
    const { failed } = await runCompose(settings, ['pull', name], signal, model);
    // `compose create` will say why.
    return failed ? [] : exposedBy(engine.docker, image);
  });
}

/** By node. One whose image can't be had is left out, and `compose create` will say why. */
async function variablesOfImages(
  { model, nodes }: Omit<CreatedProject, 'relayImage'>,
  creation: Creation,
): Promise<ReadonlyMap<string, Variables>> {
  const found = await Promise.all(
    [...nodes.keys()].map(async (node) => {
      await exposedAfterPull(model, node, creation).catch(() => undefined);
      const image = creation.engine.docker.getImage(model.services[node]?.image ?? '');
      const { Config } = (await image.inspect().catch(() => undefined)) ?? {};
      const pairs = (Config?.Env ?? []).map((pair) => pair.split(/=(.*)/s, 2));
      return Config === undefined ? [] : [[node, Object.fromEntries(pairs)] as const];
    }),
  );
  return new Map(found.flat());
}

/** Faults were planned for the target's nodes. */
function refuseOtherNodes(found: readonly string[], expected: readonly string[]): void {
  const [have, want] = [found, expected].map((names) => names.toSorted().join(', '));
  if (have === want) return;
  throw new InfrastructureError(
    'deploy',
    `compose would start ${have}, but the nodes of the target are ${want}`,
    'keep the `nodes` that compose() returns, and leave services out with its option `without`',
  );
}

/** A script that calls such a port would reach the user's own project, and its data. */
async function refuseTakenPorts(nodes: ReadonlyMap<string, HeldNode>): Promise<void> {
  const published = [...nodes].flatMap(([node, { published }]) =>
    [...published.keys()].map((port) => ({ node, port })),
  );
  const taken: string[] = [];
  for (const { node, port } of published) if (await isAnswered(port)) taken.push(`${port} of ${node}`);
  if (taken.length === 0) return;
  throw new InfrastructureError(
    'deploy',
    `these published ports are taken on this machine: ${taken.join(', ')}`,
    'if the project runs already, `docker compose stop` frees them',
  );
}
