/**
 * The web server of `harness serve`. It listens on 127.0.0.1 alone. A foreign web page can make a browser send requests
 * here, also through a name that points to 127.0.0.1, so only requests for this very address are answered. Files
 * outside the runs directory are never served.
 */
import { createReadStream } from 'node:fs';
import { readdir, readFile, realpath, stat } from 'node:fs/promises';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { unescape as unescapePath } from 'node:querystring';
import { pipeline } from 'node:stream/promises';
import { compareRun, comparisonHtml, loadReportClient, upperFirst } from '../../../reports/index.ts';
import { filesPage, messagePage, runsPage, withWayBack } from '../../../reports/runs/index.ts';
import { UsageError } from '../../config/index.ts';
import { type Registry, readRun } from '../../runs/index.ts';
import { createListing } from './listing.ts';
import { followRun, type LiveRun } from './live.ts';

export interface RunsServer {
  /** `http://127.0.0.1:4590/` */
  readonly url: string;
  /** When a page last asked about a run under way. */
  readonly askedAtMs: () => number | undefined;
  /** Has a page got the report of a run that had been under way? */
  readonly hasServedReport: () => boolean;
  close(): Promise<void>;
}

interface Answer {
  readonly status: number;
  readonly type: string;
  readonly body: string;
}

const html = 'text/html; charset=utf-8';
const text = 'text/plain; charset=utf-8';
const json = 'application/json';
/** Pages that the harness wrote. Nodes write files, too, and theirs must not run scripts. */
const ownPages = /^(?:report|compare)\.html$/;
/** Whatever a page contains, it can't load or send anything. */
const noNetwork =
  "default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'; img-src data:; base-uri 'none'; form-action 'none'";

export async function serveRuns(directory: string, port: number, registry: Registry): Promise<RunsServer> {
  const client = await loadReportClient();
  const listing = createListing(directory, registry.loadRules);
  const followed = new Map<string, LiveRun>();
  let hasServedReport = false;
  let askedAtMs: number | undefined;

  const refusal = (status: number, title: string, message: string): Answer => ({
    status,
    type: html,
    body: messagePage(title, message, client),
  });
  const notFound = (what: string): Answer => refusal(404, 'Not found', `There is no ${what} here.`);

  async function live(id: string): Promise<Answer> {
    askedAtMs = Date.now();
    const run = (await listing.all()).find((one) => one.id === id);
    if (run === undefined) return notFound('such run');
    if (run.state.kind !== 'running') {
      const report = run.state.kind === 'finished' && run.state.hasReport ? { report: `/files/${id}/report.html` } : {};
      return { status: 200, type: json, body: JSON.stringify({ ended: true, ...report }) };
    }
    const follower = followed.get(id) ?? followRun(path.join(directory, id));
    followed.set(id, follower);
    return { status: 200, type: json, body: JSON.stringify(await follower.state()) };
  }

  async function compare(ids: readonly string[]): Promise<Answer> {
    const known = new Set((await listing.all()).map(({ id }) => id));
    if (ids.length < 2 || !ids.every((id) => known.has(id))) return notFound('pair of runs like this');
    const runs = [];
    try {
      for (const id of ids) runs.push(compareRun(id, (await readRun(path.join(directory, id), registry)).report, []));
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      const advice = 'A comparison needs all files of both runs, so restore them, or choose another run.';
      return refusal(422, 'These runs can’t be compared', `${upperFirst(error.message)}. ${advice}`);
    }
    const page = await comparisonHtml({ lead: 'Finished runs. Their loads and faults may differ.', runs });
    return { status: 200, type: html, body: withWayBack(page) };
  }

  async function answer({ pathname, searchParams }: URL, response: ServerResponse): Promise<Answer | undefined> {
    if (pathname === '/')
      return { status: 200, type: html, body: runsPage({ directory, runs: await listing.all() }, client) };
    // Browsers ask for it by themselves.
    if (pathname === '/favicon.ico') return { status: 204, type: text, body: '' };
    if (pathname === '/live') return live(searchParams.get('run') ?? '');
    if (pathname === '/compare') return compare(searchParams.getAll('run'));
    if (!pathname.startsWith('/files/')) return notFound('such page');
    const wanted = unescapePath(pathname.slice('/files/'.length));
    const file = await fileInside(directory, wanted);
    if (file === undefined) return notFound('such file');
    if ((await stat(file)).isDirectory()) {
      if (!pathname.endsWith('/')) {
        response.writeHead(308, { location: `${pathname}/` }).end();
        return undefined;
      }
      const entries = await readdir(file, { withFileTypes: true });
      const names = entries.map((entry) => (entry.isDirectory() ? `${entry.name}/` : entry.name)).sort();
      return { status: 200, type: html, body: filesPage(wanted, names, client) };
    }
    const isPage =
      ownPages.test(path.basename(file)) && path.relative(await realpath(directory), file).split(path.sep).length === 3;
    const content = isPage ? [withWayBack(await readFile(file, 'utf8'))] : createReadStream(file);
    response.writeHead(200, {
      'content-type': isPage ? html : text,
      ...(isPage ? { 'content-security-policy': noNetwork } : {}),
    });
    await pipeline(content, response);
    if (isPage && followed.has(path.dirname(wanted))) hasServedReport = true;
    return undefined;
  }

  async function handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    response.setHeader('x-content-type-options', 'nosniff');
    response.setHeader('cross-origin-resource-policy', 'same-origin');
    response.setHeader('cache-control', 'no-store');
    const { port: own } = server.address() as AddressInfo;
    const hosts = [`127.0.0.1:${own}`, `localhost:${own}`];
    const send = ({ status, type, body }: Answer): void =>
      void response.writeHead(status, { 'content-type': type }).end(body);
    if (!hosts.includes(request.headers.host ?? ''))
      return send({ status: 403, type: text, body: `Open http://${hosts[0] ?? ''}/ instead.\n` });
    if (request.method !== 'GET') return send({ status: 405, type: text, body: 'This server only shows runs.\n' });
    try {
      const found = await answer(new URL(request.url ?? '/', `http://${hosts[0] ?? ''}`), response);
      if (found !== undefined) send(found);
    } catch (error) {
      if (response.headersSent) response.destroy();
      else send({ status: 500, type: text, body: `${error instanceof Error ? error.message : String(error)}\n` });
    }
  }

  const server = createServer((request, response) => void handle(request, response));
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    server.listen(port, '127.0.0.1', resolve);
  });
  const { port: chosen } = server.address() as AddressInfo;
  return {
    url: `http://127.0.0.1:${chosen}/`,
    askedAtMs: () => askedAtMs,
    hasServedReport: () => hasServedReport,
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}

/** The real path, if it is inside the directory. A link that leads outside counts as missing. */
async function fileInside(directory: string, wanted: string): Promise<string | undefined> {
  if (wanted.includes('\0')) return undefined;
  const root = await realpath(directory);
  const file = await realpath(path.join(root, wanted)).catch(() => undefined);
  return file?.startsWith(root + path.sep) === true ? file : undefined;
}
