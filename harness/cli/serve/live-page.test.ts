import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { runEntry } from '../../../reports/runs/index.ts';
import { smallInput, smallResult } from '../../../reports/test-support/small.ts';
import { loadRules, registry } from '../../registry.ts';
import { withLivePage } from './live-page.ts';

it('serves the run while it is under way, and ends only when an open page has its report', async () => {
  const root = mkdtempSync(path.join(tmpdir(), 'live-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const entry = runEntry(smallInput({ a: smallResult() }), await loadRules());
  const id = 'shop/2026-12-21T11-00-00-000Z';
  const write = (name: string, text: string): void => writeFileSync(path.join(root, id, name), text);
  const said: string[] = [];
  const io = { stderr: (text: string) => void said.push(text), isTty: false, signal: new AbortController().signal };
  let url = '';
  let report: Promise<string> | undefined;

  const exitCode = await withLivePage(root, { io, registry } as never, async () => {
    [url = ''] = /http:\S+/.exec(said.join('')) ?? [];
    const ask = async () => (await (await fetch(`${url}live?run=${id}`)).json()) as { readonly report?: string };
    mkdirSync(path.join(root, id), { recursive: true });
    write('begun.json', '{}');
    expect(await ask()).toEqual({ share: 0, text: 'Starting the nodes' });
    write('report.html', 'the report');
    write('summary.json', JSON.stringify(entry));
    write('run.json', '{}');
    report = ask().then(async (state) => (await fetch(new URL(state.report ?? '', url))).text());
    return 3;
  });
  expect(exitCode).toBe(3);
  expect(await report).toBe('the report');
  await expect(fetch(url)).rejects.toThrow();
});
