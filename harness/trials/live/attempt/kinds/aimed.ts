import type { TrafficRecord } from '../../../../../core/evidence/index.ts';
import { clients } from '../../../../../nemesis/index.ts';
import { type GivenUp, GivingUp } from '../giving-up.ts';
import { visitUnderFailures } from '../inject.ts';
import type { AttemptKind } from './kind.ts';
import { hasPolledInVain, refusedReadIn } from './restart.ts';

/** The usual attempt: failures are aimed at requests of the journey. A customer without faults has none. */
export const aimed: AttemptKind = {
  isFor: () => true,
  async visit(context, attempt, ageing, held) {
    const [{ instance }, { learned, trial, retries, hasMissedCompensation }] = [context, attempt];
    const [first] = trial?.planned ?? [];
    const givingUp = first?.kind.endsWithRetries && new GivingUp(context, attempt, held, first);
    const givenUp: GivenUp = {};
    const earlierEnds = instance.system.ends.length;
    const answers: TrafficRecord[] = [];
    const stop = instance.system.plane.onTraffic((record) => {
      if (record.from === clients && record.purpose === 'work') answers.push(record);
    });
    const injected = await visitUnderFailures(instance, learned, trial?.planned ?? [], retries, {
      outlast: givingUp && (async (...given) => void Object.assign(givenUp, await givingUp.outlast(...given))),
      age: ageing.ofNewRows,
      waitMs: hasMissedCompensation ? instance.system.settler.horizonMs : 0,
    }).finally(stop);
    const { visit } = injected;
    const killed = instance.system.ends.slice(earlierEnds).flatMap(({ node, how }) => (how === 'killed' ? node : []));
    const closed = killed.length === 0 ? [] : ((await instance.system.closedNodes?.()) ?? []);
    const starting = killed.filter((node) => closed.includes(node));
    const restart = { starting, faults: trial?.planned.length ?? 0, steps: visit.steps, answers };
    const refused = visit.failedTest === undefined ? undefined : refusedReadIn(restart, learned);
    return {
      ...injected,
      ...givenUp,
      ...(refused && { visit: { ...visit, steps: [...visit.steps, refused] } }),
      ...(hasPolledInVain(restart) && { hasOutlastedPolls: true }),
    };
  },
  isTriedAgain: true,
  armsFaults: true,
};
