/** The two actors of a `t.race`. */
import type { ToldStep } from '../../../../core/evidence/steps.ts';
import type { Remote } from '../../../../core/util/channel.ts';
import type { Performer } from '../messages.ts';
import { type Browser, type Performance, toldIn } from './performance.ts';

export interface Actor {
  readonly name: string;
  /** Resolves with its steps, once it has ended. */
  act(): Promise<readonly ToldStep[]>;
}

/** Gives each actor a browser, and runs its set-up. `undefined`: a set-up has failed, or the journey is `over`. */
export async function prepareActors(
  journey: Performance,
  names: readonly [string, string],
  performer: Remote<Performer>,
  over: Promise<void>,
): Promise<readonly [Actor, Actor] | undefined> {
  const { key } = journey.record;
  // With replicas, each actor talks to another one, so that a lock in one process doesn't hide the race.
  const browserOf = (at: number): Browser =>
    ({ position: journey.position + at, ...(journey.jar && { jar: journey.jar.cloneSync() }) }) as Browser;
  journey.actors = new Map(names.map((name, at) => [name, browserOf(at)]));
  for (const name of names) {
    const isPrepared = await Promise.race([performer('prepareActor', key, name), over]);
    if (isPrepared !== true) return undefined;
  }
  // The steps of a set-up only have the cookies of their actor.
  for (const step of journey.steps) Reflect.deleteProperty(step, 'actor');
  const actorOf = (name: string): Actor => ({
    name,
    async act() {
      // One that waits for the other never ends in a serial order. The journey's time-out ends it then.
      await Promise.race([performer('act', key, name), over]);
      return toldIn(journey).filter(({ actor }) => actor === name);
    },
  });
  return [actorOf(names[0]), actorOf(names[1])];
}
