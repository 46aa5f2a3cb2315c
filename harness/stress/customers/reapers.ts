/**
 * The job of a killed worker stays claimed until the queue's reaper frees it. Ageing ends the lease, but the reaper's
 * timer is in memory, and may be slower than any horizon. Only waiting tells such a queue from one that has no reaper.
 */
import { breaksPromise } from '../../../core/evidence/exploration.ts';
import type { TrafficRecord } from '../../../core/evidence/index.ts';
import { nsOf } from '../../../core/util/nanoseconds.ts';
import { formsOn, isAmong, type Learned, type LearningContext, leasesIn } from '../../baseline/index.ts';
import { defaults, formatDuration } from '../../config/index.ts';
import type { Run } from '../../run/index.ts';
import type { JudgedLoad } from '../verdict/index.ts';
import { pausePointsOf } from './background-work.ts';
import type { Recorded } from './recorder.ts';

type Look = Recorded & JudgedLoad;

const betweenLooksMs = 2000;

export class Reapers {
  readonly #run: Run;
  readonly #context: LearningContext;
  readonly #journeys: readonly Learned[];
  readonly #claims: readonly TrafficRecord[];
  /** The leases that have outlasted a whole wait. They get no second one. */
  readonly #unreaped = new Set<string>();

  constructor(run: Run, context: LearningContext, journeys: readonly Learned[]) {
    this.#run = run;
    this.#context = context;
    this.#journeys = journeys;
    this.#claims = pausePointsOf(context.instance, journeys).flatMap(({ opening }) =>
      opening.flatMap(({ record }) => record ?? []),
    );
  }

  /** Resolves with whether it has waited. */
  async wait(latest: Look, look: () => Promise<Look>): Promise<boolean> {
    let leases = this.#leasesIn(latest);
    if (leases.length === 0) return false;
    const { clock, config, observer, remarks, signal } = this.#run;
    // With the whole budget, a wait in vain would leave no time for the rest of the plan.
    const limitMs = (config.budgetMs ?? defaults.budgetMs) / 2;
    const limit = `${formatDuration(limitMs)} (half of --budget)`;
    observer.note(`a job is still claimed (${leases.join(', ')}); waiting at most ${limit} for a reaper to free it`);
    const until = clock.now() + nsOf(limitMs);
    while (leases.length > 0 && clock.now() < until) {
      await clock.sleep(betweenLooksMs, signal);
      leases = this.#leasesIn(await look());
    }
    for (const lease of leases) {
      this.#unreaped.add(lease);
      remarks.add({ text: `no reaper has freed the claim in ${lease} within ${limit}`, preventsValid: false });
    }
    return true;
  }

  /** Of the harmed customers' rows that are in mid-work. One that is done or has failed keeps its time too. */
  #leasesIn({ findings, observed }: Look): readonly string[] {
    const { changeLog } = this.#context;
    const passing = this.#journeys.flatMap(({ path, states }) =>
      formsOn(path).filter((form) => !isAmong(form, states.at(-1) ?? [])),
    );
    const leases = findings.filter(breaksPromise).flatMap(({ customer = '' }) =>
      observed
        .effectsOf(customer)
        .filter((effect) => isAmong(effect, passing))
        .flatMap(({ table }) => observed.owned.get(customer)?.filter((row) => row.table === table) ?? [])
        .flatMap((row) => leasesIn(changeLog.latest, row, this.#claims)),
    );
    return [...new Set(leases)].filter((lease) => !this.#unreaped.has(lease));
  }
}
