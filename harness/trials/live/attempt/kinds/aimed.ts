import type { TrafficRecord } from '../../../../../core/evidence/index.ts';
import { isRead, type ToldStep } from '../../../../../core/evidence/steps.ts';
import { clients } from '../../../../../nemesis/index.ts';
import type { RunningSystem } from '../../../../learn/index.ts';
import { type GivenUp, GivingUp } from '../giving-up.ts';
import { visitUnderFailures } from '../inject.ts';
import type { AttemptKind } from './kind.ts';

type Answer = Pick<TrafficRecord, 'to' | 'responseDigest'>;

/**
 * Call it when the customer has ended. Has it stopped polling while a node that was killed is still starting? Its
 * command's failure then shows only that the start is slow. `earlierEnds`: how many came before the attempt.
 * `answers`: the records of its requests. One that has stopped at a new answer has failed because of that.
 */
export async function hasPolledInVain(
  { ends, closedNodes }: Pick<RunningSystem, 'ends' | 'closedNodes'>,
  earlierEnds: number,
  steps: readonly ToldStep[],
  answers: readonly Answer[],
  faults = 1,
): Promise<boolean> {
  const killed = ends.slice(earlierEnds).flatMap(({ node, how }) => (how === 'killed' ? node : []));
  const [last, before] = steps.toReversed();
  if (killed.length === 0 || last === undefined || !isRead(last.name)) return false;
  const starting = (await closedNodes?.())?.filter((node) => killed.includes(node)) ?? [];
  const [final, earlier] = answers.toReversed();
  // A poll whose connection is refused leaves no record. But an earlier fault may have spoilt the last answer.
  if (faults === 1 && final !== undefined && starting.includes(final.to)) return true;
  const hasNews = last.outcome === 'ok' && final?.responseDigest !== earlier?.responseDigest;
  return starting.length > 0 && before?.name === last.name && !hasNews;
}

/** The usual attempt: failures are aimed at requests of the journey. A customer without faults has none. */
export const aimed: AttemptKind = {
  isFor: () => true,
  async visit(context, attempt, ageing, held) {
    const [{ instance }, { learned, trial, retries, hasMissedCompensation }] = [context, attempt];
    const [first] = trial?.planned ?? [];
    const givingUp = first?.kind.endsWithRetries && new GivingUp(context, attempt, held, first);
    const givenUp: GivenUp = {};
    const earlierEnds = instance.system.ends.length;
    const answers: Answer[] = [];
    const stop = instance.system.plane.onTraffic((record) => {
      if (record.from === clients && record.purpose === 'work') answers.push(record);
    });
    const injected = await visitUnderFailures(instance, learned, trial?.planned ?? [], retries, {
      outlast: givingUp && (async (...given) => void Object.assign(givenUp, await givingUp.outlast(...given))),
      age: ageing.ofNewRows,
      waitMs: hasMissedCompensation ? instance.system.settler.horizonMs : 0,
    }).finally(stop);
    const isInVain = await hasPolledInVain(
      instance.system,
      earlierEnds,
      injected.visit.steps,
      answers,
      trial?.planned.length,
    );
    return { ...injected, ...givenUp, ...(isInVain && { hasOutlastedPolls: true }) };
  },
  isTriedAgain: true,
  armsFaults: true,
};
