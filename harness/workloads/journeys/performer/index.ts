/** Runs the code of journeys, and keeps what `check` needs of each `run`. See `../messages.ts`. */
import type { StandInCall } from '../../../../core/contracts/stand-ins.ts';
import { type CheckOutcome, idLengths } from '../../../../core/evidence/journeys.ts';
import { mailsOf } from '../../../../core/evidence/mails.ts';
import type { Remote } from '../../../../core/util/channel.ts';
import type { CheckAllContext, Journey, JourneyOutcome, RunContext } from '../definition.ts';
import type { Host, Performer, Question, SeenMessage, Surroundings } from '../messages.ts';
import { Attribution } from './attribution.ts';
import { requestOf, retryMsOf } from './fetch.ts';
import { createRaces, isUsualEnd } from './race.ts';
import { addressIn, effectFilter, effectOf, storeReads } from './reads.ts';
import { answerOf, createSteps } from './steps.ts';
import { ask, outcomeOf } from './thrown.ts';

interface Performance {
  readonly journey: Journey;
  readonly ids: Map<string, string>;
  result?: unknown;
}

export interface LocalPerformer extends Performer {
  resultOf(key: string): unknown;
}

/** `journeys`: by handle. */
export function createPerformer(host: Remote<Host>, journeys: ReadonlyMap<string, Journey>): LocalPerformer {
  const performances = new Map<string, Performance>();
  const { of: stepsOf, overlookedErrors, ...attempts } = createSteps(host);
  const { of: raceOf, act, prepareActor } = createRaces(host);
  /** What checks of single journeys have looked for. */
  const wanted = { effects: new Map<string, (call: StandInCall) => boolean>(), topics: new Set<string | undefined>() };
  let surroundings: Surroundings;
  let attribution: Attribution;
  const access = {
    ...storeReads((query) => host('query', query)),
    address: (role: string) => addressIn(surroundings, role),
    sleep: (ms: number) => host('sleep', ms),
  };

  const identityOf = (key: string, { ids }: Performance): Pick<RunContext, 'id' | 'follow'> => ({
    id(name) {
      const id = ids.get(name) ?? key + (ids.size + 1).toString(36).padStart(idLengths.id - idLengths.key, '0');
      ids.set(name, id);
      return id;
    },
    follow(id) {
      if (!['string', 'number', 'bigint'].includes(typeof id) || !/[\p{L}\p{N}]/u.test(String(id)))
        throw new TypeError(`t.follow got ${JSON.stringify(id)}; expected an id that the system gave out`);
      attribution.follow(key, String(id));
      return id;
    },
  });

  const callsFor = (
    question: Question | undefined,
    seen: StandInCall[][],
    asked: string,
    isWanted: (call: StandInCall) => boolean,
  ): readonly StandInCall[] => {
    if (question !== undefined) wanted.effects.set(asked, isWanted);
    const calls = question ? attribution.effectsOf(question.key, question.alone) : attribution.allEffects();
    const found = calls.filter(isWanted);
    seen.push(found);
    return found;
  };

  /** Without a question it sees everything. `seen` gets the effects that it returns. */
  const readerFor = (question: Question | undefined, seen: StandInCall[][]): CheckAllContext => ({
    ...access,
    async fetch(input, options = {}) {
      const request = await requestOf(input, options);
      // The first read after a fault may meet a broken connection in the service's pool.
      const retryMs = retryMsOf({ retry: request.method === 'GET' && '2s', ...options });
      return answerOf(`${request.method} ${request.url}`, await host('read', question?.key ?? '', request, retryMs));
    },
    effects: (standIn, request) =>
      callsFor(question, seen, `${standIn} ${request}`, effectFilter(surroundings, standIn, request)).map(effectOf),
    mails: () => callsFor(question, seen, 'mails', (call) => mailsOf(call).length > 0).flatMap(mailsOf),
    messages(topic) {
      if (topic === undefined ? attribution.unreadTopics.size > 0 : attribution.unreadTopics.has(topic))
        throw new Error(
          'the proxies could not read some messages; compress with gzip or not at all, in batches below 1 MiB',
        );
      if (question !== undefined) wanted.topics.add(topic);
      return (question ? attribution.messagesOf(question.key, question.alone) : attribution.messages)
        .filter((message) => topic === undefined || message.topic === topic)
        .map((message) => ({ from: message.from, to: message.to, topic: message.topic }));
    },
  });

  return {
    ...attempts,
    act,
    prepareActor,
    enter(given) {
      surroundings = given;
      attribution = new Attribution(given.idPrefix);
    },
    learn: (calls, messages) => attribution.learn(calls, messages),
    idsOf: (key) => performances.get(key)?.ids ?? new Map(),
    resultOf: (key) => performances.get(key)?.result,

    async run(handle, key) {
      const performance: Performance = { journey: journeys.get(handle) as Journey, ids: new Map() };
      performances.set(key, performance);
      const t: RunContext = { ...access, ...identityOf(key, performance), ...stepsOf(key), race: raceOf(key, () => t) };
      try {
        performance.result = await performance.journey.run(t);
        const errors = overlookedErrors(key);
        // A check may look at them later.
        if (errors !== undefined && performance.journey.check === undefined)
          throw new Error(`${errors}; if the journey expects that, assert on \`errors\``);
      } catch (error) {
        if (!isUsualEnd(error)) return { thrown: outcomeOf(error), words: attribution.followedBy(key) };
      }
      return { words: attribution.followedBy(key) };
    },

    async check(question) {
      const { key, ok, steps } = question;
      const performance = performances.get(key);
      if (performance === undefined) throw new Error('what `run` had left for it was lost when their thread ended');
      const seen: StandInCall[][] = [];
      const context = { ...readerFor(question, seen), ...identityOf(key, performance) };
      const outcome = { ok, steps, result: performance.result } as JourneyOutcome;
      const check = await ask(() => performance.journey.check?.(context, outcome));
      const hasFoundNothing = seen.some((calls) => calls.length === 0);
      return { check: withIgnoredKeys(check, seen.flat()), words: attribution.followedBy(key), hasFoundNothing };
    },

    async checkAll(handle) {
      const seen: StandInCall[][] = [];
      return withIgnoredKeys(
        await ask(() => journeys.get(handle)?.checkAll?.(readerFor(undefined, seen))),
        seen.flat(),
      );
    },

    unclaimed(since) {
      const filters = [...wanted.effects.values()];
      const call = attribution.unclaimedEffects().find((one) => one.at >= since && filters.some((wants) => wants(one)));
      if (call !== undefined) return `${call.method} ${call.path} at ${call.standIn}`;
      const isUnclaimed = ({ at, journeys: keys, topic }: SeenMessage): boolean =>
        at >= since && keys.length === 0 && (wanted.topics.has(undefined) || wanted.topics.has(topic));
      const message = attribution.messages.find(isUnclaimed);
      return message && `a message of ${message.from} to ${message.topic}`;
    },
  };
}

/** The real provider might have counted these calls as one. */
function withIgnoredKeys(check: CheckOutcome, seen: readonly StandInCall[]): CheckOutcome {
  const call = seen.find(({ ignoredKeyHeader }) => ignoredKeyHeader !== undefined);
  if (check.is !== 'failed' || call === undefined) return check;
  const hint = `every call of ${call.standIn} counts, although they carry a key; if the real service honours it, give the stand-in idempotency: '${call.ignoredKeyHeader}'`;
  return { ...check, message: `${check.message} (${hint})` };
}
