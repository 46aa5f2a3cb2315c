/** A pipeline in containers that run without the harness, as compose would start them: for tests that attach to it. */
import { randomUUID } from 'node:crypto';
import path from 'node:path';
import { connectEngine } from '../../drivers/docker/engine.ts';
import { ensureNodeImage } from '../../drivers/docker/image.ts';
import { freePorts } from '../../drivers/index.ts';
import { docker } from './engine.ts';

const bundle = path.resolve(import.meta.dirname, '../../dist/target-pipeline/bundle.cjs');
const counts = { replica: 3, order: 3, payment: 2, inventory: 2 };

export interface RunningPipeline {
  /** The name of the compose project to which the containers belong, by their labels. */
  readonly project: string;
  readonly image: string;
  /** The container of a node. */
  containerOf(node: string): string;
  /**
   * Describes each container with its state and its packet filters. The result is the same after a run that left no
   * traces.
   */
  look(): readonly string[];
  /** Removes the containers, and everything else with the label of the project. */
  remove(): void;
}

/** An image with Node.js, and these files in `/seamproof`. */
export async function imageWith(...files: readonly string[]): Promise<string> {
  return (await ensureNodeImage(await connectEngine(), { files, note: () => undefined })).name;
}

/** The reference pipeline, as `docker/compose.yaml` starts it. */
export async function startPipeline(): Promise<RunningPipeline> {
  const nodes = Object.entries(counts).flatMap(([role, count]) =>
    Array.from({ length: count }, (_, index) => ({ role, name: `${role}-${index + 1}` })),
  );
  const urls = Object.keys(counts).map((of) => {
    const peers = nodes.filter(({ role }) => role === of).map(({ name }) => `${name}=http://${name}:8080`);
    return [`${of.toUpperCase()}_URLS`, peers.join(',')];
  });
  const environmentOf = ({ name, role }: (typeof nodes)[number]) => ({
    NODE_NAME: name,
    ROLE: role,
    ...Object.fromEntries(urls),
  });
  return startContainers(
    await imageWith(bundle),
    Object.fromEntries(nodes.map((node) => [node.name, environmentOf(node)])),
  );
}

/** A container for each node, given by its name with its environment. Nodes reach each other by name, at port 8080. */
export async function startContainers(
  image: string,
  nodes: Readonly<Record<string, Readonly<Record<string, string>>>>,
  ...argv: readonly string[]
): Promise<RunningPipeline> {
  const project = `attached-${randomUUID().slice(0, 8)}`;
  const label = `com.docker.compose.project=${project}`;
  const containerOf = (node: string): string => `${project}-${node}`;
  const ports = await freePorts(Object.keys(nodes).length);
  docker('network', 'create', '--label', label, project);
  for (const [index, [name, environment]] of Object.entries(nodes).entries()) {
    const identity = ['--name', containerOf(name), '--label', label, '--label', `com.docker.compose.service=${name}`];
    const place = ['--network', project, '--network-alias', name, '--publish', `127.0.0.1:${ports[index]}:8080`];
    const capabilities = ['--cap-drop', 'ALL', '--cap-add', 'NET_ADMIN', '--restart', 'unless-stopped'];
    const variables = Object.entries(environment).flatMap(([variable, value]) => ['--env', `${variable}=${value}`]);
    docker('run', '--detach', ...identity, ...place, ...capabilities, ...variables, image, ...argv);
  }
  return {
    project,
    image,
    containerOf,
    look: () =>
      Object.keys(nodes).map((name) => {
        const state = docker('inspect', '--format', '{{.Id}} {{.State.Status}}', containerOf(name));
        const list = ['exec', '--user', 'root', containerOf(name), 'sh', '-c', 'iptables -S; ip6tables -S'];
        const filters = state.endsWith('running') ? docker(...list) : 'out of reach';
        return `${name} ${state} ${filters}`;
      }),
    remove: () => {
      const containers = docker('ps', '--all', '--quiet', '--filter', `label=${label}`).split('\n').filter(Boolean);
      if (containers.length > 0) docker('rm', '--force', '--volumes', ...containers);
      docker('network', 'rm', project);
    },
  };
}
