/** A handler of webhooks that no journey reaches gets no trial, and so has not held. */
import type { Question } from '../../../../core/evidence/exploration.ts';
import { clients } from '../../../../nemesis/index.ts';
import type { Learned } from '../../../learn/index.ts';
import type { SeenSeam } from '../../../plan/index.ts';
import type { AttemptContext } from '../attempt/index.ts';

/** A test may play the provider itself. */
const isWebhookOfTest = ({ from, name, view }: SeenSeam): boolean =>
  from === clients &&
  (/^POST .*hook/i.test(name) || Object.keys(view?.headers ?? {}).some((one) => one.includes('signature')));

export function questionsOnWebhooks(
  journeys: readonly Learned[],
  { instance, rulings }: AttemptContext,
): readonly Question[] {
  const seams = journeys.flatMap((journey) => [...journey.seams, ...journey.unsteady]);
  if (seams.some(isWebhookOfTest)) return [];
  return (instance.system.awaitedWebhooks ?? []).flatMap(({ standIn, sign, advice }) => {
    const name = `webhooks:${standIn}`;
    const isOneWay = seams.some(({ to }) => to === standIn) && !seams.some(({ from }) => from === standIn);
    const text = `${standIn} has sent no webhooks although ${sign}, so their handler is not tried; ${advice}, or ignore ${name}`;
    return isOneWay && !rulings.isIgnored(name) ? { name, text } : [];
  });
}
