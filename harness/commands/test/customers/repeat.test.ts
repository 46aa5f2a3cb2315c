import { describe, expect, it } from 'vitest';
import { ofSystem } from '../../../api/caller/types.ts';
import { testCommand } from '../../../cli/commands/test.ts';
import { resolveForTest } from '../../../config/test-support/index.ts';
import { registry } from '../../../registry.ts';
import { repetitionOf } from './repeat.ts';

const trial = 'order: lost-response api>db COMMIT';
const shaping = {
  acceptFile: 'ours.yaml',
  allowWrites: true,
  reset: "./reset.sh 'all'",
  crashPoints: true,
  killStores: true,
  compareLibraries: true,
  readBack: '/orders',
  test: ['pays', 'gets a refund'],
} as const;
const discovery = {
  without: ['docs'],
  mountAsIs: ['data'],
  mayReach: ['5432'],
  start: ['./serve'],
  prepare: './migrate',
  stripeWebhook: '/stripe',
};
const choosing = {
  ...{ budgetMs: 60_000, only: ['lost'], skip: ['kill'], shard: { index: 1, of: 2 }, lanes: 2, changed: 'main' },
  ...{ since: 'runs/earlier', recheck: { run: 'runs/earlier', ids: ['3f9a12'] } },
  ...{ failFast: true, allowUnknown: true, named: ['failFast', 'allowUnknown'] },
};
const full = { ...shaping, ...choosing, command: ['./order.sh'], ages: false, findsLines: false } as const;

const repeated = (nemesis: string, more: object) =>
  repetitionOf(
    { config: { ...resolveForTest({ flags: { nemesis, horizon: '2s' } }), ...more }, registry },
    trial,
    trial,
    'order',
  );

/** Runs the printed test, and returns the options that it explores with. */
async function optionsIn(test: string) {
  let given: Record<string, unknown> = {};
  const explore = (...args: Record<string, unknown>[]) => {
    given = args.at(-1) ?? {};
    return {};
  };
  const names = { seamproof: () => ({ explore }), explore, run: explore, expect: () => ({ toBe: () => undefined }) };
  const run = new Function(...Object.keys(names), 'test', `return ${test}`);
  await run(...Object.values(names), (_title: string, _options: object, body: () => unknown) => body());
  return given;
}

describe('a trial is repeated with all options that shape it, and none that choose trials', () => {
  it('by its command', () => {
    const { command } = repeated('explore', { ...full, discovery });
    expect(command).toBe(
      "npx harness explore --horizon 2s --accept-file ours.yaml --allow-writes --reset './reset.sh '\\''all'\\''' " +
        `--crash-points --kill-stores --compare-libraries --read-back /orders --test pays --test 'gets a refund' ` +
        `--without docs --mount-as-is data --may-reach 5432 --start ./serve --prepare ./migrate --stripe-webhook /stripe --only '${trial}' --no-lines --no-ageing -- ./order.sh`,
    );
    const flags = [...command.matchAll(/ --(?:no-)?(\w\S*)/g)].map(([, name]) => name);
    expect(testCommand.flags.map(({ name }) => name)).toEqual(expect.arrayContaining(flags));
  });

  it.each([
    ['explore', {}],
    ['explore', discovery],
    ['none', discovery],
  ])('by its test, in the plan %s and with %j', async (nemesis, found) => {
    const more = { ...full, ...(Object.keys(found).length > 0 && { discovery: found }) };
    const { horizon, command, nemesis: _, seed, time, ...own } = await optionsIn(repeated(nemesis, more).test);
    expect({ horizon, ...own }).toEqual({
      horizon: '2s',
      only: trial,
      ageing: false,
      lines: false,
      ...shaping,
      ...found,
    });
    expect(ofSystem).toEqual(expect.arrayContaining(Object.keys(own)));
  });

  it('and with none that has its default', async () => {
    const { command, test } = repeated('explore', {});
    expect(command).toBe(`npx harness explore --horizon 2s --only '${trial}'`);
    expect(await optionsIn(test)).toEqual({ horizon: '2s', only: trial });
  });
});
