/**
 * Chooses which of the user's containers are the nodes of the target. It only reads the engine's list, so it finds
 * every problem before a container is changed. A container is recognised by its compose service, or else by its own
 * name. Other containers of the project, such as a metrics database, are ignored, unless they are named like a node.
 */
import type Docker from 'dockerode';
import type { Preparation } from '../../../core/contracts/driver.ts';
import { InfrastructureError } from '../../../core/util/infrastructure-error.ts';

const projectLabel = 'com.docker.compose.project';
const serviceLabel = 'com.docker.compose.service';
const numberLabel = 'com.docker.compose.container-number';
/** `True` on a container that `docker compose run` started in addition to the services. */
const oneOffLabel = 'com.docker.compose.oneoff';

/** The fields needed here of a container in the engine's list. */
export type ListedContainer = Pick<Docker.ContainerInfo, 'Id' | 'Names' | 'Labels' | 'State'> & {
  readonly Status?: string;
  readonly Ports: readonly Partial<Docker.Port>[];
};

export interface ChosenContainer {
  readonly node: string;
  readonly id: string;
  /**
   * The port that the node listens on inside the container, and the one it is published as on 127.0.0.1 of this
   * machine. Absent: it serves none.
   */
  readonly port?: { readonly inside: number; readonly published: number };
  /** The port that it listens on, if that isn't published. */
  readonly unpublished?: number;
  /** It was a job, and has ended with 0. */
  readonly hasEnded?: true;
}

/** `ports`: absent if the target names none at all, and empty if it names none for this node. */
type WantedNode = Preparation['nodes'][number];

/**
 * Turns the value of `--attach` into a label to look for. `key=value` is a label already. Anything else names a compose
 * project.
 */
export function labelFor(attach: string): string {
  return attach.includes('=') ? attach : `${projectLabel}=${attach}`;
}

/** Throws an `InfrastructureError` that names every problem and says what to do. */
export function chooseNodes(
  listed: readonly ListedContainer[],
  wanted: readonly WantedNode[],
  attach: string,
  without: readonly string[] = [],
): readonly ChosenContainer[] {
  if (listed.length === 0) {
    throw new InfrastructureError(
      'deploy',
      `no container has the label ${labelFor(attach)}`,
      'start the target first (`docker compose up --detach --wait`); `docker compose ls` shows the projects that run, and --attach key=value finds containers by any label',
    );
  }
  const candidates = listed.filter((one) => one.Labels[oneOffLabel] !== 'True' && !without.includes(nameOf(one)));
  const choices = wanted.map((node) => choose(node, candidates));
  const unexpected = unexpectedNodes(candidates, wanted);
  const problems = [
    ...choices.flatMap((choice) => ('problem' in choice ? [choice.problem] : [])),
    ...unexpected.map((name) => `${name} runs too, and the target has no such node`),
  ];
  const chosen = choices.flatMap((choice) => ('problem' in choice ? [] : [choice]));
  if (problems.length === 0) return chosen;
  const names = [...new Set(candidates.map(nameOf))].sort().join(', ');
  throw new InfrastructureError(
    'deploy',
    `the containers with the label ${labelFor(attach)} are not the nodes that were expected: ${problems.join('; ')}`,
    `the containers are named ${names}, and \`nodes\` of your target must return these names; for the reference pipeline, set --replicas; docs/guides/drivers.md explains --attach`,
  );
}

function choose(
  { name: node, ports }: WantedNode,
  candidates: readonly ListedContainer[],
): ChosenContainer | { readonly problem: string } {
  const named = candidates.filter((one) => [nameOf(one), `${nameOf(one)}-${one.Labels[numberLabel]}`].includes(node));
  // A stopped container of the same name is left from an earlier start. It is not a second node.
  const running = named.filter(({ State }) => State === 'running');
  const [first, second] = running.length === 0 ? named : running;
  if (first === undefined) return { problem: `there is no ${node}` };
  const [main] = Object.values(ports ?? {});
  if (ports !== undefined && main === undefined && first.Status?.startsWith('Exited (0)') === true)
    return { node, id: first.Id, hasEnded: true };
  if (first.State !== 'running') return { problem: `${node} is ${first.State}, not running` };
  if (second !== undefined) return { problem: `${node} runs ${running.length} times` };
  const published = first.Ports.flatMap(({ IP = '', PrivatePort, PublicPort, Type }) =>
    Type === 'tcp' && PrivatePort !== undefined && PublicPort !== undefined && reachesLoopback.has(IP)
      ? [{ inside: PrivatePort, published: PublicPort }]
      : [],
  );
  const [port, another] = published;
  // Of several ports, such as a broker's own and that of its console, the target says which one is called.
  const called = published.find(({ inside }) => inside === main);
  if (called !== undefined) return { node, id: first.Id, port: called };
  if (port === undefined && ports !== undefined && main === undefined) return { node, id: first.Id };
  if (main !== undefined && (port === undefined || first.Ports.some(({ PrivatePort }) => PrivatePort === main)))
    return { node, id: first.Id, unpublished: main };
  if (port === undefined)
    return { problem: `${node} has no port published on 127.0.0.1 (ports: ["127.0.0.1:7201:8080"])` };
  if (another !== undefined)
    return {
      problem: `${node} has ${published.length} ports published on 127.0.0.1, and must have only the one it listens on`,
    };
  return { node, id: first.Id, port };
}

/** A port that is published on one of these addresses can be reached at 127.0.0.1. */
const reachesLoopback: ReadonlySet<string> = new Set(['127.0.0.1', '0.0.0.0']);

/** Finds running containers that are named like nodes (`replica-4`), though the target has no such node. */
function unexpectedNodes(candidates: readonly ListedContainer[], wanted: readonly WantedNode[]): readonly string[] {
  const known = new Set(wanted.map(({ name }) => name));
  const roles = [...new Set(wanted.map(({ role }) => role))];
  const running = candidates.filter(({ State }) => State === 'running').map(nameOf);
  return [...new Set(running)].filter((name) => !known.has(name) && roles.some((role) => name.startsWith(`${role}-`)));
}

function nameOf({ Labels, Names, Id }: ListedContainer): string {
  return Labels[serviceLabel] ?? Names[0]?.replace(/^\//, '') ?? Id;
}
