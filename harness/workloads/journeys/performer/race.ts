/** `t.race`, on the side of the user's code. The host decides when each actor begins. */
import type { Remote } from '../../../../core/util/channel.ts';
import { Refusal } from '../../client/refusal.ts';
import type { PreparedActor, RunContext } from '../definition.ts';
import type { Host, Performer } from '../messages.ts';
import { actorNow, NoAnswer } from './steps.ts';

export interface Races extends Pick<Performer, 'act' | 'prepareActor'> {
  of(key: string, contextOf: () => RunContext): RunContext['race'];
}

/** The name of a trial has it. */
const actorName = /^[\p{L}\p{N}_-]+$/u;

/** Ends a journey in the usual way. Any other error is the journey's own, or a failed assertion. */
export const isUsualEnd = (error: unknown): boolean => error instanceof NoAnswer || error instanceof Refusal;

export function createRaces(host: Remote<Host>): Races {
  /** Each resolves with whether no actor has failed so far. */
  const open = new Map<string, Record<'setUp' | 'act', (actor: string) => Promise<boolean>>>();
  return {
    prepareActor: async (key, actor) => (await open.get(key)?.setUp(actor)) ?? false,
    act: async (key, actor) => void (await open.get(key)?.act(actor)),
    of(key, contextOf) {
      let hasRaced = false;
      return async (actors) => {
        const names = namesOf(actors);
        if (hasRaced) throw new TypeError('t.race was called twice; give each race a journey of its own');
        hasRaced = true;
        const [results, errors] = [new Map<string, unknown>(), [] as unknown[]];
        const prepared = new Map<string, unknown>();
        const run = async (
          name: string,
          into: typeof results,
          work: (actor: PreparedActor) => unknown,
        ): Promise<boolean> => {
          try {
            into.set(name, await actorNow.run(name, () => work(asPrepared(actors[name]))));
          } catch (error) {
            errors.push(error);
          }
          return errors.length === 0;
        };
        open.set(key, {
          setUp: (name) => run(name, prepared, (actor) => actor.setUp(contextOf())),
          act: (name) => run(name, results, (actor) => actor.act(contextOf(), prepared.get(name))),
        });
        await host('race', key, names).finally(() => open.delete(key));
        if (errors.length > 0) throw errors.find((error) => !isUsualEnd(error)) ?? errors[0];
        if (results.size < names.length) throw new NoAnswer('this run was without one of the actors');
        return Object.fromEntries(results) as never;
      };
    },
  };
}

const asPrepared = (actor: unknown): PreparedActor =>
  typeof actor === 'function' ? { setUp: () => undefined, act: (t) => actor(t) } : Object(actor);

const isActor = ({ setUp, act }: PreparedActor): boolean => typeof setUp === 'function' && typeof act === 'function';

function namesOf(actors: unknown): readonly [string, string] {
  const entries = Array.isArray(actors) ? [] : Object.entries(Object(actors));
  if (entries.length === 2 && entries.every(([name, act]) => actorName.test(name) && isActor(asPrepared(act))))
    return entries.map(([name]) => name) as [string, string];
  throw new TypeError(
    "t.race: expected two functions under names without spaces, for example t.race({ ann: (t) => t.fetch('/a'), bob: (t) => t.fetch('/b') }); each may also be { setUp, act }",
  );
}
