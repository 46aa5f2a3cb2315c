import { describe, expect, it } from 'vitest';
import { ofExplore } from '../../api/caller/types.ts';
import { exploreCommand } from '../../cli/commands/explore.ts';
import { resolveForTest } from '../../config/test-support/index.ts';
import type { ExploreOptions } from '../../plan/options.ts';
import { commandFor, testFor } from './repeat.ts';

const config = resolveForTest({ flags: { horizon: '2s' } });
const trial = 'order: lost-response api>db COMMIT';
const usual = { hasNoTargetFile: false, only: [], skip: [], acceptFile: 'explore.accepted.yaml' };
const plain: ExploreOptions = { ...usual, ages: true, allowWrites: false, killStores: false };
const full: Required<ExploreOptions> = {
  command: ['./order.sh'],
  hasNoTargetFile: false,
  budgetMs: 60_000,
  only: ['lost'],
  skip: ['kill'],
  shard: { index: 1, of: 2 },
  lane: { index: 1, of: 2 },
  claims: 'claims',
  since: 'runs/earlier',
  changed: 'main',
  recheck: { run: 'runs/earlier', ids: ['3f9a12'] },
  acceptFile: 'ours.yaml',
  ages: false,
  findsLines: false,
  allowWrites: true,
  reset: "./reset.sh 'all'",
  crashPoints: true,
  killStores: true,
  compareLibraries: true,
  readBack: '/orders',
  test: ['pays', 'gets a refund'],
  without: ['docs'],
  mountAsIs: ['data'],
  mayReach: ['5432'],
  start: ['./serve'],
  prepare: './migrate',
  stripeWebhook: '/stripe',
};

/** Runs the printed test, and returns the options that it explores with. */
async function optionsIn(test: string) {
  let given: Record<string, unknown> = {};
  const explore = (...args: Record<string, unknown>[]) => {
    given = args.at(-1) ?? {};
    return {};
  };
  const names = { seamproof: () => ({ explore }), explore, expect: () => ({ toBe: () => undefined }) };
  const run = new Function(...Object.keys(names), 'test', `return ${test}`);
  await run(...Object.values(names), (_title: string, _options: object, body: () => unknown) => body());
  return given;
}

describe('a trial is repeated with all options that shape it', () => {
  it('by its command', () => {
    const command = commandFor(config, full, trial);
    expect(command).toBe(
      "npx harness explore --horizon 2s --accept-file ours.yaml --no-ageing --no-lines --allow-writes --reset './reset.sh '\\''all'\\''' " +
        `--crash-points --kill-stores --compare-libraries --read-back /orders --test pays --test 'gets a refund' ` +
        `--without docs --mount-as-is data --may-reach 5432 --start ./serve --prepare ./migrate --stripe-webhook /stripe --only '${trial}' -- ./order.sh`,
    );
    const flags = [...command.matchAll(/ --(?:no-)?(\w\S*)/g)].map(([, name]) => name);
    expect(exploreCommand.flags.map(({ name }) => name)).toEqual(expect.arrayContaining(flags));
  });

  it.each([false, true])('by its test, without a target file: %s', async (hasNoTargetFile) => {
    const {
      horizon,
      command: _,
      ...own
    } = await optionsIn(testFor(config, { ...full, hasNoTargetFile }, 'order', trial));
    expect({ horizon, ...own }).toEqual({
      horizon: '2s',
      only: trial,
      acceptFile: 'ours.yaml',
      ageing: false,
      lines: false,
      allowWrites: true,
      reset: full.reset,
      crashPoints: true,
      killStores: true,
      compareLibraries: true,
      readBack: '/orders',
      test: full.test,
      without: full.without,
      mountAsIs: full.mountAsIs,
      stripeWebhook: full.stripeWebhook,
      mayReach: full.mayReach,
      start: full.start,
      prepare: full.prepare,
    });
    expect(ofExplore).toEqual(expect.arrayContaining(Object.keys(own)));
  });

  it('and with none that has its default', async () => {
    expect(commandFor(config, plain, trial)).toBe(`npx harness explore --horizon 2s --only '${trial}'`);
    expect(await optionsIn(testFor(config, plain, 'order', trial))).toEqual({ horizon: '2s', only: trial });
  });
});
