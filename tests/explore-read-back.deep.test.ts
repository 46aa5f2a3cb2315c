/** Reads are sent again after each trial, on a real service with a cache in memory and a log of requests. */
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { explored } from './test-support/explored.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';

const target = path.join(import.meta.dirname, 'read-back/target.ts');
const command = [path.join(import.meta.dirname, 'read-back/pay.sh')];
const lostUpdate = 'lost-response api>db UPDATE orders';
const broken = { target, targetOption: 'MISTAKE=keeps-cache' };

describe.runIf(hasOwnNetworksAnd('psql'))('a service with a cache', () => {
  it.each([
    ['a journey', {}],
    ['a command', { command, readBack: '/search/$SEAMPROOF_ID' }],
  ])('is invalid for %s if it keeps the cache after a lost response', async (_, source) => {
    const { verdict, summary, endings } = await explored({ ...broken, ...source, only: `pay: ${lostUpdate}` });
    expect([verdict, endings.map(({ kind }) => kind)], summary).toEqual(['invalid', ['stale']]);
    expect(endings[0]?.summary).toContain('GET /orders/:id shows status=new instead of paid');
    const names = ['GET /orders/:id', 'GET /search/:id'].map((name) => expect.objectContaining({ name }));
    expect(endings[0]?.seen).toMatchObject({ readBack: { reads: expect.arrayContaining(names) } });
  });

  it.each([
    ['a journey', {}],
    ['a command', { command, readBack: '/search/$SEAMPROOF_ID' }],
  ])('is valid for %s if it drops the cache, and asks nothing about its log', async (_, source) => {
    const only = ['INSERT', 'UPDATE', 'SELECT'].map((verb) => `pay: lost-re* api>db ${verb} orders`);
    const { verdict, summary, notCompared } = await explored({ target, ...source, only });
    expect(verdict, summary).toBe('valid');
    expect(notCompared).toContainEqual({ name: 'access_log', why: 'a plain read changes it' });
  });

  it('comes to rest although each request of a failing check is logged', async () => {
    const { verdict, summary, endings } = await explored({ ...broken, only: `checked: ${lostUpdate}` });
    expect([verdict, endings.map(({ kind }) => kind)], summary).toEqual(['invalid', ['check']]);
  });
});
