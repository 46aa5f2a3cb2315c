import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { findHistory } from './input.ts';

it('returns why a run was not valid, because the history alone may be valid', async () => {
  const directory = mkdtempSync(path.join(tmpdir(), 'seamproof-check-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const write = (file: string, content: unknown) => writeFileSync(path.join(directory, file), JSON.stringify(content));
  write('history.jsonl', '');
  write('run.json', { config: { workload: 'registers' } });
  expect((await findHistory(directory, ['registers'])).run).toEqual({ workload: 'registers', model: 'cas-register' });
  write('verdict.json', { verdict: 'valid', summary: 'All holds.' });
  expect((await findHistory(directory, ['registers'])).run?.doubt).toBeUndefined();
  write('verdict.json', { verdict: 'unknown', summary: 'Unknown: no read succeeded.' });
  expect((await findHistory(directory, ['registers'])).run?.doubt).toBe('Unknown: no read succeeded.');
});

it('refuses a run of a later format, and says to upgrade', async () => {
  const directory = mkdtempSync(path.join(tmpdir(), 'seamproof-check-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(path.join(directory, 'history.jsonl'), '');
  writeFileSync(path.join(directory, 'run.json'), '{"schemaVersion":3,"config":{"workload":"registers"}}');
  const problem = { happened: expect.stringContaining('has format 3'), advice: expect.stringContaining('upgrade') };
  await expect(findHistory(directory, ['registers'])).rejects.toMatchObject({ problem });
});

it('finds the best file of a test that Jepsen stored, and its binary file if there is no other', async () => {
  const directory = mkdtempSync(path.join(tmpdir(), 'seamproof-check-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  for (const name of ['test.jepsen', 'jepsen.log', 'history.txt', 'history.edn.gz', 'history.edn']) {
    writeFileSync(path.join(directory, name), '');
    expect(await findHistory(directory, ['registers'])).toEqual({ file: path.join(directory, name) });
  }
});

it('names the tests of a Jepsen store, the newest first', async () => {
  const store = mkdtempSync(path.join(tmpdir(), 'seamproof-check-'));
  onTestFinished(() => rmSync(store, { recursive: true }));
  for (const test of ['etcd/20310504T1', 'etcd/20310504T3', 'zk/20310504T2']) {
    mkdirSync(path.join(store, test), { recursive: true });
    writeFileSync(path.join(store, test, 'history.edn'), '');
  }
  const advice = `harness check ${path.join(store, 'etcd/20310504T3')}`;
  const refusal = (tests: string): object => ({
    problem: { happened: expect.stringContaining(`Jepsen store with the tests ${tests}`), advice },
  });
  await expect(findHistory(store, [])).rejects.toMatchObject(
    refusal('etcd/20310504T3, zk/20310504T2, etcd/20310504T1'),
  );
  await expect(findHistory(path.join(store, 'etcd'), [])).rejects.toMatchObject(refusal('20310504T3, 20310504T1'));
});
