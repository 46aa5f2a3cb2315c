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
  readonly cores: number;
  readonly storms: number;
  readonly hasOtherTrials: boolean;
}

/** A comfortable load may take about so many. */
const coresOfLoad = 2;
/** If so many times its rate is comfortable, a load is so light that all storms can be made at once. */
const lightFrom = 1.5;

export function stormLanesFor({ rate, comfortableRate, cores, storms, hasOtherTrials }: Setting): StormLanes {
  // A slightly slower rehearsal must not leave all storms to one lane.
  const lightness = Math.min(1, Math.max(0, (comfortableRate / rate - 1) / (lightFrom - 1))) || 0;
  // Each measures its usual load first, which is in vain if no storm is left for it.
  const least = Math.max(1, Math.min(storms, Math.floor(cores / coresOfLoad)));
  const count = Math.max(1, Math.floor(least + lightness * (storms - least)));
  // The second lane begins its trials at once, so that the first finding doesn't wait for a steady load.
  const all = Array.from({ length: count + 1 }, (_, at) => at + 1).filter((lane) => lane !== 2 || !hasOtherTrials);
  return { rate, lanes: all.slice(0, count) };
}

const fileIn = (claims: string): string => path.join(claims, '..', '.rehearsed');

export const postStormLanes = (claims: string, decided: Rehearsed): void =>
  postFile(fileIn(claims), serialize(decided));

export async function awaitStormLanes(claims: string, signal: AbortSignal): Promise<Rehearsed> {
  await awaitFile(fileIn(claims), signal);
  return deserialize(readFileSync(fileIn(claims))) as Rehearsed;
}

export const removeStormLanes = (claims: string): void => rmSync(fileIn(claims), { force: true });
