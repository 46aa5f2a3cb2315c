/**
 * Which lanes make storms, and at what rate. The first lane decides both. A lane that chose its own rate on a busy
 * machine would take a lower one, and pass storms that fail at the rate which the report names.
 */
import { readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { awaitFile, postFile, type Rehearsal } from '../../../trials/index.ts';

export interface StormLanes {
  readonly rate: number;
  /** Their numbers, with the first. */
  readonly lanes: readonly number[];
}

/** With what it was decided by. */
export interface Rehearsed extends StormLanes {
  readonly rehearsal: Rehearsal;
}

interface Setting {
  readonly rate: number;
  /** What the rehearsal has shown to be easy for one copy of the system. */
  readonly comfortableRate: number;
  /** See `Rehearsal`. */
  readonly capacity: number;
  readonly cores: number;
  readonly storms: number;
  readonly hasOtherTrials: boolean;
}

/** A comfortable load may take about so many. */
const coresOfLoad = 2;
/** If so many times its rate is comfortable, a load is so light that all storms can be made at once. */
const lightFrom = 1.5;
/**
 * A customer who mostly waits has a low comfortable rate, but costs little. From this capacity on, each core can carry
 * the storms of a lane, if there are enough to pay for its usual load. It is low because other lanes may have started
 * during the rehearsal.
 */
const cheap = { capacityLeast: 1, stormsOfLane: 3 };

/** A later lane may never start, since this one fills two cores. */
const afterLossesAndKills = 4;

export function stormLanesFor(setting: Setting): StormLanes {
  const { rate, comfortableRate, capacity, cores, storms, hasOtherTrials } = setting;
  // A slightly slower rehearsal must not leave all storms to one lane.
  const lightness = Math.min(1, Math.max(0, (comfortableRate / rate - 1) / (lightFrom - 1))) || 0;
  // Each measures its usual load first, which is in vain if no storm is left for it.
  const least = Math.max(1, Math.min(storms, Math.floor(cores / coresOfLoad)));
  const count = Math.max(1, Math.floor(least + lightness * (storms - least)));
  // The second lane begins its trials at once, so that the first finding doesn't wait for a steady load.
  const all = Array.from({ length: count + 1 }, (_, at) => at + 1).filter((lane) => lane !== 2 || !hasOtherTrials);
  const early = all.slice(0, count);
  const isCheap = capacity >= Math.max(cheap.capacityLeast, 2 * rate);
  const wanted = isCheap ? Math.min(cores, Math.floor(storms / cheap.stormsOfLane)) : 0;
  const from = Math.max((early.at(-1) ?? 0) + 1, hasOtherTrials ? afterLossesAndKills : 0);
  return { rate, lanes: [...early, ...Array.from({ length: wanted - count }, (_, at) => from + at)] };
}

const fileIn = (claims: string): string => path.join(claims, '..', '.rehearsed');

export const postStormLanes = (claims: string, decided: Rehearsed): void =>
  postFile(fileIn(claims), serialize(decided));

export async function awaitStormLanes(claims: string, signal: AbortSignal): Promise<Rehearsed> {
  await awaitFile(fileIn(claims), signal);
  return deserialize(readFileSync(fileIn(claims))) as Rehearsed;
}

export const removeStormLanes = (claims: string): void => rmSync(fileIn(claims), { force: true });
