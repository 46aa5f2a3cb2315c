import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runEntry } from '../../../reports/runs/index.ts';
import { hostile, smallInput, smallResult } from '../../../reports/test-support/small.ts';
import { loadRules, registry } from '../../registry.ts';
import { createListing } from './listing.ts';
import { type RunsServer, serveRuns } from './server.ts';

let root: string;
let server: RunsServer;
const rules = await loadRules();
const lost = smallResult({
  verdict: 'invalid',
  evidence: [
    { kind: 'violation', summary: `Order 7 is gone. It was acknowledged ${hostile}`, data: { clause: 'lost' } },
  ],
});

const runs = () => path.join(root, 'runs');
function file(id: string, name: string, content: unknown): void {
  mkdirSync(path.dirname(path.join(runs(), id, name)), { recursive: true });
  writeFileSync(path.join(runs(), id, name), typeof content === 'string' ? content : JSON.stringify(content));
}
const time = (minute: number): string => `2026-12-21T11-${String(minute).padStart(2, '0')}-00-000Z`;
const iso = (minute: number): string => `2026-12-21T11:${String(minute).padStart(2, '0')}:00.000Z`;

/** The files of a run as earlier versions wrote them, without `summary.json`. */
function olderRun(id: string, minute: number): void {
  const { run, verdict } = smallInput({ shop: lost }, { run: { name: 'shop', startedAtIso: iso(minute) } });
  file(id, 'run.json', { schemaVersion: 1, config: {}, summary: run, evidence: {} });
  file(id, 'verdict.json', verdict);
  file(id, 'faults.json', []);
}

beforeAll(async () => {
  root = mkdtempSync(path.join(tmpdir(), 'serve-'));
  olderRun(`shop/${time(1)}`, 1);
  file(`shop/${time(2)}`, 'run.json', '{"cut": ');
  file(`shop/${time(3)}`, 'begun.json', {});
  const longAgo = new Date(0);
  utimesSync(path.join(runs(), `shop/${time(3)}`, 'begun.json'), longAgo, longAgo);
  const current = smallInput({ saga: smallResult() }, { run: { name: 'shop', startedAtIso: iso(4), bug: hostile } });
  file(`shop/${time(4)}`, 'run.json', {});
  file(`shop/${time(4)}`, 'summary.json', runEntry(current, rules));
  file(`shop/${time(4)}`, 'report.html', '<p>the report</p>');
  file(`shop/${time(4)}`, 'data/report.html', '<script>of a node</script>');
  file(`shop/${time(5)}`, 'begun.json', {});
  file(`shop/${time(5)}`, 'schedule.json', { warmUpMs: 1000, cleanBeforeMs: 1000, faultsMs: 7000, cleanAfterMs: 1000 });
  const operation = (index: number, seconds: number, process: number | string, more: object) =>
    JSON.stringify({ index, time: seconds * 1e9, process, f: 'read', value: null, ...more });
  file(
    `shop/${time(5)}`,
    'history.jsonl',
    `${[
      operation(0, 10, 0, { type: 'invoke' }),
      operation(1, 11, 0, { type: 'ok' }),
      operation(2, 12, 'nemesis', { type: 'info', f: 'kill', value: { fault: 'kill-1', phase: 'inject' } }),
      operation(3, 15, 0, { type: 'invoke' }),
    ].join('\n')}\n{"index": 4, "ti`,
  );
  writeFileSync(path.join(root, 'secret.txt'), 'secret');
  symlinkSync(root, path.join(runs(), 'outside'));
  symlinkSync(`shop/${time(4)}`, path.join(runs(), 'latest'));
  const remembered = { ...runEntry(smallInput({ saga: smallResult() }), rules), startedAt: iso(0), seed: 4711 };
  writeFileSync(path.join(runs(), 'trend.jsonl'), `${JSON.stringify(remembered)}\nnot json\n`);
  server = await serveRuns(runs(), 0, registry);
});
afterAll(async () => {
  await server?.close();
  rmSync(root, { recursive: true });
});

/** `fetch` would tidy up the path, and set the host itself. */
function get(target: string, headers: Readonly<Record<string, string>> = {}, method = 'GET') {
  return new Promise<{ status: number | undefined; headers: NodeJS.Dict<string | string[]>; body: string }>(
    (resolve, reject) => {
      const { hostname, port } = new URL(server.url);
      request({ hostname, port, path: target, headers, method }, (response) => {
        let body = '';
        response.setEncoding('utf8').on('data', (part: string) => {
          body += part;
        });
        response.on('end', () => resolve({ status: response.statusCode, headers: response.headers, body }));
      })
        .on('error', reject)
        .end();
    },
  );
}

describe('the list of runs', () => {
  it('has the newest first, and says what can be said of older, damaged and unfinished runs', async () => {
    const listed = await createListing(runs(), loadRules).all();
    expect(listed.map(({ startedAt, state }) => [startedAt, state.kind])).toEqual([
      [iso(5), 'running'],
      [iso(4), 'finished'],
      [iso(3), 'incomplete'],
      [iso(2), 'damaged'],
      [iso(1), 'finished'],
      [iso(0), 'remembered'],
    ]);
    expect(listed[3]?.state).toMatchObject({ reason: 'run.json is cut off or damaged' });
    expect(listed[4]?.state).toMatchObject({ entry: { headline: 'Order 7 is gone', verdict: 'invalid' } });
  });

  it('notices when a run has ended', async () => {
    const directory = path.join(runs(), `shop/${time(9)}`);
    cpSync(path.join(runs(), `shop/${time(5)}`), directory, { recursive: true });
    const listing = createListing(runs(), loadRules);
    const kind = async () => (await listing.all())[0]?.state.kind;
    expect(await kind()).toBe('running');
    file(`shop/${time(9)}`, 'run.json', {});
    file(
      `shop/${time(9)}`,
      'summary.json',
      runEntry(smallInput({ saga: smallResult() }, { run: { startedAtIso: iso(9) } }), rules),
    );
    expect(await kind()).toBe('finished');
    rmSync(directory, { recursive: true });
  });
});

describe('the server', () => {
  it('shows all runs in a page, and hostile names as text', async () => {
    const { status, body } = await get('/');
    expect(status).toBe(200);
    expect(body).toContain('Order 7 is gone');
    expect(body).toContain('is cut off or damaged');
    expect(body).toContain('4711');
    expect(body).not.toContain('<script>alert(1)');
  });

  it('answers only requests that are made for its own address', async () => {
    const { port } = new URL(server.url);
    for (const host of ['evil.example', `evil.example:${port}`, '127.0.0.1', `127.0.0.1.evil.example:${port}`]) {
      const { status, body } = await get('/', { host });
      expect([host, status]).toEqual([host, 403]);
      expect(body).not.toContain('Order');
    }
    expect((await get('/', { host: `localhost:${port}` })).status).toBe(200);
    expect((await get('/', {}, 'POST')).status).toBe(405);
  });

  it.each([
    '/files/../secret.txt',
    '/files/%2e%2e/secret.txt',
    '/files/..%2fsecret.txt',
    '/files/shop/../../secret.txt',
    '/files/outside/secret.txt',
    '/files/%00',
    '/files/%E0%A4%A',
    '/files/',
    '/files//etc/passwd',
  ])('serves nothing outside the runs directory: %s', async (target) => {
    const { status, body } = await get(target);
    expect(status).toBe(404);
    expect(body).not.toContain('secret');
  });

  it('shows reports as pages that can reach nothing, and files of nodes as text', async () => {
    const own = await get(`/files/shop/${time(4)}/report.html`);
    expect(own).toMatchObject({ status: 200, body: '<p>the report</p>' });
    expect(own.headers['content-type']).toContain('text/html');
    expect(own.headers['content-security-policy']).toContain("default-src 'none'");
    const other = await get(`/files/shop/${time(4)}/data/report.html`);
    expect(other.headers['content-type']).toContain('text/plain');
    expect((await get(`/files/shop/${time(4)}/`)).body).toContain('<a href="data/">data/</a>');
  });

  it('says how a run under way is doing, also while its last line is being written', async () => {
    const state = JSON.parse((await get(`/live?run=shop/${time(5)}`)).body);
    expect(state.share).toBeCloseTo(0.5);
    expect(state.text).toMatch(/^5\.0 s of 10\.0 s · now: kill-1 · .* · 1 ok, 0 failed, 0 unknown/);
    expect(JSON.parse((await get(`/live?run=shop/${time(4)}`)).body)).toEqual({
      ended: true,
      report: `/files/shop/${time(4)}/report.html`,
    });
    expect((await get('/live?run=nowhere')).status).toBe(404);
  });

  it('refuses to compare what is not in its list', async () => {
    expect((await get(`/compare?run=shop/${time(4)}&run=../..`)).status).toBe(404);
  });
});
