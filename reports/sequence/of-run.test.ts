import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { loadRules, registry } from '../../harness/registry.ts';
import { runReporters } from '../run-reporters.ts';
import { chargedTwice, directoryWith, jsonLines, request } from '../test-support/checkout.ts';
import { collectingOutput, historyOf, operation, smallInput, smallResult } from '../test-support/small.ts';
import { featuredIn } from './of-run.ts';

describe.each(['invalid', 'unknown'] as const)('the story of a run that is %s', (verdict) => {
  it.each([
    ['list', undefined, /^\s*::|(?!\n)[\p{Cc}\p{Cf}]/mu],
    ['json', undefined, /\n./],
    ['markdown', 'report.md', /^(?! {4}).*<img|\u202e/m],
    ['html', 'report.html', /<img|\u202e/],
  ])('is told by the %s reporter, with users’ text as text', async (name, file, harm) => {
    const input = chargedTwice(verdict, '\u202e<img src=x>\r\n::error::<img src=x>\u001b[2J');
    const out = collectingOutput(input.run.runDirectory);
    expect(await runReporters(registry.reporters, [name], input, out)).toEqual([]);
    const text = file === undefined ? out.printed.join('') : readFileSync(path.join(out.runDirectory, file), 'utf8');
    expect(text).toContain('sent twice');
    expect(text).not.toMatch(harm);
    if (verdict === 'unknown') expect(text).toContain('at check (target.ts:7)');
  });
});

it('finds the requests of an order by its id, and by the key under which it was placed', async () => {
  const runDirectory = directoryWith({
    'traffic.jsonl': jsonLines([
      request(1, 'client->api', 'POST /orders', { idempotencyKey: 'key-1' }),
      request(2, 'client->api', 'POST /orders', { idempotencyKey: 'key-12' }),
      request(3, 'api->pay', 'POST /charges', { key: 'o7' }),
    ]),
  });
  const history = historyOf(operation(0, 0, 4e6, 'ok', { f: 'place-order', key: 'key-1', value: { orderId: 'o7' } }));
  const saga = smallResult({
    verdict: 'invalid',
    evidence: [{ kind: 'violation', summary: '', data: { orderId: 'o7' } }],
  });
  const featured = await featuredIn(
    smallInput({ saga }, { run: { runDirectory }, evidence: { history } }),
    await loadRules(),
  );
  expect(featured?.story?.rows.map(({ text }) => text)).toEqual(['POST /orders', 'POST /charges', 'place-order']);
});
