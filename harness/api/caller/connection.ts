/** The side of a started system that lives with the tests. Journeys run here, so they may use the tests' variables. */
import { z } from 'zod';
import { mailsOf } from '../../../core/evidence/mails.ts';
import type { Remote } from '../../../core/util/channel.ts';
import { parseDurationMs, type UserConfig } from '../../config/index.ts';
import { requireShape } from '../../user-code/index.ts';
import {
  addressIn,
  createPerformer,
  durationSchema,
  effectFilter,
  effectOf,
  type Host,
  type Journey,
  type JourneyOutcome,
  type JourneyOutline,
  type LocalPerformer,
  outlineOf,
  refuseWrongJourney,
  storeReads,
} from '../../workloads/index.ts';
import { type Harness, launch } from './launch.ts';
import { linkOf } from './link.ts';
import type { Started } from './messages.ts';
import { throwIfWrong } from './problem.ts';
import type { SystemUnderTest } from './types.ts';

export interface Connection {
  readonly harness: Harness;
  /** After a time-out, the code of a test goes on. `isOver` keeps it from disturbing the next one. */
  systemFor(isOver: () => boolean): SystemUnderTest;
  stop(): Promise<void>;
  /** Without a verdict. */
  close(): Promise<void>;
}

const raceOptions = z.strictObject({
  only: z.string().min(1).optional(),
  budget: durationSchema.optional(),
  acceptFile: z.string().optional(),
});

export async function connect(settings: UserConfig, again: string): Promise<Connection> {
  const { harness, result, close } = await launch<Started>(
    (first) => first('start', settings, again),
    () => performer,
  );
  const { surroundings, clientRole, runDirectory } = result;
  const journeys = new Map<string, Journey>();
  const performer: LocalPerformer = createPerformer(harness as Remote<Host>, journeys);
  performer.enter(surroundings);
  const outlineFor = (journey: Journey, caller: string): JourneyOutline => {
    refuseWrongJourney(journey, caller);
    const handle = [...journeys].find(([, known]) => known === journey)?.[0] ?? String(journeys.size);
    journeys.set(handle, journey);
    return outlineOf(journey, handle);
  };
  let stopping: Promise<void> | undefined;
  return {
    harness,
    close,
    stop() {
      if (stopping !== undefined) return stopping.catch(() => undefined);
      stopping = harness('stop').then(throwIfWrong).finally(close);
      return stopping;
    },
    systemFor(isOver) {
      const ask: Harness = (name, ...args) =>
        isOver() || stopping
          ? Promise.reject(new Error('the test has ended, or its system; is an await missing?'))
          : harness(name, ...args);
      return {
        runDirectory,
        ...storeReads((query) => ask('queryOfTest', query)),
        url: (role = clientRole) => addressIn(surroundings, role).url,
        address: (role) => addressIn(surroundings, role),
        link: (from, to) => linkOf(ask, from, to),
        async restart(role) {
          requireShape('restart', z.string().min(1), role, "system.restart('db')");
          throwIfWrong(await ask('restartRole', role));
        },
        settled: async () => throwIfWrong(await ask('settled')),
        effects: async (name, request) =>
          (await ask('calls')).filter(effectFilter(surroundings, name, request)).map(effectOf),
        mails: async () => (await ask('calls')).flatMap(mailsOf),
        async race(journey, options = {}) {
          requireShape(
            'race',
            raceOptions,
            options,
            "system.race(lastSeat, { only: 'ann after api>db SELECT bookings' })",
          );
          const { budget = '', ...rest } = options;
          const { schedules, ...judged } = await ask('exploreRaces', outlineFor(journey, 'race'), {
            ...rest,
            budgetMs: parseDurationMs(budget),
          });
          throwIfWrong(judged);
          return schedules;
        },
        async perform<Result>(journey: Journey<Result>) {
          const { key, ok, steps, ...judged } = await ask('performAlone', outlineFor(journey, 'perform'));
          throwIfWrong(judged);
          return { ok, steps, result: performer.resultOf(key) } as JourneyOutcome<Result>;
        },
      };
    },
  };
}
