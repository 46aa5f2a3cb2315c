import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { type HistoryReading, readHistoryFile } from '../../core/formats/index.ts';
import { hasSharedData, sharedData } from '../../tests/test-support/needs.ts';
import { type Model, modelNamed, models } from '../models/index.ts';
import { checkLinearizable } from './index.ts';
import type { LinearizabilityOptions } from './result.ts';
import { limits } from './test-support/budgets.ts';

const corpora = sharedData.corpora;
const present = hasSharedData('corpora', 'etcd/verdicts.json');

function verdicts<T>(folder: string): Readonly<Record<string, T>> {
  return JSON.parse(readFileSync(path.join(corpora, folder, 'verdicts.json'), 'utf8'));
}

type Options = Omit<LinearizabilityOptions<unknown>, 'limits'>;

async function verdictOf(
  file: string,
  options: Options,
): Promise<{ readonly verdict: string; readonly reading: HistoryReading }> {
  const reading = await readHistoryFile(path.join(corpora, file));
  const result = checkLinearizable(reading.operations, { ...options, limits });
  if (result.verdict !== 'unknown') return { verdict: result.verdict, reading };
  // The corpora call a history without completed operations valid. This checker says `unknown`, because such a history
  // shows nothing.
  return { verdict: result.reason?.kind === 'vacuous' ? 'vacuous' : `unknown: ${result.summary}`, reading };
}

describe.runIf(present)('real histories get their known verdicts', () => {
  it('for every run against etcd', async () => {
    const expected = verdicts<string>('etcd');
    const found: Record<string, string> = {};
    for (const file of Object.keys(expected))
      found[file] = (await verdictOf(`etcd/${file}`, { model: models['cas-register'] as Model<unknown> })).verdict;
    expect(found).toEqual(expected);
    expect(Object.keys(found)).toHaveLength(
      readdirSync(path.join(corpora, 'etcd')).filter((file) => file.endsWith('.log')).length,
    );
  });

  it('for the histories of MongoDB, RethinkDB and others that are part of Knossos', async () => {
    const initial: Readonly<Record<string, unknown>> = {
      'cas-register': 0,
      'multi-register': { x: 0, y: 0 },
      mutex: undefined,
    };
    const found: Record<string, string> = {};
    const expected: Record<string, string> = {};
    for (const [file, { model, verdict }] of Object.entries(verdicts<{ model: string; verdict: string }>('knossos'))) {
      const result = await verdictOf(`knossos/${file}`, {
        model: modelNamed(model) as Model<unknown>,
        initial: initial[model],
        nilReads: 'any',
      });
      found[file] = result.verdict;
      const hasResults = result.reading.operations.some(
        (operation) => operation.process !== 'nemesis' && operation.type === 'ok',
      );
      expected[file] = hasResults ? verdict : 'vacuous';
    }
    expect(found).toEqual(expected);
    expect(Object.values(found).filter((verdict) => verdict === 'vacuous')).toHaveLength(2);
  });

  it('for the key-value histories, with each key alone and with all keys in one state', async () => {
    const expected = verdicts<string>('kv');
    for (const [file, verdict] of Object.entries(expected)) {
      expect((await verdictOf(`kv/${file}`, { model: models['key-value'] as Model<unknown> })).verdict, file).toBe(
        verdict,
      );
      if (file.startsWith('c50')) continue;
      expect(
        (await verdictOf(`kv/${file}`, { model: models['key-value-store'] as Model<unknown> })).verdict,
        `${file}, unpartitioned`,
      ).toBe(verdict);
    }
  });
});
