/** What `harness test --nemesis all` gives the scheduler, for a simulated shop: losses, a storm, and kills. */
import { deserialize, serialize } from 'node:v8';
import { isPlannedUnderLoad, type PlannedTrial, trialsAt } from '../../../plan/index.ts';
import { createRandom } from '../../../workloads/index.ts';
import type { Crowd } from '../attempt/index.ts';
import type { LessonStore } from '../record/index.ts';
import { type Load, unplaced } from '../tasks/index.ts';

export interface SimulatedLoad {
  readonly groupSize: number;
  /** It decides the order of the losses, and when customers come. */
  readonly seed: number;
  /** The node that a storm makes fail. Absent: there is none. */
  readonly stormAt?: string;
}

const stormMs = 3000;

export function simulatedLoad({ groupSize, seed, stormAt }: SimulatedLoad): Load {
  const random = createRandom(seed, 'load');
  const storm = {
    id: 'retry-storm-1',
    name: 'retry-storm',
    failure: unplaced('retry-storm', `${stormAt} fails`, stormAt),
  };
  let journeys: Parameters<Crowd['together']>[1] = [];
  const comeFor = async (crowd: Crowd, ms: number): Promise<void> => {
    const { clock } = crowd.instance.system;
    const delays = Array.from({ length: ms / 500 }, () => random.float() * ms);
    await Promise.all(delays.map((delayMs) => clock.sleep(delayMs).then(() => crowd.together(1, journeys))));
  };
  return {
    ...{ isChosen: () => true, recoverWithinMs: 8000, reaperMs: 8000, concurrency: groupSize },
    judgedBy: () => 'effects',
    onLearned(context) {
      journeys = context.journeys;
    },
    before: (crowd) => comeFor(crowd, 2000),
    after: (crowd) => comeFor(crowd, 1000),
    whyUnhealthy: async () => undefined,
    whyNot: () => undefined,
    planAfter: () => [],
    pauseOf: () => undefined,
    plan({ instance }) {
      const trialsOf = (name: string): readonly PlannedTrial[] =>
        journeys
          .flatMap(({ name: journey, seams }) =>
            trialsAt(journey, seams, instance.nodesOf).filter((trial) => isPlannedUnderLoad(name, trial, seams)),
          )
          .map(({ group: _, planned, ...trial }) => {
            const nemesis = { name, covers: () => true, silenceMs: 0, isById: false };
            return {
              ...trial,
              tier: 'reduced',
              rank: random.float(),
              planned: planned.map((one) => ({ ...one, nemesis })),
            };
          });
      const losses = [...trialsOf('lost-response'), ...trialsOf('lost-request')].sort((a, b) => a.rank - b.rank);
      const ofStorm = { name: 'order: retry-storm', journey: 'order', failures: [storm.failure], planned: [], rank: 0 };
      return [
        ...losses,
        ...(stormAt ? [{ ...ofStorm, load: 'storm', tier: 'reduced' } as const] : []),
        ...trialsOf('kill'),
      ];
    },
    async play(_trial, crowd, again) {
      const { plane, clock } = crowd.instance.system;
      const isTwin = again?.length === 0;
      const refusal = { label: storm.id, does: 'refuse' } as const;
      const heal = plane.addRule({
        id: storm.id,
        decide: ({ edge }) => (!isTwin && edge.to === stormAt ? refusal : undefined),
      });
      await Promise.all([comeFor(crowd, 2 * stormMs), clock.sleep(stormMs).then(heal)]);
      return isTwin ? [] : [storm];
    },
  };
}

/** The second run that gets it takes over what the first has learned, as a further lane does. */
export function sharedLessons(): LessonStore {
  const posted: { lessons?: Buffer } = {};
  return {
    find: async () => posted.lessons && deserialize(posted.lessons),
    keep: (lessons, singles) => void Object.assign(posted, { lessons: serialize({ lessons, singles }) }),
  };
}
