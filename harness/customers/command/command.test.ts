import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { Secrets } from '../../../core/secrets/index.ts';
import { temporaryDirectory } from '../../../tests/test-support/whole-run.ts';
import { failureOf } from './failed-test.ts';
import { Forms } from './forms.ts';
import { Pace } from './pace.ts';
import { failedPageData, type Sent, stepsOf } from './steps.ts';
import { commandsIn, named } from './suites/index.ts';
import { testsIn } from './suites/playwright.ts';

const inOrder = (...all: Partial<Sent>[]): Sent[] =>
  all.map((one, receivedAt) => ({ outcome: 'completed', status: 200, ...one, receivedAt }));
const page = { name: 'GET /basket', loadedAs: 'page' } as const;
const data = (name: string, status = 200) => ({ name: `GET /api/${name}`, loadedAs: 'data', status }) as const;
const form = (result: string) => ({ name: 'POST /pay', loadedAs: 'page', answer: { outcome: 'ok', result } }) as const;

describe('the steps of a browser', () => {
  it('are its pages and writes, in whatever order it reads data', () => {
    const sent = inOrder(page, data('news'), { name: 'POST /api/like', loadedAs: 'data' }, data('offers', 404));
    expect(stepsOf(sent).map(({ name }) => name)).toEqual(['GET /basket', 'POST /api/like']);
  });

  it('have only the kind of an answer that varies without faults', () => {
    const forms = new Forms();
    const resultOf = (result: string, isFaultFree: boolean) =>
      forms.steady(stepsOf(inOrder(form(result))), isFaultFree)[0]?.result;
    expect([resultOf('page "Hello Ann"', true), resultOf('page "Sorry"', false)]).toEqual([
      'page "Hello Ann"',
      'page "Sorry"',
    ]);
    expect([resultOf('page "Hello Bob"', true), resultOf('page "Hello Eve"', false)]).toEqual(['page', 'page']);
  });

  it('end with the read at which its test has got stuck', () => {
    const failedIn = (sent: Sent[]) => failedPageData(sent, stepsOf(sent)).map(({ name }) => name);
    expect(failedIn(inOrder(page, data('news', 503), data('offers')))).toEqual(['GET /api/news']);
    expect(failedIn(inOrder(page, data('news', 503), form('page')))).toEqual([]);
  });
});

describe('a command', () => {
  const usual = {
    ownMs: 20_000,
    silenceMs: 100,
    longestSilenceMs: 1000,
    sent: inOrder(page, form('redirect to /thanks')),
  };
  const paceAfter = (run = usual, statedMs?: number) => {
    const pace = new Pace(statedMs);
    pace.learn(run, true);
    return pace;
  };

  it('that fails is quoted with its assertion, unless a request has failed', () => {
    const lastLines = ['^', 'AssertionError [ERR_ASSERTION]: total', '24 !== 12', 'at main', '{', 'code: 1', '}'];
    const failureAfter = (sent: Sent[]) =>
      failureOf({ isSuccess: false, exit: '1', how: 'ended with 1', lastLines }, sent, new Secrets());
    expect(failureAfter(inOrder(page))).toContain('total ⏎ 24 !== 12');
    expect(failureAfter(inOrder(page, data('news', 503)))).toBeUndefined();
  });

  it('gets a deadline by its runs without faults, unless one is stated', () => {
    const paces = [new Pace(undefined), paceAfter(), paceAfter({ ...usual, ownMs: 50 }), paceAfter(usual, 4000)];
    expect(paces.map(({ deadlineMs }) => deadlineMs)).toEqual([120_000, 50_000, 15_000, 4000]);
  });

  it.each([
    ['a browser that got an error page', inOrder(page, form('page')), 5000, true],
    ['the same, before twice its usual pause and a retry are over', inOrder(page, form('page')), 4900, false],
    ['a browser that is only slow', inOrder(page), 9000, false],
    ['a page, which may retry', inOrder(page, { name: 'POST /api/pay', loadedAs: 'data', status: 503 }), 9000, false],
    ['a script, which may retry', inOrder({ name: 'POST /pay', status: 503 }), 9000, false],
  ])('is ended early or not: %s', (_, sent, silenceMs, isEnded) =>
    expect(paceAfter().onlyWaits({ ...usual, sent, silenceMs })).toBe(isEnded),
  );
});

describe('the tests of a suite', () => {
  it('get names that differ', () => {
    const tests = [
      ['pays für 2', 'a'],
      ['buys', 'a'],
      ['buys', 'b.spec.ts'],
      ['支払う', ''],
      ['返金', ''],
    ];
    expect(
      named(tests.map(([title = '', place = '']) => ({ title, place, argv: [] }))).map(({ name }) => name),
    ).toEqual(['pays-fur-2', 'a-buys', 'b-spec-ts-buys', 'test', 'test-2']);
  });

  it('are those that --test names', async () => {
    expect(await commandsIn(['jest', '-t', '^{test}$'], { test: ['pays $&'], only: [] })).toMatchObject([
      { name: 'pays', argv: ['jest', '-t', '^pays $&$'], variables: { SEAMPROOF_TEST: 'pays $&' } },
    ]);
    await expect(commandsIn(['jest'], { test: ['pays'], only: [] })).rejects.toThrow("doesn't use the name");
  });

  describe('of a runner', () => {
    const listing = (...titles: string[]) => [
      { runs: () => true, list: async () => titles.map((title) => ({ title, place: '', argv: ['only', title] })) },
    ];
    const argv = ['pytest', 'test_pay.py'];
    const only = ['test_pay: lost-response'];

    it('stay one journey for the command that repeats a trial of the whole suite, unless a test has that name', async () => {
      expect(await commandsIn(argv, { only }, listing('a', 'b'))).toEqual([{ name: 'test_pay', argv }]);
      expect(await commandsIn(argv, { only }, listing('a', 'test_pay'))).toMatchObject([
        { name: 'a' },
        { argv: ['only', 'test_pay'] },
      ]);
    });

    it('are one journey if there are too many', async () =>
      expect(
        await commandsIn(argv, { only: [] }, listing(...Array.from({ length: 1001 }, (_, at) => `t${at}`))),
      ).toEqual([{ name: 'test_pay', argv, notice: expect.stringContaining('there are 1001') }]));

    it.each([
      [['test_pay'], [{ name: 'test_pay', argv }]],
      [
        ['test_pay', 'b'],
        [{ name: 'a', suite: { name: 'test_pay', mayBeWhole: false } }, { name: 'b' }],
      ],
      [['other'], [{ name: 'a', suite: { mayBeWhole: true } }, { name: 'b' }]],
    ])('are the journeys that an accept file with %j means', async (names, expected) => {
      const directory = temporaryDirectory();
      onTestFinished(directory.remove);
      const acceptFile = path.join(directory.path, 'accepted.yaml');
      writeFileSync(acceptFile, JSON.stringify({ accept: names.map((journey) => ({ journey, because: 'x' })) }));
      expect(await commandsIn(argv, { only: [], acceptFile }, listing('a', 'b'))).toMatchObject(expected);
    });

    it('run alone also if there is only one', async () =>
      expect(await commandsIn(argv, { only }, listing('a'))).toEqual([
        { name: 'test_pay', argv: ['only', 'a'], isOneTest: true },
      ]));

    it('are one journey if it lists none, which the user is told', async () =>
      expect(await commandsIn(['true', 'pytest'], { only: [] })).toEqual([
        { name: 'true', argv: ['true', 'pytest'], notice: expect.stringMatching(/^all tests are one journey/) },
      ]));
  });

  it('of Playwright are each chosen alone, in one project', () => {
    const spec = (title: string, projectName: string, expectedStatus = 'passed') => ({
      title,
      tests: [{ projectName, expectedStatus }],
    });
    const specs = [
      spec('pays (card)', 'chromium'),
      spec('pays (card)', 'firefox'),
      spec('later', 'chromium', 'skipped'),
    ];
    const [test, ...others] = testsIn([{ title: 'shop.spec.ts', suites: [{ title: 'a guest', specs }] }], []);
    const pattern = new RegExp(test?.argv[1]?.slice(1, -1) ?? '');
    const titles = [
      'chromium shop.spec.ts a guest pays (card) @money',
      'firefox shop.spec.ts a guest pays (card)',
      'chromium shop.spec.ts a guest pays (card) twice',
    ];
    expect([others, titles.map((title) => pattern.test(` ${title}`))]).toEqual([[], [true, false, false]]);
  });
});

it.each([
  ['the next test', 'ab', 2, [1, 1]],
  ['a retry with the same body', 'aa', 2, [2]],
  ['a retry with a fresh body', 'ab', 1, [2]],
  ['such a retry before the next test', 'abc', 2, [2, 1]],
])('after a 500, recognises %s', (_, bodies, usualCount, attempts) => {
  const name = 'POST /users';
  const sent = bodies.split('').map(
    (requestDigest, at): Sent => ({
      name,
      requestDigest,
      receivedAt: at,
      outcome: 'completed',
      status: at ? 201 : 500,
    }),
  );
  expect(stepsOf(sent, Array(usualCount).fill(name)).map((step) => step.attempts)).toEqual(attempts);
});
