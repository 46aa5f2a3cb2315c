/** Periodic jobs that work for no customer. All times are those of a default run. */
import { describe, expect, it } from 'vitest';
import { verdictOfEnding } from '../../../core/evidence/exploration.ts';
import { defaults } from '../../config/index.ts';
import { entriesOf } from '../verdict/index.ts';
import { jobTrialsOf } from './tasks/index.ts';
import { plainShop } from './test-support/blueprints.ts';
import { type Explored, exploreSimulated, lostCharge, madeIn, type Simulation } from './test-support/index.ts';
import { simulatedLoad } from './test-support/load.ts';
import type { CleanUp } from './test-support/periodic.ts';

const { horizonMs, timersMs } = defaults;
const ofApi = 'order: job-error api>db DELETE sessions';

const run = (cleanUp: Partial<CleanUp>, simulation: Simulation): Promise<Explored> =>
  exploreSimulated(
    { ...plainShop, horizonMs, cleanUp: { role: 'api', everyMs: 30_000, onError: 'goes on', ...cleanUp } },
    { timersMs, ...simulation },
  );

/** All endings, so that one which is blamed on another trial shows too. */
const findingsIn = ({ endings }: Explored) => endings.map((one) => [verdictOfEnding(one), one.command, one.summary]);

describe.each<[string, () => Simulation]>([
  ['explore', () => ({})],
  [
    'test',
    () => ({ load: { ...simulatedLoad({ groupSize: 6, seed: 1, stormAt: 'pay.example' }), planJobs: jobTrialsOf } }),
  ],
])('in the plan of %s', (_, plan) => {
  it.each([
    [1000, 'goes on'],
    [1000, 'pauses'],
    [30_000, 'goes on'],
  ] as const)('a job of %i ms that %s after its failure is valid', async (everyMs, onError) => {
    const found = await run({ everyMs, onError }, plan());
    expect([found.verdict, madeIn(found)], found.summary).toEqual(['valid', expect.arrayContaining([ofApi])]);
  });

  it.each([
    [1000, 'stops', 'api never sends its periodic DELETE sessions again'],
    [30_000, 'stops', 'api never sends its periodic DELETE sessions again'],
    [30_000, 'refuses', 'the system does not recover'],
  ] as const)('a job of %i ms that %s is the finding of its own trial', async (everyMs, onError, summary) => {
    const found = await run({ everyMs, onError }, plan());
    expect(findingsIn(found)).toEqual([['invalid', ofApi, expect.stringContaining(summary)]]);
  });

  it('a service that exits is invalid without a restart policy', async () => {
    const found = await run({ onError: 'exits', lacksRestartPolicy: true }, plan());
    expect(findingsIn(found)).toEqual([['invalid', ofApi, expect.stringContaining('api exits')]]);
  });

  it('with one, the crash is listed under that trial, as after any other fault', async () => {
    const { verdict, summary, trials } = await run({ onError: 'exits' }, plan());
    expect([verdict, trials.flatMap(({ name, crashes }) => (crashes ? name : []))], summary).toEqual([
      'valid',
      [ofApi],
    ]);
  });
});

it('fails a poll that is a seam of the customer too', async () => {
  const shop = { ...plainShop, handOver: 'outbox', noise: ['claim'] } as const;
  expect(madeIn(await exploreSimulated(shop, { only: ['claim_outbox'], skip: ['kill', 'race'] }))).toEqual(
    expect.arrayContaining([
      'order: lost-response worker>db SELECT claim_outbox (poll)',
      'order: job-error worker>db SELECT claim_outbox',
    ]),
  );
});

it.each([
  ['goes on', 'valid'],
  ['stops', 'invalid'],
] as const)('a poll that finds nothing is a job too: if it %s, the run is %s', async (onError, verdict) => {
  const cleanUp = { role: 'worker', everyMs: 250, onError, isPoll: true, hasTwoWorkers: true } as const;
  const found = await run(cleanUp, { only: [lostCharge, 'job-error'] });
  expect([found.verdict, madeIn(found)], found.summary).toEqual([
    verdict,
    expect.arrayContaining(['order: job-error worker>db SELECT claim_sessions']),
  ]);
});

it('lets a customer come before it takes the flush of a counter for stopped', async () => {
  const load = { ...simulatedLoad({ groupSize: 1, seed: 0, stormAt: 'db-1' }), planJobs: jobTrialsOf };
  const shop = {
    ...plainShop,
    noise: ['flushed count'],
    abandonedAfterMs: 600_000,
    latencyMs: 1,
    startMs: 50,
  } as const;
  const found = await exploreSimulated(shop, { load });
  expect(findingsIn(found)).toEqual([]);
  expect(found.trials.map(({ name }) => name)).toContain('order: job-error api>db UPDATE usage');
});

it('finds a loop that has died in one of two replicas', async () => {
  const cleanUp = { role: 'worker', everyMs: 500, onError: 'stops', hasTwoWorkers: true } as const;
  expect((await run(cleanUp, { only: ['job-error worker>db DELETE'] })).verdict).toBe('invalid');
});

it('waits for a job of a minute if --only names it', async () => {
  const found = await run({ everyMs: 60_000, onError: 'stops' }, { only: [ofApi] });
  expect([found.verdict, madeIn(found)]).toEqual(['invalid', [ofApi]]);
});

it('takes a request that each start sends once for no periodic job', async () => {
  const { verdict, trials } = await run({ everyMs: 3000, rounds: 1 }, {});
  expect([verdict, trials.filter(({ name }) => name === ofApi)]).toEqual(['valid', []]);
});

it('tries a job that has ended by itself on a fresh copy', async () => {
  const { verdict, summary, trials } = await run({ everyMs: 8000, rounds: 3 }, { only: [lostCharge, 'DELETE'] });
  expect([verdict, trials.find(({ name }) => name === ofApi)?.status], summary).toEqual(['valid', 'made']);
});

it('makes other trials while it waits for a slow job, before its failure and after it', async () => {
  const { log } = await run({ everyMs: 12_000 }, { skip: ['kill', 'deploy', 'restart'] });
  const tries = entriesOf(log, 'tried');
  const at = tries.findIndex(({ trial }) => trial === ofApi);
  expect([at > 0, at < tries.length - 1, (tries[at]?.ms ?? 0) < 8000]).toEqual([true, true, true]);
});
