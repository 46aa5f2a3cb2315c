import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  type Random,
  randomFrom,
  randomHistory,
} from '../../../../checkers/linearizable/test-support/random-history.ts';
import { vocabularies } from '../../../../checkers/linearizable/test-support/vocabularies.ts';
import { casRegister } from '../../../../checkers/models/register.ts';
import { cases } from '../../../../tests/test-support/cases.ts';
import type { Operation } from '../../../history/operation.ts';
import { readHistoryFile } from '../../index.ts';
import { readColumns, readingOf } from './index.ts';

let directory = '';
beforeAll(() => {
  directory = mkdtempSync(path.join(tmpdir(), 'seamproof-columns-'));
});
afterAll(() => {
  rmSync(directory, { recursive: true });
});

/** Values that are easy to confuse, as they are written in a file. */
const spellings = [
  '0',
  '1',
  '1.0',
  '1e0',
  '-1',
  '-0',
  '1073741823',
  '1073741824',
  '-1073741824',
  '999999999999999',
  '9007199254740993',
  '9007199254740992',
  '123456789012345678901',
  '0.1',
  '9876',
  '10203040',
  '123456789012',
  '1234.5678',
  '12e10',
  'null',
  'true',
  'false',
  '""',
  '"1"',
  '"a"',
  '"\\u0061"',
  '"null"',
  '"é"',
  '"\\n"',
  '"a b, c"',
  '"}"',
  '[0,1]',
  '[0, 1]',
  '[ 0,1 ]',
  '[1,0]',
  '[]',
  '[ ]',
  '[null,null]',
  '[[0,1],2]',
  '[[0, 1],2]',
  '["0",1]',
  '[1,2,3]',
  '["a,b"]',
  '["a","b"]',
  '{"a":1}',
];
const errors = [
  '"timeout"',
  '{"code":"timeout","message":"no answer {"}',
  '{"code":"timeout"}',
  '["a","b"]',
  '{"at":123456789.1234567}',
  '{"id":12345678901234567}',
];

function fieldsOf(operation: Operation, random: Random): Record<string, string> {
  const fields = Object.fromEntries(Object.entries(operation).map(([name, value]) => [name, JSON.stringify(value)]));
  if (random.below(3) === 0) fields['value'] = random.pick(spellings);
  if (random.below(4) === 0) fields['node'] = '"node-1"';
  if (random.below(2) === 0) fields['intended'] = String(random.below(1e6));
  if (operation.type !== 'ok' && random.below(2) === 0) fields['error'] = random.pick(errors);
  return fields;
}

/**
 * What else stands in files. Rare, because the full parser reads a file with one of the worse ones from its beginning.
 */
const oddities: readonly ((line: string, random: Random) => string)[] = [
  (line) => `${line}\r`,
  (line) => line.replaceAll('":', '": ').replaceAll(',"', ', "'),
  (line) => line.replace('"f":', '"f" :'),
  (line) => line.replace('}', ',"value":7}'),
  (line) => line.replace('"process":', '"Process":'),
  (line) => line.replace('"type":"invoke"', '"type":"Invoke"'),
  (line) => line.replace('"type":"ok",', ''),
  (line) => line.replace(/"time":\d+,/, ''),
  (line) => line.replace(/"time":(\d+)/, '"time":$1.5'),
  (line) => line.replace(/"index":(\d+)/, '"index":0$1'),
  (line) => line.replace(/"process":\d+/, '"process":"ada"'),
  (line) => line.replace(/"process":\d+/, '"process":-1'),
  (line) => line.replace('}', ',"time":7}'),
  (line) => line.replace(/("type":"\w+"),/, '$1;'),
  (line) => line.replace(/"time":(\d+)/, '"time":12:4$1'),
  (line) => `${line}\n`,
  (line) => `${line}\n{"process":"nemesis","type":"info","f":"kill","value":"node-1","time":5,"index":1000}`,
  (line) => `${line}\n# a comment`,
  (line) => `${line},`,
  (line) => line.slice(0, -4),
];

function fileOf(random: Random): string {
  const vocabulary = vocabularies['cas-register'];
  const history = randomHistory(casRegister, vocabulary, random, {
    calls: 1 + random.below(8),
    processes: 3,
    distinctTimes: random.below(4) > 0,
  });
  const hasKeys = random.below(3) === 0;
  const hasIndexes = random.below(3) > 0;
  const lines = history.map((operation) => {
    const { index, ...rest } = fieldsOf(operation, random);
    const fields = {
      ...(hasIndexes ? { index } : {}),
      ...rest,
      ...(hasKeys ? { key: random.pick(['"x"', '"y"', '1', '"1"', 'null']) } : {}),
    };
    const line = `{${Object.entries(fields)
      .map(([name, value]) => `"${name}":${value}`)
      .join(',')}}`;
    return random.below(20) === 0 ? random.pick(oddities)(line, random) : line;
  });
  const text = lines.join('\n') + random.pick(['', '\n', '\n', '\n\n']);
  return random.pick([
    (given: string) => given,
    (given: string) => given,
    (given: string) => given.slice(0, -random.below(9)),
  ])(text);
}

/** The reading, or why there is none. */
async function outcomeOf(read: () => unknown): Promise<unknown> {
  try {
    return await read();
  } catch (error) {
    return String(error);
  }
}

it('gives the same operations, order and warnings as the full parser, or leaves the file to it', async () => {
  const file = path.join(directory, 'history.jsonl');
  let own = 0;
  const seeds = cases(4_000);
  for (const seed of seeds) {
    const text = fileOf(randomFrom(seed));
    writeFileSync(file, text);
    const columns = readColumns(file);
    if (columns === undefined) continue;
    own++;
    expect(await outcomeOf(() => readingOf(columns)), `seed ${seed}:\n${text}`).toEqual(
      await outcomeOf(() => readHistoryFile(file)),
    );
  }
  expect(own).toBeGreaterThan(seeds.length / 5);
});

it('reads files that are longer than its buffer, and more lines than it expected', async () => {
  const file = path.join(directory, 'long.jsonl');
  const line = (index: number, more = ''): string =>
    `{"index":${index},"time":${index * 10 + 1},"process":${(index % 2000) >> 1},"type":"${index % 2 === 0 ? 'invoke' : 'ok'}","f":"write","value":"v${index >> 1}"${more}}`;
  const long = Array.from({ length: 8000 }, (_, index) => line(index, `,"node":"${'n'.repeat(200)}"`));
  const short = Array.from({ length: 40_000 }, (_, index) => line(8000 + index, index === 30_000 ? ',"key":"x"' : ''));
  writeFileSync(file, [...long, ...short].join('\n'));
  const columns = readColumns(file);
  expect(columns?.length).toBe(48_000);
  expect(columns && readingOf(columns)).toEqual(await readHistoryFile(file));
});

it('leaves other kinds of files to the full parser', () => {
  const file = path.join(directory, 'other');
  for (const text of [
    '',
    '\n',
    '[{"type":"invoke"}]',
    '{:type :invoke}',
    '\uFEFF{"process":1,"type":"invoke","f":"read"}\n',
    'time,process\n',
  ]) {
    writeFileSync(file, text);
    expect(readColumns(file), text).toBeUndefined();
  }
});
