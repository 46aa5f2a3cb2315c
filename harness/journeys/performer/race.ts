/** `t.race`, on the side of the user's code. The host decides when each actor begins. */
import type { Remote } from '../../../core/util/channel.ts';
import { Refusal } from '../../client/refusal.ts';
import type { RunContext } from '../definition.ts';
import type { Host, Performer } from '../messages.ts';
import { actorNow, NoAnswer } from './steps.ts';

export interface Races extends Pick<Performer, 'act'> {
  of(key: string, contextOf: () => RunContext): RunContext['race'];
}

/** The name of a trial has it. */
const actorName = /^[\p{L}\p{N}_-]+$/u;

/** Ends a journey in the usual way. Any other error is the journey's own, or a failed assertion. */
export const isUsualEnd = (error: unknown): boolean => error instanceof NoAnswer || error instanceof Refusal;

export function createRaces(host: Remote<Host>): Races {
  const open = new Map<string, (actor: string) => Promise<void>>();
  return {
    act: async (key, actor) => open.get(key)?.(actor),
    of(key, contextOf) {
      let hasRaced = false;
      return async (actors) => {
        const names = namesOf(actors);
        if (hasRaced) throw new TypeError('t.race was called twice; give each race a journey of its own');
        hasRaced = true;
        const [results, errors] = [new Map<string, unknown>(), [] as unknown[]];
        open.set(key, async (name) => {
          try {
            results.set(name, await actorNow.run(name, () => actors[name]?.(contextOf())));
          } catch (error) {
            errors.push(error);
          }
        });
        await host('race', key, names).finally(() => open.delete(key));
        if (errors.length > 0) throw errors.find((error) => !isUsualEnd(error)) ?? errors[0];
        if (results.size < names.length) throw new NoAnswer('this run was without one of the actors');
        return Object.fromEntries(results) as never;
      };
    },
  };
}

function namesOf(actors: unknown): readonly [string, string] {
  const entries = Array.isArray(actors) ? [] : Object.entries(Object(actors));
  if (entries.length === 2 && entries.every(([name, act]) => actorName.test(name) && typeof act === 'function'))
    return entries.map(([name]) => name) as [string, string];
  throw new TypeError(
    "t.race: expected two functions under names without spaces, for example t.race({ ann: (t) => t.fetch('/a'), bob: (t) => t.fetch('/b') })",
  );
}
