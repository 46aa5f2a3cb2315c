/** Small targets for tests. Each node is a real process that runs a script of a few lines. */

import { requests } from '../../../examples/reference/requests.ts';
import type { DeploymentOptions, Target } from '../../system/index.ts';

export const testDeployment: DeploymentOptions = {
  replicas: 1,
  readQuorum: 1,
  writeQuorum: 1,
  leaseMs: 1000,
  inventoryConsistency: 'linearizable' as const,
};

const listens = `.listen(Number(process.env.PORT), '127.0.0.1');`;

/** Responds with status 200 and the body of the request; to a read, with `{"value":1}`. */
export const serves = `require('node:http').createServer((request, answer) => {
  let text = '';
  request.on('data', (part) => { text += part; }).on('end', () => answer.end(text || '{"value":1}'));
})${listens}`;

/** Is ready and accepts writes, but its responses to reads contain no value. */
export const readsNothing = serves.replace('{"value":1}', '{}');

/** Responds to the first five reads with a value, and to all later ones with status 404. */
export const losesData = `let reads = 0; require('node:http').createServer((request, answer) => {
  const isGone = request.method === 'GET' && request.url !== '/' && ++reads > 5;
  answer.writeHead(isGone ? 404 : 200).end(isGone ? '' : '{"value":1}');
})${listens}`;

/**
 * Serves five requests of clients. Then it responds with status 500, until its data directory has a file `repaired`.
 */
export const breaksDown = `let asked = 0; require('node:http').createServer((request, answer) => {
  const isBroken = request.url !== '/' && ++asked > 5 && !require('node:fs').existsSync(process.env.DATA_DIR + '/repaired');
  let text = '';
  request.on('data', (part) => { text += part; }).on('end', () => answer.writeHead(isBroken ? 500 : 200).end(text || '{"value":1}'));
})${listens}`;

/** Is ready at once, but needs 400 ms for each request of a client. */
export const slow = `require('node:http').createServer((request, answer) =>
  request.url === '/' ? answer.end() : setTimeout(() => answer.end('{"value":1}'), 400))${listens}`;

/** Is ready at once, but never responds to a client. */
export const silent = `require('node:http').createServer((request, answer) => request.url === '/' && answer.end())${listens}`;

/** Crashes at the fifth request of a client. */
export const crashes = `let asked = 0; require('node:http').createServer((request, answer) => {
  if (request.url !== '/' && ++asked === 5) { console.log('heap exhausted'); process.exit(7); }
  answer.end('{"value":1}');
})${listens}`;

/** Runs the script at the first start of the node. Exits at once at every later start. */
export const startsOnlyOnce = (script: string): string => `const fs = require('node:fs');
  const mark = process.env.DATA_DIR + '/started';
  if (fs.existsSync(mark)) { console.log('my data is broken'); process.exit(3); }
  fs.writeFileSync(mark, ''); ${script}`;

/** A target with one node for each script, named by its key. All nodes have the role `service`. */
export function scriptTarget(scripts: Readonly<Record<string, string>>, overrides: Partial<Target> = {}): Target {
  return {
    name: 'scripts',
    description: 'Nodes that run small scripts.',
    files: [],
    nodes: () => Object.keys(scripts).map((name) => ({ name, role: 'service' })),
    calls: () => [],
    clientRole: 'service',
    start: (node, { port, dataDirectory }) => ({
      argv: [process.execPath, '-e', scripts[node.name] ?? ''],
      env: { PORT: String(port), DATA_DIR: dataDirectory },
    }),
    ready: async (_node, url, signal) => (await fetch(url, { signal })).ok,
    classify: () => ({}),
    parseLog: () => undefined,
    requests,
    replicaRole: 'service',
    leader: () => Promise.resolve(undefined),
    unrest: () => Promise.resolve(undefined),
    keysOfInterest: () => [],
    finalReads: async () => ({ orders: [], payments: [], stock: [], events: [], cells: [], readQuorum: 1 }),
    ...overrides,
  };
}
