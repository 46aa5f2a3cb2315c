/**
 * The relay: it runs in the network of one node, takes the connections that arrive there, and carries them to the
 * harness and back over its standard input and output. When its input ends, it removes its rules.
 */

import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { connect, createServer, Socket } from 'node:net';
import { networkInterfaces } from 'node:os';
import { messageOf } from '../../../core/util/message-of.ts';
import { serveNames } from '../../networks/name-server.ts';
import { procIds } from '../../process-table.ts';
import { dumpAmong } from '../../stacks/dump.ts';
import { runtimeAmong } from '../../stacks/runtimes.ts';
import { findSqlite } from '../../volumes/find-sqlite.ts';
import { Lister } from '../../volumes/lister.ts';
import { splice } from '../splice.ts';
import { Tunnel } from '../tunnel.ts';
import type { TunnelSocket } from '../tunnel-socket.ts';
import type { Call, Question, RelaySettings, UnknownName } from '../wishes.ts';
import { confinement, decode, encodedNet, relayPort, relayRules } from './rules.ts';
import { addLastingTable, addTable, listTable, removeAllTables, removeTable, run, tryTable } from './tables.ts';

const interfaces = Object.values(networkInterfaces())
  .flatMap((addresses) => addresses ?? [])
  .filter(({ internal, family }) => !internal && family === 'IPv4');
const own = interfaces.map(({ address }) => address);
const relayTable = 'seamproof_relay';
let watchdog: NodeJS.Timeout | undefined;
let intercepts = false;
const sockets = new Set<Socket>();
/** By root. */
const listers = new Map<string, Lister>();
let isEnding = false;

// Node.js writes to a pipe synchronously. If the harness stopped reading, no timer could end the relay.
const output = new Socket({ fd: 1, readable: false });

const tunnel = new Tunnel({
  side: 'relay',
  write: (bytes) => void output.write(bytes),
  accept: (wish, socket) => serve(wish as Call | Question, socket),
});

function serve(wish: Call | Question, socket: TunnelSocket): void {
  if (wish.does === 'call') {
    const { from, host, port } = wish;
    const posing = intercepts ? { localAddress: from.replace(/^\d+/, '127') } : {};
    const callee = connect({
      host,
      port,
      ...posing,
      allowHalfOpen: true,
      noDelay: true,
    });
    splice(tracked(callee), socket);
    callee.on('connect', () => socket.confirm());
    return;
  }
  socket.confirm();
  answer(wish).then(
    (text) => socket.resume().end(text),
    (error: unknown) => socket.fail(messageOf(error).slice(0, 2000)),
  );
}

async function answer(question: Question): Promise<string> {
  switch (question.does) {
    case 'greet':
      if (question.silenceMs !== undefined) watchdog ??= setTimeout(end, question.silenceMs);
      return '';
    case 'intercept':
      return intercept(question);
    case 'list-ports':
      return JSON.stringify(listeningPorts());
    case 'list-files':
      return JSON.stringify(listerOf(question.root, question.leftOut).list());
    case 'find-sqlite':
      return JSON.stringify(findSqlite(question.root, question.leftOut));
    case 'find-runtime':
      return runtimeAmong(procIds())?.runtime ?? '';
    case 'dump-stacks':
      return dumpAmong(procIds(), question.runtime);
    case 'try-rules':
      return tryTable(question.for === 'calls' ? relayRules(own, false) : 'chain lose { counter drop; }');
    case 'add-table':
      return addTable(question.name, question.body, watchdog !== undefined);
    case 'list-table':
      return listTable(question.name);
    case 'remove-table':
      return removeTable(question.name);
  }
}

function listerOf(root: string, leftOut: readonly string[]): Lister {
  const lister = listers.get(root) ?? new Lister(root, leftOut);
  listers.set(root, lister);
  return lister;
}

async function intercept({ acceptsAll, confinedWithout, nameServer }: RelaySettings): Promise<string> {
  // If the port can't be bound, look-ups fail just as fast. Only their names are not reported.
  if (nameServer !== undefined)
    await serveNames({ host: nameServer, namesFor: () => undefined, onUnknown }).catch(() => undefined);
  const server = createServer({ allowHalfOpen: true, noDelay: true }, arrive);
  await once(server.listen({ port: relayPort, host: '0.0.0.0', backlog: 4096 }), 'listening');
  await run(['ip', 'route', 'replace', 'local', encodedNet, 'dev', 'lo']);
  intercepts = true;
  const networks = interfaces.flatMap(({ cidr }) => cidr ?? []);
  if (confinedWithout !== undefined)
    await addLastingTable('seamproof_confined', confinement(networks, confinedWithout));
  await addTable(relayTable, relayRules(own, acceptsAll), watchdog !== undefined);
  return (await resetOpenConnections()) ? '' : 'half-open';
}

/**
 * The rules reset a connection from before only for the end that speaks next, so a consumer that only listens would go
 * on waiting. Resolves with `false` if the kernel or the image can't do better.
 */
async function resetOpenConnections(): Promise<boolean> {
  const served = own.flatMap((address) => listeningPorts().map((port) => `src ${address}:${port}`)).join(' or ');
  const callers = async (...flags: string[]): Promise<readonly string[]> =>
    (await run(['ss', ...flags, '--tcp', '--numeric', '--no-header', 'state', 'established', served])).match(
      /\S+(?= *$)/gm,
    ) ?? [];
  if (served === '') return true;
  try {
    const before = await callers();
    await callers('--kill');
    return !(await callers()).some((caller) => before.includes(caller));
  } catch {
    return false;
  }
}

function onUnknown(_caller: string, name: string): void {
  const report: UnknownName = { does: 'report-name', name };
  tunnel
    .socket()
    .open(report)
    .on('error', () => undefined)
    .resume()
    .end();
}

/** Also those of a relay that was killed in this network. */
function removeRules(): void {
  removeAllTables(relayTable);
  spawnSync('ip', ['route', 'del', 'local', encodedNet, 'dev', 'lo']);
}

function tracked(socket: Socket): Socket {
  sockets.add(socket);
  return socket.on('close', () => sockets.delete(socket));
}

/** Once the rules are gone, no reset could reach the callers, and their idle connections would hang. */
function end(): void {
  isEnding = true;
  for (const socket of sockets) {
    if (socket.connecting || socket.writableEnded) socket.destroy();
    else socket.resetAndDestroy();
  }
  setImmediate(() => process.exit());
}

function arrive(caller: Socket): void {
  const { remoteAddress: from, localAddress } = caller;
  // It was reset before it was accepted.
  if (from === undefined || localAddress === undefined || isEnding) {
    caller.on('error', () => undefined).resetAndDestroy();
    return;
  }
  const { index, port } = decode(localAddress);
  splice(tracked(caller), tunnel.socket().open({ does: 'call', from, host: own[index] ?? '', port } satisfies Call));
}

/** Without those that listen on the loopback interface alone, such as the engine's name server. */
function listeningPorts(): readonly number[] {
  const listening = /^ *\d+: ([0-9A-F]+):([0-9A-F]{4}) \S+ 0A /gm;
  const found = ['/proc/net/tcp', '/proc/net/tcp6']
    .filter((file) => existsSync(file))
    .flatMap((file) => [...readFileSync(file, 'utf8').matchAll(listening)])
    .filter(([, address = '']) => !/7F$|^0{24}01000000$/.test(address))
    .map(([, , port = '']) => Number.parseInt(port, 16));
  return [...new Set(found)].filter((port) => port !== relayPort);
}

process.stdin.on('data', () => watchdog?.refresh());
process.stdin.on('data', tunnel.feed).on('close', end);
output.on('error', end);
process.on('SIGTERM', end).on('exit', removeRules);
