/**
 * The job of a killed worker stays claimed until the queue's reaper frees it. Ageing ends the lease, but the reaper's
 * timer is in memory, and may be slower than any horizon. Only waiting tells such a queue from one that has no reaper.
 */
import { breaksPromise } from '../../../core/evidence/exploration.ts';
import type { TrafficRecord } from '../../../core/evidence/index.ts';
import { nsOf } from '../../../core/util/nanoseconds.ts';
import { formsOn, isAmong, type Learned, type LearningContext, leasesIn, rowOf } from '../../baseline/index.ts';
import { defaults, formatDuration } from '../../config/index.ts';
import type { Run } from '../../run/index.ts';
import type { JudgedLoad } from '../verdict/index.ts';
import { openingPointsOf } from './background-work.ts';
import type { Recorded } from './recorder.ts';

type Look = Recorded & JudgedLoad;

interface Claim {
  /** See `rowOf` and `leasesIn`. */
  readonly row: string;
  readonly lease: string;
}

const leasesOf = (claims: readonly Claim[]): string => [...new Set(claims.map(({ lease }) => lease))].join(', ');

const betweenLooksMs = 2000;

export class Reapers {
  readonly #run: Run;
  readonly #context: LearningContext;
  readonly #journeys: readonly Learned[];
  readonly #claiming: readonly TrafficRecord[];
  /** The rows that have outlasted a whole wait. */
  readonly #unreaped = new Set<string>();

  constructor(run: Run, context: LearningContext, journeys: readonly Learned[]) {
    this.#run = run;
    this.#context = context;
    this.#journeys = journeys;
    this.#claiming = openingPointsOf(context.instance, journeys).flatMap(({ opening }) =>
      opening.flatMap(({ record }) => record ?? []),
    );
  }

  /** Resolves with whether it has waited. */
  async wait(latest: Look, look: () => Promise<Look>): Promise<boolean> {
    let claims = this.#awaitedIn(latest);
    if (claims.length === 0) return false;
    const { clock, config, observer, remarks, signal } = this.#run;
    // A short budget must not make a sound queue invalid. With a whole one, no time would be left for the plan.
    const limitMs = Math.max(config.budgetMs ?? 0, defaults.budgetMs) / 2;
    const limit = formatDuration(limitMs);
    observer.note(`a job is still claimed (${leasesOf(claims)}); waiting at most ${limit} for a reaper to free it`);
    const until = clock.now() + nsOf(limitMs);
    while (clock.now() < until) {
      await clock.sleep(betweenLooksMs, signal);
      claims = this.#awaitedIn(await look());
      if (claims.length === 0) return true;
    }
    for (const { row } of claims) this.#unreaped.add(row);
    const text = `no reaper has freed the claim in ${leasesOf(claims)} within ${limit}; if yours is slower, set --budget above twice its period`;
    remarks.add({ text, preventsValid: false });
    return true;
  }

  /** While a row stays claimed after a whole wait, others with such a lease need none. */
  #awaitedIn(look: Look): readonly Claim[] {
    const claims = this.#claimsIn(look);
    const hopeless = claims.filter(({ row }) => this.#unreaped.has(row)).map(({ lease }) => lease);
    return claims.filter(({ lease }) => !hopeless.includes(lease));
  }

  /** Of the harmed customers' rows that are in mid-work. One that is done or has failed keeps its time too. */
  #claimsIn({ findings, observed }: Look): readonly Claim[] {
    const { changeLog } = this.#context;
    const passing = this.#journeys.flatMap(({ path, states }) =>
      formsOn(path).filter((form) => !isAmong(form, states.at(-1) ?? [])),
    );
    const harmed = findings.filter(breaksPromise).flatMap(({ customer }) => customer ?? []);
    return harmed.flatMap((customer) =>
      observed
        .effectsOf(customer)
        .filter((effect) => isAmong(effect, passing))
        .flatMap(({ table }) => observed.owned.get(customer)?.filter((row) => row.table === table) ?? [])
        .flatMap((row) => leasesIn(changeLog.latest, row, this.#claiming).map((lease) => ({ row: rowOf(row), lease }))),
    );
  }
}
