/** The rows of the planted races, which lie in `tests/races/planted/`. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { type CheckContext, explore, type Journey, type RunContext, start } from 'seamproof';
import { breaksPromise, type Exploration } from '../../core/evidence/exploration.ts';
import { cancel, coupon, deposit, job, oncall, pay, seat, signup } from '../../tests/races/journeys.ts';
import { plantedRaces, plantedTarget } from '../../tests/races/planted.ts';

type Race = (typeof plantedRaces)[number];

const rounds = 20;
const journeys = { signup, seat, deposit, cancel, oncall, coupon, pay, job };
const doubleClicks: readonly Race[] = ['signup', 'coupon', 'pay'];

const has = (query: string) => async (t: CheckContext) => (await t.sql('db', query, [t.id('thing')])).length > 0;
const calledTwice = (request: string) => async (t: CheckContext) => t.effects('provider.example', request).length > 1;

/** Without the explorer's judge, someone has to write down the harm of each race. */
const harms: Readonly<Record<Race, (t: CheckContext) => Promise<boolean>>> = {
  signup: has('select from users where email = $1 offset 1'),
  seat: has('select from bookings where show_id = $1 offset 1'),
  deposit: has('select from accounts where id = $1 and balance <> 130'),
  cancel: has("select from orders where id = $1 and state <> 'refunded'"),
  oncall: has('select from doctors where ward = $1 and not on_call offset 1'),
  coupon: has('select from redemptions where code = $1 offset 1'),
  pay: calledTwice('POST /charges'),
  job: calledTwice('POST /mails'),
};

/** Outside an exploration, `t.race` is a `Promise.all`. A double click gets one here; the workers are two already. */
function runOf(race: Race): Journey['run'] {
  const { run } = journeys[race];
  if (!doubleClicks.includes(race)) return run;
  return (t) => {
    const fetch: RunContext['fetch'] = (input, options) =>
      input === '/setup'
        ? t.fetch(input, options)
        : Promise.all([t.fetch(input, options), t.fetch(input, options)]).then(([first]) => first);
    return run({ ...t, fetch });
  };
}

async function hitsByChance(target: string, runsDirectory: string): Promise<ReadonlyMap<Race, number>> {
  const hits = new Map<Race, number>();
  const system = await start(target, { runsDirectory });
  try {
    for (const name of plantedRaces) {
      // A check may be asked more than once.
      const harmed = new Set<string>();
      const check = async (t: CheckContext): Promise<void> => {
        if (await harms[name](t)) harmed.add(t.id('thing'));
      };
      for (let round = 0; round < rounds; round += 1) await system.perform({ name, run: runOf(name), check });
      hits.set(name, harmed.size);
    }
  } finally {
    await system.stop();
  }
  return hits;
}

async function bySchedules(runsDirectory: string, races: readonly Race[]) {
  const target = plantedTarget(runsDirectory, races);
  const { runDirectory } = await explore({ target, runsDirectory, only: 'race' });
  const { trials, endings, trialsMs } = JSON.parse(
    readFileSync(path.join(runDirectory, 'exploration.json'), 'utf8'),
  ) as Exploration;
  const made = trials.filter(({ status }) => status === 'made');
  const broken = new Set(endings.filter(breaksPromise).map(({ id }) => id));
  return races.map((race) => {
    const own = made.filter(({ journey }) => journey === race);
    return {
      race,
      schedules: own.length,
      'first finding': own.findIndex((trial) => trial.endings.some((id) => broken.has(id))) + 1 || 'none',
      'a schedule of its group, s': Number((trialsMs / 1000 / made.length).toFixed(2)),
    };
  });
}

export async function measureRaces(runsDirectory: string): Promise<void> {
  const hits = await hitsByChance(plantedTarget(runsDirectory, plantedRaces), runsDirectory);
  // The orders of `t.race` are learned before the first trial, and those of a double click among the trials.
  const automatic: readonly Race[] = [...doubleClicks, 'job'];
  const written = plantedRaces.filter((race) => !automatic.includes(race));
  const rows = [...(await bySchedules(runsDirectory, written)), ...(await bySchedules(runsDirectory, automatic))];
  console.table(rows.map((row) => ({ ...row, [`Promise.all, hits of ${rounds}`]: hits.get(row.race) })));
}
