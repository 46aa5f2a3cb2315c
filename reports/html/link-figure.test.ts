import { expect, it } from 'vitest';
import type { RoleLink } from '../../core/evidence/link-load.ts';
import type { CheckResult } from '../../core/history/index.ts';
import { hostile, smallInput, smallResult } from '../test-support/small.ts';
import { drawMarks } from './lanes/marks.ts';
import { reportPage } from './page.ts';

const counts = (before: number, during: number): readonly number[] =>
  Array.from({ length: 20 }, (_, second) => (second < 10 ? before : during));

function linkTo(to: string, requests = 2, failed = 0): RoleLink {
  return { from: 'api', to, requests: counts(2, requests), failed: counts(0, failed), failedConnects: [], broken: [] };
}

function pageOf(
  links: readonly RoleLink[] | undefined,
  checkers: Record<string, CheckResult> = {},
  arrived = counts(2, 2),
): Promise<string> {
  const windows = [
    { name: 'clean-before', from: 0, to: 10e9 },
    { name: 'faults', from: 10e9, to: 20e9 },
  ] as const;
  const customers = { arrived, served: counts(2, 0) };
  const evidence = { windows, ...(links && { linkLoad: { customers, links } }) };
  return reportPage(smallInput(checkers, { evidence }), { script: '', style: '' }, [], {});
}

const topOf = (page: string): string => page.slice(0, page.indexOf('<section'));
const calleesIn = (part: string) => [...part.matchAll(/lane-name">api → (\w+)/g)].map(([, to]) => to);
const links = [linkTo('backlog', 90), linkTo('down', 2, 2), linkTo('retried', 16, 14)];

it.each(['valid', 'invalid'] as const)('begins a run that is %s with its most amplified link', async (verdict) => {
  const top = topOf(await pageOf(links, { set: smallResult({ verdict }) }));
  expect(calleesIn(top)).toEqual(['retried']);
  expect(top).toContain('usually 2/s, peak 16/s');
});

it.each([
  ['valid', 'context'],
  ['invalid', 'violation'],
] as const)('begins a storm that is %s with the link that its checker names', async (verdict, kind) => {
  const summary = 'About the storm.';
  const storms = smallResult({ verdict, summary, evidence: [{ kind, summary, data: { from: 'api', to: 'down' } }] });
  const top = topOf(await pageOf(links, { effects: smallResult(), storms }));
  expect(calleesIn(top)).toEqual(['down']);
  expect(top).toContain('50.0 % served');
  expect(top).toContain('About the storm');
});

it('draws retries above the first tries, and takes no further customers for retries', async () => {
  const bandsIn = async (link: RoleLink, arrived?: readonly number[]) =>
    [...topOf(await pageOf([link], {}, arrived)).matchAll(/<path class="retried"[^>]* d="([^"]*)"/g)].map(([, d]) => d);
  const [band = ''] = await bandsIn(linkTo('retried', 16, 16));
  // The lane is 76 px high, of which 66 stand for 16 requests. The first two of those are first tries.
  expect(band).toMatch(/V10H.*V67\.8H/);
  expect(await bandsIn(linkTo('down', 2, 2))).toEqual([]);
  expect(await bandsIn(linkTo('surge', 16, 16), counts(2, 16))).toEqual([]);
});

it('draws each of twenty links, and repeats the customers between them', async () => {
  const page = await pageOf(Array.from({ length: 20 }, (_, at) => linkTo(`s${at}`)));
  const section = page.slice(page.indexOf('<section id="links"'));
  expect(new Set(calleesIn(section)).size).toBe(20);
  expect(section.match(/lane-name">Customers/g)).toHaveLength(2);
});

it('keeps a name as text, and has no graphs for a run from before links were counted', async () => {
  expect(await pageOf([linkTo(hostile)])).not.toMatch(/<img|NaN/);
  expect(await pageOf(undefined)).not.toContain('id="links"');
});

it('draws steps to scale, with their interruptions', async () => {
  const rows = [0, 0, 10, 10, null, 5, 5].map((value, at) => ({ at, value }));
  const scales = { span: [0, 10], domain: [0, 10], kind: 'linear', heightPx: 50 } as const;
  const drawn = await drawMarks([{ name: 'a', shape: 'steps', rows }], scales);
  expect(drawn.get('a')).toBe('M0,50H2000V10H3000V10M5000,30H6000V30');
});

it('draws the worst link above the details of a violation', async () => {
  const set = smallResult({ verdict: 'invalid', evidence: [{ kind: 'violation', summary: 'A value is lost.' }] });
  const page = await pageOf(links, { set });
  expect(calleesIn(page.slice(0, page.indexOf('See it again')))).toEqual(['retried']);
});
