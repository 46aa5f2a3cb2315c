/**
 * The API of one namespace, through the user's `kubectl proxy`. So every way of logging in works, and the proxy itself
 * refuses all paths of other namespaces.
 */
import { execFile, spawn } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { Agent, request, WebSocket } from 'undici';
import { within } from '../../core/util/deadline.ts';
import { InfrastructureError } from '../../core/util/infrastructure-error.ts';
import { messageOf } from '../../core/util/message-of.ts';

export interface Place {
  readonly context: string;
  readonly namespace: string;
}

/** The API server has understood a request, and said no. */
export class Refusal extends Error {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

/** Paths are relative to the namespace. */
export interface Api extends Place {
  ask<Answer>(method: string, path: string, body?: object): Promise<Answer>;
  stream(path: string): Promise<Readable>;
  socket(path: string): WebSocket;
  close(): void;
}

export const accessReviews = '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews';
const answerWithinMs = 20_000;
/** Its input ends also when the harness is killed. `kill 0` is for the process group that it has to itself. */
const untilInputEnds = 'exec 3<&0; (read _ <&3; rm -rf "$0"; kill 0) >/dev/null 2>&1 & exec kubectl "$@"';

/** Is asked once, so that a `kubectl config use-context` in mid-run can't lead to another cluster. */
export async function chooseContext(given: string | undefined): Promise<string> {
  const words = given === undefined ? ['current-context'] : ['get-contexts', '--output=name', '--', given];
  try {
    return (await promisify(execFile)('kubectl', ['config', ...words], { timeout: answerWithinMs })).stdout.trim();
  } catch (cause) {
    const { code, stderr = '' } = cause as { readonly code?: unknown; readonly stderr?: string };
    if (code === 'ENOENT')
      throw new InfrastructureError('deploy', 'the driver kubernetes needs kubectl', 'install it, and put it in PATH');
    const advice = '`kubectl config get-contexts` lists them, and --kube-context chooses one';
    throw new InfrastructureError('deploy', `kubectl has no such context: ${stderr.trim()}`, advice, { cause });
  }
}

export async function openApi({ context, namespace }: Place): Promise<Api> {
  // Only its owner can enter it. That matters, because the socket acts with the user's rights.
  const folder = mkdtempSync(path.join(tmpdir(), 'seamproof-'));
  const socketPath = path.join(folder, 'api');
  const base = `/api/v1/namespaces/${namespace}/`;
  const flags = [`--unix-socket=${socketPath}`, `--accept-paths=^${base},^${accessReviews}$`, '--reject-paths=^$'];
  // Ctrl-C must not end it before the faults are healed.
  const proxy = spawn('sh', ['-c', untilInputEnds, folder, 'proxy', `--context=${context}`, ...flags], {
    detached: true,
  });
  let complaint = '';
  proxy.stderr.on('data', (bytes: Buffer) => {
    complaint = (bytes.toString().trim().split('\n').at(-1) ?? '').replace(/^[EWI]\d{4} [^\]]*\] /, '');
  });
  const unreachable = (cause: unknown): InfrastructureError =>
    new InfrastructureError(
      'deploy',
      `the cluster of the context ${context} can't be reached: ${messageOf(cause) || complaint}`,
      `kubectl --context ${context} --namespace ${namespace} get pods`,
      { cause },
    );
  const started = new Promise((resolve, reject) => {
    proxy.stdout.on('data', resolve);
    proxy.on('error', reject).on('close', () => reject(new Error(complaint)));
  });
  await within(answerWithinMs, started).catch((cause: unknown) => {
    proxy.stdin.destroy();
    throw unreachable(cause);
  });
  const dispatcher = new Agent({ connect: { socketPath }, headersTimeout: answerWithinMs });
  const urlOf = (relative: string): URL => new URL(relative, `http://localhost${base}`);
  const send = async (method: string, to: string, bodyTimeout: number, content?: object): Promise<Readable> => {
    const headers = { 'content-type': `application/${method === 'PATCH' ? 'strategic-merge-patch+' : ''}json` };
    const sent = content && { headers, body: JSON.stringify(content) };
    const { statusCode, body } = await request(urlOf(to), { method, dispatcher, bodyTimeout, ...sent }).catch(
      (cause: unknown) => Promise.reject(unreachable(cause)),
    );
    if (statusCode < 300) return body;
    const said = await body.text();
    const message = said.startsWith('{') ? (JSON.parse(said) as { readonly message: string }).message : said.trim();
    throw statusCode >= 500 || statusCode === 401 ? unreachable(message) : new Refusal(statusCode, message);
  };
  return {
    context,
    namespace,
    ask: async <Answer>(method: string, to: string, body?: object) =>
      JSON.parse(await text(await send(method, to, answerWithinMs, body))) as Answer,
    stream: (to) => send('GET', to, 0),
    socket: (to) => new WebSocket(urlOf(to), { protocols: 'v4.channel.k8s.io', dispatcher }),
    close() {
      void dispatcher.destroy();
      proxy.stdin.destroy();
    },
  };
}
