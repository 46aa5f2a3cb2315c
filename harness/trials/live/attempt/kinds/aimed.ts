import { isRead, type ToldStep } from '../../../../../core/evidence/steps.ts';
import { clients } from '../../../../../nemesis/index.ts';
import type { RunningSystem } from '../../../../learn/index.ts';
import { type GivenUp, GivingUp } from '../giving-up.ts';
import { visitUnderFailures } from '../inject.ts';
import type { AttemptKind } from './kind.ts';

/**
 * Call it when the customer has ended. Has it stopped polling while a node that was killed is still starting? Its
 * command's failure then shows only that the start is slow. `earlierEnds`: how many came before the attempt.
 * `answers`: the digests of its responses. One that has stopped at a new answer has failed because of that.
 */
export async function hasPolledInVain(
  { ends, closedNodes }: Pick<RunningSystem, 'ends' | 'closedNodes'>,
  earlierEnds: number,
  steps: readonly ToldStep[],
  answers: readonly (string | undefined)[],
): Promise<boolean> {
  const killed = ends.slice(earlierEnds).flatMap(({ node, how }) => (how === 'killed' ? node : []));
  const [last, before] = steps.toReversed();
  if (killed.length === 0 || last === undefined || !isRead(last.name) || before?.name !== last.name) return false;
  if (last.outcome === 'ok' && answers.at(-1) !== answers.at(-2)) return false;
  return (await closedNodes?.())?.some((node) => killed.includes(node)) === true;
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
    const answers: (string | undefined)[] = [];
    const stop = instance.system.plane.onTraffic(({ from, purpose, responseDigest }) => {
      if (from === clients && purpose === 'work') answers.push(responseDigest);
    });
    const injected = await visitUnderFailures(instance, learned, trial?.planned ?? [], retries, {
      outlast: givingUp && (async (...given) => void Object.assign(givenUp, await givingUp.outlast(...given))),
      age: ageing.ofNewRows,
      waitMs: hasMissedCompensation ? instance.system.settler.horizonMs : 0,
    }).finally(stop);
    const isInVain = await hasPolledInVain(instance.system, earlierEnds, injected.visit.steps, answers);
    return { ...injected, ...givenUp, ...(isInVain && { hasOutlastedPolls: true }) };
  },
  isTriedAgain: true,
  armsFaults: true,
};
