/**
 * Connects an application that shares the network of this machine, as it must on macOS. The harness takes the published
 * ports, and tells callers apart by their processes. Try it: harness explore --network shared -- npx playwright test
 */
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { pipeline } from 'node:stream';
import { InfrastructureError } from '../../../../core/util/infrastructure-error.ts';
import { messageOf } from '../../../../core/util/message-of.ts';
import { freePorts, type NodePlace, openCallers } from '../../../../drivers/index.ts';
import { takeOver } from '../../../../proxy/index.ts';
import { exposureOf, optionValuesOf, takenPorts } from '../../../system/index.ts';
import { clientCaller } from '../client-links.ts';
import type { DeployOptions } from '../options.ts';
import type { Peers, PeersOptions } from '../peers.ts';
import { relayedLinks } from '../relayed-links.ts';
import type { Unfenced } from '../site.ts';
import type { LinkedStandIns } from '../stand-ins.ts';
import { leadOutsideCalls } from './outside-calls.ts';

type Variables = Readonly<Record<string, string>>;

export interface SharedMachine extends Unfenced, Peers {
  /** All variables of a node's command. */
  variablesOf(node: string, own: Variables): Variables;
}

export async function shareMachine(
  options: DeployOptions & PeersOptions,
  standIns: LinkedStandIns,
): Promise<SharedMachine> {
  const { target, driver, plane, nodes, places, note } = options;
  const exposure = exposureOf(target, optionValuesOf(target, options.deployment.targetOptions));
  const {
    application: { processes },
    published,
    withheld,
    allowed,
  } = exposure;
  const taken = await takenPorts(exposure);
  const pidOf = async (node: string): Promise<number | undefined> => (await driver.status(node)).pid;
  const callerOf = await openCallers(options.runId, processes, pidOf).catch((cause: unknown) => {
    throw new InfrastructureError('deploy', `callers can't be told apart: ${messageOf(cause)}`, 'install lsof');
  });
  const linkTo = relayedLinks(options, nodes, options.identityOf);
  /** By a node that runs, since a migration may have other settings than the application. */
  const called = new Set<string>();
  const web = nodes.find(({ role }) => role === target.clientRole)?.name ?? target.clientRole;

  const admit = async ({ to, port, target: inner }: (typeof published)[number], socket: Socket): Promise<void> => {
    const caller = await callerOf(socket);
    if (caller.is === 'stranger') {
      // Such as the team's own worker, which would carry out the run's jobs with real keys.
      options.remark(`a program outside the run called localhost:${port}, and was refused`);
      return void socket.destroy();
    }
    // One that has gone may have left a write. As the test's, that would get no trial.
    const likely = caller.is === 'unknown' && to !== web ? web : clientCaller;
    const from = caller.is === 'node' ? caller.node : likely;
    if (caller.is === 'node' && (await pidOf(from)) !== undefined) called.add(to);
    if (socket.destroyed) return;
    const inbox = standIns.inboxPorts.get(port);
    if (inbox !== undefined) return void pipeline(socket, connect(inbox, '127.0.0.1'), socket, () => undefined);
    if (standIns.names.includes(to)) return standIns.linkTo(to, from, inner).admit(takeOver(socket));
    const { relayed, reachedAt } = places.get(to) as NodePlace;
    if (from === to) pipeline(socket, connect(reachedAt), socket, () => undefined);
    else linkTo(from, to, relayed?.calleeAt(inner) ?? reachedAt).admit(takeOver(socket));
  };

  const moved = new Map<number, number>();
  // A file may publish a port once for IPv4 and once for IPv6.
  for (const one of new Map(published.map((each) => [each.port, each])).values()) {
    const [port = one.port] = taken.includes(one.port) ? await freePorts(1) : [];
    if (port !== one.port) {
      moved.set(one.port, port);
      note(
        `localhost:${one.port} is taken, so variables name port ${port} for ${one.to}; an address in code may reach your server`,
      );
    }
    // So that there is only one lane.
    options.ports?.used.add(one.port);
    await holdPort(options, [one.host, '::1'], port, (socket) => admit(one, socket));
  }

  const variables = new Map<string, (own: Variables) => Variables>();
  for (const from of [...processes, clientCaller]) {
    const detours = new Map<number | string, number>(moved);
    for (const host of standIns.names) detours.set(host, (await standIns.linkTo(host, from).listen()).port);
    const lead =
      from === clientCaller ? undefined : await leadOutsideCalls(options, { from, detours, allowed, standIns });
    variables.set(from, (own) => ({
      ...own,
      ...exposure.variablesFor(detours, own),
      ...lead?.(own),
    }));
  }
  note("there are no network namespaces, so the application writes to your project's real files");
  if (withheld.length > 0) note(`emptied for the run, unless --may-reach names them: ${withheld.join(', ')}`);
  const variablesOf = (node: string, own: Variables): Variables => variables.get(node)?.(own) ?? own;
  const stores = [...new Set(published.map(({ to }) => to))].filter((to) => places.get(to)?.relayed !== undefined);
  return {
    of: () => new Map(),
    hostOf: (node) => node,
    variablesOf,
    variables: variablesOf(clientCaller, {}),
    requireProxied() {
      // The loop also visits what it adds, such as the database behind a pooler.
      for (const node of called)
        if (stores.includes(node)) for (const callee of plane.calleesOf(node)) called.add(callee);
      const missed = stores.filter((store) => !called.has(store));
      if (missed.length === 0) return;
      throw new InfrastructureError(
        'deploy',
        `the application has not called the run's ${missed.join(', ')}, so it may be using one of yours; no fault was made`,
        `let it take that address from its variables; or, if no journey needs it, add --without ${missed.join(',')}`,
      );
    },
  };
}

/** Also while its node is down. Otherwise a server of the team's could take the port, and get the run's requests. */
async function holdPort(
  { atEnd, mistake }: DeployOptions,
  hosts: readonly string[],
  port: number,
  accept: (caller: Socket) => Promise<void>,
): Promise<void> {
  for (const host of hosts) {
    const server = createServer({ allowHalfOpen: true, noDelay: true, pauseOnConnect: true }, (caller) => {
      accept(caller.on('error', () => undefined)).catch((error: unknown) => {
        caller.destroy();
        mistake(`the harness has lost a caller of localhost:${port}: ${messageOf(error)}`);
      });
    });
    atEnd(() => void server.close());
    await once(server.listen(port, host), 'listening').catch((cause: NodeJS.ErrnoException) => {
      if (host === '::1' && ['EADDRNOTAVAIL', 'EAFNOSUPPORT'].includes(cause.code ?? '')) return;
      const advice = cause.code === 'EACCES' ? 'use a port above 1023' : 'stop the program that has it';
      throw new InfrastructureError('deploy', `the run can't take localhost:${port}: ${cause.message}`, advice, {
        cause,
      });
    });
  }
}
