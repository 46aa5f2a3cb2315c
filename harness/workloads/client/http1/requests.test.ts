/** Runs workloads against a user's own store, whose API has no compare-and-set. */
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createRecorder, type Operation } from '../../../../core/history/index.ts';
import { registry } from '../../../registry.ts';
import { limit } from '../../generator/test-support/generators.ts';
import { limitedTo, missingIn } from '../../kinds/index.ts';
import { registers } from '../../kinds/registers.ts';
import { clientOf } from '../../kinds/test-support/index.ts';
import { type OperationMeaning, type Outcome, runClients } from '../index.ts';
import { outcomeOf } from './answers.ts';
import type { HttpCall } from './http.ts';
import { callOf, type Requests } from './requests.ts';

const { workloads } = registry;

const requests: Requests = {
  read: ({ key }) => ({
    method: 'GET',
    path: `/kv/${key}`,
    headers: { authorization: 'Bearer key' },
    statuses: { 404: 'ok' },
    accept: (body, status) => (status === 404 ? null : body['held']),
  }),
  write: ({ key, value }) => ({
    method: 'PUT',
    path: `/kv/${key}`,
    body: { held: value },
    statuses: { 423: 'overloaded' },
  }),
};

/** Runs 100 operations against a store that responds to writes with this status. Returns their completions. */
async function drive(given: Requests, writeStatus = 204): Promise<readonly Operation[]> {
  const held = new Map<string, string>();
  const server = createServer((request, response) => {
    let text = '';
    request.on('data', (part) => {
      text += String(part);
    });
    request.on('end', () => {
      const path = request.url ?? '';
      if (request.method === 'PUT') {
        held.set(path, text);
        response.writeHead(writeStatus).end();
      } else if (request.headers.authorization !== 'Bearer key') response.writeHead(401).end();
      else response.writeHead(held.has(path) ? 200 : 404).end(held.get(path));
    });
  });
  onTestFinished(() => void server.close());
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const workload = limitedTo(given, registers);
  const recorder = createRecorder({ now: () => 0 });
  await runClients({
    generator: limit(100, workload.operations(3)),
    concurrency: 4,
    opDeadlineMs: 5000,
    client: clientOf(
      workload,
      [{ node: 'store-1', url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` }],
      given,
    ),
    recorder,
    now: () => 0,
    signal: new AbortController().signal,
  });
  return recorder.operations.filter(({ type }) => type !== 'invoke');
}

const endsOf = (history: readonly Operation[], f: string) =>
  new Set(
    history.filter((operation) => operation.f === f).map(({ type, error }) => [type, error?.code].join(' ').trim()),
  );

describe('a workload over requests of the target', () => {
  it('sends these requests, and leaves out functions for which the target has none', async () => {
    const history = await drive(requests);
    expect(new Set(history.map(({ f, type }) => `${f} ${type}`))).toEqual(new Set(['read ok', 'write ok']));
    expect(history).toHaveLength(100);
    const read = history.filter(({ f }) => f === 'read').map(({ value }) => value);
    expect(read).toContain(null);
    expect(read.some((value) => typeof value === 'number')).toBe(true);
    for (const { value } of history.filter(({ f }) => f === 'write')) expect(value).toEqual(expect.any(Number));
  });

  it('counts a status as a refusal only if the target says so', async () => {
    expect(endsOf(await drive(requests, 423), 'write')).toEqual(new Set(['fail overloaded']));
    expect(endsOf(await drive(requests, 409), 'write')).toEqual(new Set(['info unexpected-response']));
  });

  it('never accepts a missing value as the result of a read', async () => {
    const blind: Requests = {
      ...requests,
      read: ({ key }) => ({ method: 'GET', path: `/kv/${key}`, accept: () => undefined }),
    };
    expect(endsOf(await drive(blind), 'read')).toEqual(new Set(['fail unexpected-response']));
  });

  /** Returns the outcome of one operation if the store responds with this text. */
  const endOf = (given: Requests, f: string, text: string, status = 200): string => {
    const { functions } = limitedTo(given, registers);
    const operation = { f, key: 'r-1', process: 0, value: f === 'read' ? null : f === 'cas' ? [1, 2] : 2 };
    const call: HttpCall = {
      endpoint: { node: 'store-1', url: '' },
      ...callOf((given[f] as Requests[string])(operation), functions[f] as OperationMeaning, operation),
    };
    const { type, value, error } = outcomeOf(call, { status, text }) as Outcome & { error?: { code: string } };
    return `${type} ${error?.code ?? JSON.stringify(value)}`;
  };

  it('accepts a number that the store returns as a string, and rejects values that no client can have written', () => {
    const read: Requests = { read: ({ key }) => ({ method: 'GET', path: `/kv/${key}` }) };
    expect(endOf(read, 'read', '3')).toBe('ok 3');
    expect(endOf(read, 'read', '"3"')).toBe('ok 3');
    expect(endOf(read, 'read', 'null')).toBe('ok null');
    // `{"value":3}` is what a target gets if its definition doesn't say where in the response the value is.
    for (const body of ['{"value":3}', '""', '[3]', 'true', '"three"', '3.5'])
      expect(endOf(read, 'read', body), body).toBe('fail unexpected-response');
  });

  it('counts `false` in a 200 response as a refused cas', () => {
    const given: Requests = {
      write: ({ key }) => ({ method: 'PUT', path: `/kv/${key}` }),
      cas: ({ key }) => ({ method: 'PUT', path: `/kv/${key}`, accept: (body) => body['swapped'] }),
    };
    expect(endOf(given, 'cas', '{"swapped":false}')).toBe('fail cas-mismatch');
    expect(endOf(given, 'cas', '{"swapped":true}')).toBe('ok [1,2]');
    expect(endOf(given, 'write', 'false')).toBe('info unexpected-response');
  });

  it('rejects an `accept` that returns a promise', () => {
    const given: Requests = {
      cas: () => ({
        method: 'PUT',
        path: '/',
        accept: async (body) => {
          await Promise.resolve();
          if (body['swapped'] !== true) throw new Error('it holds another value');
        },
      }),
    };
    expect(endOf(given, 'cas', '{"swapped":false}')).toBe('info unexpected-response');
  });

  it('counts a write with status 202 as indeterminate, unless the target says that it is done', () => {
    const write: Requests = { write: () => ({ method: 'PUT', path: '/' }) };
    const done: Requests = { write: () => ({ method: 'PUT', path: '/', statuses: { 202: 'ok' } }) };
    expect(endOf(write, 'write', '', 202)).toBe('info indeterminate');
    expect(endOf(done, 'write', '', 202)).toBe('ok 2');
  });

  it('is possible only if the target has all requests that the workload needs', () => {
    expect(missingIn(requests, registers)).toEqual([]);
    expect(missingIn({ read: requests['read'] as Requests[string] }, registers)).toEqual(['write']);
    expect(workloads.filter((workload) => missingIn(requests, workload).length === 0).map(({ name }) => name)).toEqual([
      'registers',
      'unique-registers',
    ]);
  });
});
