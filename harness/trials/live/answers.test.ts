/** What a person's answers make of an exploration, and what the explorer says of crashes and repairs. */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { questionsOf } from '../../../core/evidence/exploration.ts';
import { temporaryDirectory } from '../../../tests/test-support/whole-run.ts';
import { refuseImpossible } from '../../plan/selection.ts';
import { readRulings } from '../../rulings/index.ts';
import { lateChangesIn } from '../verdict/late-changes.ts';
import { rejudge } from '../verdict/rejudge.ts';
import { plainShop } from './test-support/blueprints.ts';
import { type Explored, exploredIn, exploreSimulated, lostCharge, madeIn } from './test-support/index.ts';

const directory = temporaryDirectory();
afterAll(() => directory.remove());

function rulingsIn(text: string) {
  const file = path.join(directory.path, 'accepted.yaml');
  writeFileSync(file, text);
  return readRulings(file);
}

async function judgedAgain({ log }: Explored, acceptFile: string) {
  const { verdict, summary } = await exploredIn(rejudge(JSON.parse(JSON.stringify(log)), rulingsIn(acceptFile), ''));
  return `${verdict}: ${summary}`;
}

describe('a stored exploration', () => {
  const rulings = readRulings('');

  it('asks once about each cause, and is valid after the answers', async () => {
    const noise = ['attempt log', 'attempt counter', 'pooled column'] as const;
    const found = await exploreSimulated({ ...plainShop, noise }, { rulings });
    const names = questionsOf(found).map(({ name }) => name);
    expect([found.endings, names.toSorted()]).toEqual([[], ['attempts', 'orders.backend']]);
    expect(found.notices).toContain('orders.attempts differs after a fault, but is only the trace of a retry');
    const answers = names.map((name) => `  ${name}: bookkeeping`);
    expect(await judgedAgain(found, ['ignore:', ...answers].join('\n'))).toMatch(/^valid/);
    expect(await judgedAgain(found, ['ignore:', ...answers.slice(1)].join('\n'))).toMatch(/^unknown/);
  });

  it('asks about bookkeeping that only the new judgement finds in an ending', async () => {
    const shop = { ...plainShop, handOver: 'saga', noise: ['attempt log'] } as const;
    const found = await exploreSimulated(shop, { rulings, only: ['lost-responses api>pay'] });
    const log = found.log.map((entry) => (entry.is === 'observed' ? { ...entry, suspects: [] } : entry));
    expect(questionsOf(await exploredIn(rejudge(log, rulings, '')))).toMatchObject([{ name: 'attempts' }]);
  });

  it('must run again if an excuse is overruled on which a passed trial has relied', async () => {
    const found = await exploreSimulated(plainShop, { rulings, only: [lostCharge] });
    const log = found.log.map((entry) => (entry.is === 'observed' ? { ...entry, excuses: ['went-on'] } : entry));
    expect(await judgedAgain({ ...found, log }, 'overrule: { went-on: x }')).toMatch(/^unknown: went-on .*again/);
    expect(await judgedAgain({ ...found, log }, 'overrule: { work-item: x }')).toMatch(/^valid/);
  });

  it('is valid with the entries that it suggests, and needs a confirmation if they reject', async () => {
    const found = await exploreSimulated({ ...plainShop, handOver: 'saga' }, { rulings });
    const entries = found.endings.map(({ acceptance = '' }) => acceptance.replace('accept:\n', '')).join('\n');
    expect(await judgedAgain(found, `accept:\n${entries}`)).toMatch(/^valid/);
    expect(await judgedAgain(found, `reject:\n${entries}`)).toMatch(/^unknown: an ending is not confirmed.*--resume/);
  });

  it('stays invalid whatever else is ignored', async () => {
    const found = await exploreSimulated({ ...plainShop, mistake: 'fresh key' }, { only: [lostCharge] });
    const ignored = found.ignored?.map((name) => `${name}: x`).join();
    expect(await judgedAgain(found, `ignore: { orders: x, ${ignored} }`)).toMatch(/^invalid/);
  });

  it('is not valid if it was cut short by the ending that is now ignored', async () => {
    const shop = { ...plainShop, effect: 'invoice', mistake: 'fresh key' } as const;
    const found = await exploreSimulated(shop, { rulings, failFast: true });
    expect(await judgedAgain(found, 'ignore: { invoices: x }')).toMatch(/^unknown: the exploration was cut short/);
  });

  it('needs a new run once a missing key of a cache is rejected', async () => {
    const found = await exploreSimulated({ ...plainShop, noise: ['cache'] }, { rulings, only: [lostCharge] });
    expect([found.verdict, await judgedAgain(found, 'reject: [{ without: [cache], because: x }]')]).toEqual([
      'valid',
      expect.stringMatching(/^unknown: cache is now under `reject`/),
    ]);
  });

  it('needs a new run once an `ignore` is removed', async () => {
    const found = await exploreSimulated(plainShop, {
      rulings: rulingsIn('ignore: { orders: x }'),
      only: [lostCharge],
    });
    expect([found.verdict, await judgedAgain(found, '')]).toEqual([
      'valid',
      expect.stringMatching(/^unknown: orders is no longer under `ignore`/),
    ]);
  });
});

describe('a crash under a restart policy', () => {
  const shop = { ...plainShop, noise: ['crash'] } as const;
  const only = ['order: lost-request api>db COMMIT'];

  it('is named with its trial, and leaves the verdict to the state', async () => {
    const { verdict, crashes, trials } = await exploreSimulated(shop, { only });
    const blamed = trials.filter((trial) => trial.crashes !== undefined).map(({ name }) => name);
    expect([verdict, crashes, blamed]).toMatchObject(['valid', [{ role: 'api', exit: '1' }], only]);
  });

  it('is invalid by one line of the accept file', async () => {
    const found = await exploreSimulated(shop, { only, rulings: rulingsIn('crashes: invalid') });
    expect([found.verdict, found.endings]).toMatchObject(['invalid', [{ kind: 'crashed' }]]);
  });
});

describe('a loss that comes right later', () => {
  it('passes if it does so again when it is left alone, also after the last trials', async () => {
    const shop = { ...plainShop, handOver: 'timer', retryMs: 14_000 } as const;
    const found = await exploreSimulated(shop, { only: ['error*>pay.example POST /charges'], skip: ['error-after'] });
    expect([found.verdict, found.notices]).toEqual(['valid', [expect.stringMatching(/repaired .* after 1\d s/)]]);
  });

  it('stands if only a later kill has repaired it', async () => {
    const shop = { ...plainShop, handOver: 'timer', mistake: 'retry only at start' } as const;
    const found = await exploreSimulated(shop, { only: ['order: error api>pay.example POST /charges', 'kill-callee'] });
    expect([found.verdict, found.endings]).toMatchObject(['invalid', [{ kind: 'lost' }]]);
  });

  it.each([
    ['has been seen before', ['order: lost-response api>pay.example POST /charges']],
    ['is seen only afterwards', []],
  ])('is not taken for a loss that looks the same and lasts, if slow recovery %s', async (_, earlier) => {
    const shop = { ...plainShop, handOver: 'timer', retryMs: 8000, horizonMs: 12_000, givesUpAt: 503 } as const;
    const lasting = 'order: error api>pay.example POST /charges';
    const found = await exploreSimulated(shop, { only: [...earlier, lasting, 'error-429'] });
    const blamed = found.trials.filter(({ endings }) => endings.length > 0).map(({ name }) => name);
    expect([found.verdict, blamed, lateChangesIn(found.log).toRepeat]).toEqual(['invalid', [lasting], []]);
  });

  it('gets its horizon from the moment at which a hurried ending has moved on', async () => {
    const shop = { ...plainShop, handOver: 'timer', retryMs: 6000, horizonMs: 12_000, givesUpAt: 503 } as const;
    const only = ['error', 'error-429'].map((failure) => `: ${failure} api>pay.example POST /charges`);
    const { log } = await exploreSimulated(shop, { only, source: { journeys: ['order', 'gift'] } });
    const hurried = log.flatMap((one) => (one.is === 'observed' && one.isHurried ? one : []));
    const movedOn = log.find(
      (one) => one.is === 'late' && hurried.some(({ attempt }) => one.owner?.attempt === attempt),
    );
    expect(movedOn).toBeDefined();
    expect(hurried.filter(({ atMs }) => atMs >= (movedOn?.atMs ?? 0))).toEqual([]);
  });

  it('is accounted for, if it was shown meanwhile', async () => {
    const shop = { ...plainShop, handOver: 'timer', startMs: 50, latencyMs: 1, retryMs: 4300 } as const;
    const found = await exploreSimulated(shop, { only: ['order: error api>pay.example POST /charges'] });
    expect([found.verdict, found.withdrawn]).toEqual(['valid', [expect.stringContaining('nothing was sent to')]]);
  });
});

describe('--only', () => {
  it('takes what looks like a whole name, and is none, for a part', async () => {
    const found = await exploreSimulated(plainShop, { only: ['order: lost-response api>pay.example POST'] });
    expect([found.verdict, madeIn(found)]).toEqual(['valid', [lostCharge]]);
  });

  it('is refused at once if it names no journey or no failure', () => {
    expect(() => refuseImpossible(['order: lost-*', 'der: late ', 'GET cart:*'], ['order'])).not.toThrow();
    expect(() => refuseImpossible(['oder: lost-response'], ['order'])).toThrow('there is no journey oder');
    expect(() => refuseImpossible(['order: lost api>db'], ['order'])).toThrow('there is no failure lost');
  });
});
