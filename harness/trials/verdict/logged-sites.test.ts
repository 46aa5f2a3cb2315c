import { expect, it } from 'vitest';
import type { Entry } from './log.ts';
import { withLoggedSites } from './logged-sites.ts';

const sitesAt = (lines: readonly number[]) => lines.map((line) => ({ file: 'Shop.java', line }));
const logged = (request: string, ...lines: number[]): Entry => ({
  is: 'logged',
  atMs: 0,
  journey: 'order',
  seam: `api>db ${request}`,
  kind: request,
  sites: sitesAt(lines),
});

it("takes a logged line unless other requests share it, trials disagree, or a hook has found the seam's", () => {
  const seams = [...'abcde'].map((request) => ({ from: 'api', to: 'db', request }));
  const hooked = { from: 'api', to: 'db', request: 'f', sites: sitesAt([60]) };
  const log = [
    ...[logged('a', 1, 10), logged('b', 1, 20)],
    ...[logged('c', 30), logged('d', 30)],
    ...[logged('e', 50), logged('e', 51), logged('f', 61)],
  ];
  const [journey] = withLoggedSites([{ name: 'order', effects: [], seams: [...seams, hooked] }], log);
  expect(journey?.seams.map(({ sites }) => sites?.[0]?.line ?? 0)).toEqual([10, 20, 0, 0, 0, 60]);
});
