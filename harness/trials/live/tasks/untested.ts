/**
 * What could fail for a customer, and gets no trial, has not passed. Each is a question for the accept file, unless the
 * flags would have left those trials out anyway.
 */
import type { Question } from '../../../../core/evidence/exploration.ts';
import { clients } from '../../../../nemesis/index.ts';
import { questionOnUnreadLink, type SeenSeam } from '../../../plan/index.ts';
import type { AttemptContext } from '../attempt/index.ts';
import { questionOnWaitingWork, waitingTablesOf } from './waiting-work.ts';

type Seen = Pick<AttemptContext, 'instance' | 'journeys' | 'rulings' | 'changeLog'>;

/** Would the flags let a trial of this name and failure run, if there were one? */
export type IsChosen = (trial: { readonly name: string; readonly alias?: string }, failure: string) => boolean;

/** The trials that one journey lacks: each of `failures` at `place`, which begins like the name of a seam. */
interface Gap extends Question {
  readonly journey: string;
  readonly place: string;
  readonly failures: readonly string[];
}

const withoutResponse = ['lost-request', 'kill-caller'];
const atCalls = ['lost-response', ...withoutResponse];

export async function questionsOnUntested(seen: Seen, isChosen: IsChosen): Promise<readonly Question[]> {
  const gaps = [
    ...webhooksIn(seen),
    ...unreadLinksIn(seen),
    ...statementsIn(seen),
    ...waitingWorkIn(seen),
    ...(await outsideCallsIn(seen)),
  ];
  const open = gaps
    .filter(({ journey, place, failures }) =>
      failures.some((failure) => isChosen({ name: `${journey}: ${failure} ${place}` }, failure)),
    )
    .filter(({ name }) => !seen.rulings.isIgnored(name));
  return [...new Map(open.map(({ name, text }) => [name, { name, text }])).values()];
}

/** A test may play the provider itself. */
const isWebhookOfTest = ({ from, name, view }: SeenSeam): boolean =>
  from === clients &&
  (/^POST .*hook/i.test(name) || Object.keys(view?.headers ?? {}).some((one) => one.includes('signature')));

/** A handler of webhooks that no journey reaches. */
function webhooksIn({ instance, journeys }: Seen): readonly Gap[] {
  const seams = journeys.flatMap((journey) => [...journey.seams, ...journey.unsteady]);
  if (seams.some(isWebhookOfTest)) return [];
  return (instance.system.awaitedWebhooks ?? []).flatMap(({ standIn, sign, advice }) => {
    if (seams.some(({ from }) => from === standIn)) return [];
    const name = `webhooks:${standIn}`;
    const text = `${standIn} has sent no webhooks although ${sign}, so their handler is not tried; ${advice}, or ignore ${name}`;
    const gap = { name, text, place: `${standIn}> webhooks`, failures: [...atCalls, 'duplicate'] };
    return journeys
      .filter((one) => [...one.seams, ...one.unsteady].some(({ to }) => to === standIn))
      .map((one) => ({ ...gap, journey: one.name }));
  });
}

/** Such a link has an unknown protocol, or TLS. Its turns can only lose their responses. */
const unreadLinksIn = ({ journeys, rulings }: Seen): readonly Gap[] =>
  journeys.flatMap(({ name: journey, seams }) =>
    seams
      .filter(({ view, to }) => !view && !rulings.isIgnored(to))
      .map((seam) => ({
        ...questionOnUnreadLink(seam),
        ...{ journey, place: `${seam.from}>${seam.to} requests`, failures: withoutResponse },
      })),
  );

const statementsIn = ({ instance, journeys }: Seen): readonly Gap[] =>
  (instance.system.state.sqlite?.names() ?? []).flatMap((file) => {
    const name = `statements:${file}`;
    const text = `${file} is an SQLite database, so none of its statements fails, and no node is killed between two; check that each piece of work is one transaction whose error is heeded, and then ignore ${name}`;
    return journeys
      .filter(({ states }) => states.flat().some(({ table }) => table.startsWith(`${file}/`)))
      .map((one) => ({ name, text, journey: one.name, place: name, failures: withoutResponse }));
  });

const waitingWorkIn = (seen: Seen): readonly Gap[] =>
  seen.journeys.flatMap((learned) =>
    waitingTablesOf(learned, seen)
      .map(questionOnWaitingWork)
      .map((question) => ({ ...question, journey: learned.name, place: question.name, failures: atCalls })),
  );

/** A `check` may judge what such a service keeps, but it makes no call fail. Nothing shows whose calls they are. */
async function outsideCallsIn({ instance, journeys }: Seen): Promise<readonly Gap[]> {
  return (await instance.system.calledOutside()).flatMap(({ from, to }) => {
    const text = `${from} calls ${to}, which is outside the system, so these calls get no faults; run a mock of it as a part of the system, or ignore ${to}`;
    const place = `${instance.roleOf(from)}>${to} requests`;
    return journeys.map(({ name }) => ({ name: to, text, journey: name, place, failures: atCalls }));
  });
}
