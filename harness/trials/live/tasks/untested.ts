/** What could fail for a customer, and gets no trial, has not held. Each is a question for the accept file. */
import type { Question } from '../../../../core/evidence/exploration.ts';
import { clients } from '../../../../nemesis/index.ts';
import type { Learned } from '../../../learn/index.ts';
import type { SeenSeam } from '../../../plan/index.ts';
import type { AttemptContext } from '../attempt/index.ts';

/** A test may play the provider itself. */
const isWebhookOfTest = ({ from, name, view }: SeenSeam): boolean =>
  from === clients &&
  (/^POST .*hook/i.test(name) || Object.keys(view?.headers ?? {}).some((one) => one.includes('signature')));

/** A handler of webhooks that no journey reaches. */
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

/** Writes that no proxy can read: those on a link with an unknown protocol or TLS, and the statements of SQLite. */
export function questionsOnUnreadWrites(
  journeys: readonly Learned[],
  { instance, rulings }: AttemptContext,
): readonly Question[] {
  const unread = journeys.flatMap(({ seams }) => seams).filter(({ view, to }) => !view && !rulings.isIgnored(to));
  const tables = journeys.flatMap(({ states }) => states.flat().map(({ table }) => table));
  const files = instance.system.state.sqlite
    ?.names()
    .filter((name) => tables.some((one) => one.startsWith(`${name}/`)));
  const gaps = [
    ...unread.map(({ from, to }) => ({
      name: `requests:${from}>${to}`,
      text: `requests of ${from} → ${to} can't be read, so they are never lost, and no node is killed at them; let the proxy read that link, or`,
    })),
    ...(files ?? []).map((file) => ({
      name: `statements:${file}`,
      text: `${file} is an SQLite database, so none of its statements fails, and no node is killed between two; check that each piece of work is one transaction whose error is heeded, and then`,
    })),
  ];
  return [...new Map(gaps.map(({ name, text }) => [name, `${text} ignore ${name}`]))].flatMap(([name, text]) =>
    rulings.isIgnored(name) ? [] : { name, text },
  );
}
