import { expect, it } from 'vitest';
import type { StandInCall } from '../../../../../core/contracts/stand-ins.ts';
import { rememberingRoute } from './stand-in-memory.ts';

function call(method: string, path: string, status: number, json: unknown): StandInCall {
  const isEffect = method === 'POST' && status < 300;
  const responseBody = JSON.stringify(json);
  return { standIn: 'pay.example', method, path, headers: {}, body: '', id: '', status, responseBody, isEffect, at: 0 };
}

const charge = (id: string): StandInCall => call('POST', '/charges', 201, { id });
const search = (...found: readonly object[]): StandInCall => call('GET', '/charges?order=1001', 200, found);

it.each([
  ['refuses a charge', [charge('a')], [call('POST', '/charges', 409, {})], 'POST pay.example/charges'],
  ['finds an undone charge', [search(), charge('a')], [search({ id: 'a' })], 'GET pay.example/charges'],
  ['lists undone charges, in vain', [search(), charge('a')], [search({ id: 'a' }), charge('b')], undefined],
  ['is asked for a token once', [call('POST', '/token', 200, {}), charge('a')], [charge('b')], undefined],
])('a stand-in that %s hides effects only if its answer prevents them', (_, first, second, route) => {
  expect(rememberingRoute(first, second)).toBe(route);
});
