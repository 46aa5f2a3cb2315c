/** The explorer's reader of a real store, beside a connection that stands for the application. */
import path from 'node:path';
import { onTestFinished } from 'vitest';
import type { Change } from '../../checkers/effects/model/change.ts';
import { lineOf } from '../../checkers/effects/model/lines.ts';
import { changesBetween } from '../../harness/learn/effects/changes.ts';
import { Masks } from '../../harness/learn/effects/masks.ts';
import { rememberingAgeing } from '../../harness/system/stores/ageing.ts';
import { openStores } from '../../harness/system/stores/index.ts';
import type { OtherLogin, StoreKind } from '../../harness/system/stores/kind.ts';
import { postgres } from '../../harness/system/stores/postgres/index.ts';
import { createDatabase, freePort, postgresDirectory, serveDatabase, type Variant } from './postgresql.ts';

export const textsOf = (changes: readonly Change[]): string[] =>
  new Masks(() => false).effectsOf(changes).map(lineOf).sort();

export async function open(kind: StoreKind, port: number, setUp: readonly string[], environment = {}) {
  const service = { environment: { MYSQL_DATABASE: 'shop', ...environment }, command: [], port, protocol: kind.name };
  const stores = openStores(() => ({ ...service, url: `http://127.0.0.1:${port}` }), import.meta.filename);
  onTestFinished(() => stores.close());
  const pool = (login?: OtherLogin) => stores.pool({ kind: kind.queriedBy, store: 'db' }, login);
  const run = async (text: string, ...values: unknown[]) => (await pool()).query(text, values);
  for (const statement of setUp) await run(statement);
  const place = { pool, store: 'db', prefix: '', horizonMs: 60_000, isIgnored: () => false };
  const reader = rememberingAgeing(await kind.openReader(place));
  async function changesOf(work: () => Promise<unknown>) {
    const before = await reader.read();
    await work();
    return changesBetween(before, await reader.read());
  }
  const effectsOf = async (text: string, ...values: unknown[]) => textsOf(await changesOf(() => run(text, ...values)));
  const age = async (insert: string) => reader.age(await changesOf(() => run(insert)));
  return { ...reader, reader, port, pool, run, changesOf, effectsOf, age };
}

/** Resolves with its port. */
export async function startPostgres(variant?: Variant): Promise<number> {
  const port = await freePort();
  const data = path.join(await postgresDirectory(), 'data');
  await createDatabase(data, variant);
  await serveDatabase(data, port, variant);
  return port;
}

export async function openPostgres(...setUp: string[]) {
  return open(postgres, await startPostgres(), setUp);
}
