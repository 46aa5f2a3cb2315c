import { describe, expect, it } from 'vitest';
import type { CheckResult } from '../../core/history/index.ts';
import { defined } from '../../core/util/defined.ts';
import { history } from '../test-support/history.ts';
import { contradictionIn } from './from-evidence.ts';
import { checkPage } from './page.ts';
import { tellStory } from './story.ts';

const operations = history(`
  10 0 invoke write 1
  20 0 ok     write 1
  30 1 invoke write 2
  40 1 ok     write 2
  50 2 invoke read null
  60 2 ok     read 1
`);

const result: CheckResult = {
  verdict: 'invalid',
  question: '?',
  summary: 'Not linearizable.',
  examined: {},
  evidence: [
    { kind: 'violation', summary: 'first', operations: [4, 5], data: { allowed: [2] } },
    {
      kind: 'violation',
      summary: 'core',
      operations: [0, 1, 2, 3, 4, 5],
      data: { core: [2, 3, 4, 5], minimal: true, stateBefore: ['1', '2'] },
    },
    { kind: 'context', summary: 'order', operations: [0, 1, 2, 3], data: { order: [0, 2], state: '2' } },
  ],
};

describe('a violation in a checker’s evidence', () => {
  it('is read from all pieces of evidence', () => {
    const found = contradictionIn(result);
    const story = found === undefined ? undefined : tellStory(found, operations);
    expect(story?.calls.map(({ id, role }) => [id, role])).toEqual([
      [0, 'context'],
      [2, 'core'],
      [4, 'impossible'],
    ]);
    expect(story).toMatchObject({
      impossible: 4,
      minimal: true,
      coreSize: 2,
      allowed: [2],
      orders: [{ calls: [0, 2], earlier: 0, state: '2' }],
    });
  });

  it('is not found if the checker is not invalid, or its evidence names no contradiction', () => {
    expect(contradictionIn({ ...result, verdict: 'unknown' })).toBeUndefined();
    expect(contradictionIn({ ...result, evidence: result.evidence.slice(0, 1) })).toBeUndefined();
    expect(contradictionIn({ ...result, evidence: [] })).toBeUndefined();
  });

  it('can be read from older evidence, which has fewer fields', () => {
    const bare = contradictionIn({
      ...result,
      evidence: result.evidence.slice(0, 2).map(({ data, ...rest }) => ({
        ...rest,
        data: { core: [2, 4], ...(data?.['core'] === undefined ? { core: 'no' } : {}) },
      })),
    });
    expect(bare).toMatchObject({ impossible: 4, core: [2, 4], minimal: false, orders: [] });
  });
});

describe('the page of a check', () => {
  const page = (summary: string, file: string): string => {
    const found = contradictionIn(result);
    const hostile = operations.map((one) =>
      one.f === 'read' && one.type === 'ok' ? { ...one, value: '</svg><script>alert(1)</script>' } : one,
    );
    const story = found === undefined ? undefined : tellStory(found, hostile, { lineOf: (position) => position + 1 });
    return checkPage(
      { verdict: 'invalid', summary, file, facts: { Model: 'register' }, warnings: [], ...defined({ story }) },
      'body{}',
    );
  };

  it('has no script, loads nothing, and shows hostile values as text', () => {
    const text = page('Not linearizable: </p><script>alert(2)</script>', '"><img src=x>');
    expect(text).not.toMatch(/<script|<img|<\/svg><script/);
    expect(text).toContain('&lt;/svg&gt;');
    expect(text).toMatch(/content="default-src 'none'; style-src 'sha256-[^']+'; base-uri 'none'/);
    expect(text).not.toMatch(/(?:src|href)="(?!#)/);
  });

  it('links every bar to its row in the table', () => {
    const text = page('Not linearizable.', 'a.jsonl');
    const links = [...text.matchAll(/class="bar-link" href="#([^"]+)"/g)].map(([, id]) => id);
    expect(links).toEqual(['operation-0', 'operation-2', 'operation-4']);
    for (const id of links) expect(text).toContain(`<tr id="${id ?? ''}"`);
  });

  it('numbers the points of the order and marks the impossible operation once', () => {
    const text = page('Not linearizable.', 'a.jsonl');
    expect([...text.matchAll(/class="point"/g)]).toHaveLength(2);
    expect([...text.matchAll(/class="operation impossible/g)]).toHaveLength(1);
    expect(text).toContain('only 2 possible');
  });
});

it('calls an operation impossible on its own only if the checker found that', () => {
  const pageOf = (core: readonly number[]): string => {
    const story = tellStory({ impossible: 4, core, context: [], minimal: false, orders: [] }, operations);
    return checkPage(
      { verdict: 'invalid', summary: '', file: 'a', facts: {}, warnings: [], ...defined({ story }) },
      '',
    );
  };
  expect(pageOf([4])).toContain('impossible on its own');
  expect(pageOf([])).not.toMatch(/on its own|No order of these/);
});
