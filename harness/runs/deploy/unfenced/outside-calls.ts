/**
 * Leads a process to the stand-ins where names can't: by `HTTPS_PROXY`, and in Node.js, which ignores that, by a module
 * that is loaded first. Both refuse other outside hosts. They are no fence, since a client may use neither.
 */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import path from 'node:path';
import { pipeline } from 'node:stream';
import type { Detours } from '../../../system/index.ts';
import type { DeployOptions } from '../options.ts';
import { type LinkedStandIns, outsideOf } from '../stand-ins.ts';

type Variables = Readonly<Record<string, string>>;

interface Calls {
  readonly from: string;
  readonly detours: Detours;
  /** Outside hosts. */
  readonly allowed: readonly string[];
  readonly standIns: LinkedStandIns;
}

/** `net.connect` passes its arguments on as one array. TLS has taken the name of the server by then. */
const preloadFor = ({ detours, allowed }: Calls): string => String.raw`
const { Socket } = require('node:net');
const detours = new Map(${JSON.stringify([...detours])});
const allowed = ${JSON.stringify(allowed)};
const { connect } = Socket.prototype;
Socket.prototype.connect = function (...given) {
  const [first, ...rest] = given.flat();
  const options = typeof first === 'object' ? first : { port: first, host: rest.find((one) => typeof one === 'string') };
  const host = (options?.host || 'localhost').toLowerCase();
  const isLocal = /^(?:(?:.*\.)?localhost|127\.[\d.]+|0\.0\.0\.0|::1?)$/.test(host);
  const port = detours.get(isLocal ? Number(options?.port) : host);
  if (options?.path || (!port && (isLocal || allowed.includes(host)))) return connect.apply(this, given);
  const message = host + ' is outside the run; give it a stand-in, or add --may-reach ' + host;
  const lookup = (_host, _options, done) => setImmediate(done, Object.assign(new Error(message), { code: 'ENOTFOUND' }));
  const instead = port ? { host: '127.0.0.1', port } : { host: 'outside.invalid', lookup };
  return connect.call(this, { ...options, ...instead }, rest.find((one) => typeof one === 'function'));
};
`;

/** Resolves with a function from the variables of a command to those that it gets on top. */
export async function leadOutsideCalls(options: DeployOptions, calls: Calls): Promise<(own: Variables) => Variables> {
  const { from, detours, allowed, standIns } = calls;
  const { onUnknownName } = outsideOf(options);
  const isKnown = (host: string, caller: Socket): boolean => {
    if (detours.has(host)) return true;
    onUnknownName(from, host);
    caller.destroy();
    return false;
  };
  const server = createServer((asked, response) => {
    const { method, headers, socket } = asked;
    const url = URL.parse(asked.url ?? '');
    if (!isKnown(url?.hostname ?? '', socket) || url === null) return;
    const to = { host: '127.0.0.1', port: detours.get(url.hostname), path: url.pathname + url.search, agent: false };
    const passed = request({ ...to, method, headers }, (got) =>
      pipeline(got, response.writeHead(got.statusCode ?? 502, got.headers), () => undefined),
    );
    asked.pipe(passed.on('error', () => socket.destroy()));
    response.on('close', () => passed.destroy());
  });
  server.on('connect', ({ url = '' }, caller: Socket) => {
    const [host = '', port] = url.toLowerCase().split(':');
    if (
      !isKnown(
        host,
        caller.on('error', () => undefined),
      )
    )
      return;
    caller.write('HTTP/1.1 200 OK\r\n\r\n');
    standIns.linkTo(host, from, Number(port)).admit(caller);
  });
  options.atEnd(() => server.close().closeAllConnections());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const proxy = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const usual = {
    http_proxy: proxy,
    https_proxy: proxy,
    no_proxy: ['localhost', '127.0.0.1', '::1', ...allowed].join(','),
  };
  const file = path.resolve(options.runDirectory, 'data', `.${from}.cjs`);
  writeFileSync(file, preloadFor(calls));
  return ({ NODE_OPTIONS = '' }) => ({
    ...usual,
    ...Object.fromEntries(Object.entries(usual).map(([name, value]) => [name.toUpperCase(), value])),
    NODE_OPTIONS: `--require ${JSON.stringify(file)} ${NODE_OPTIONS}`.trim(),
  });
}
