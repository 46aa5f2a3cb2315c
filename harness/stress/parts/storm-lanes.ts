/**
 * Which lanes make storms, and at what rate. The first lane decides both. A lane that chose its own rate on a busy
 * machine would take a lower one, and pass storms that fail at the rate which the report names.
 */
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

export interface StormLanes {
  readonly rate: number;
  /** Their numbers, with the first. */
  readonly lanes: readonly number[];
}

interface Setting {
  readonly rate: number;
  /** What the rehearsal has shown to be easy for one copy of the system. */
  readonly comfortableRate: number;
  readonly cores: number;
  readonly hasOtherTrials: boolean;
}

const lanesMax = 32;
/** A comfortable load may take about so many. */
const coresOfLoad = 2;
const pollMs = 100;

export function stormLanesFor({ rate, comfortableRate, cores, hasOtherTrials }: Setting): StormLanes {
  const isLight = comfortableRate >= 2 * rate;
  const count = isLight ? lanesMax : Math.max(1, Math.floor(cores / coresOfLoad));
  // The second lane begins its trials at once, so that the first finding doesn't wait for a steady load.
  const all = Array.from({ length: lanesMax }, (_, at) => at + 1).filter((lane) => lane !== 2 || !hasOtherTrials);
  return { rate, lanes: all.slice(0, count) };
}

const fileIn = (claims: string): string => path.join(claims, '..', 'storm-lanes.json');

export function postStormLanes(claims: string, decided: StormLanes): void {
  // A lane must not read half of it.
  writeFileSync(`${fileIn(claims)}.new`, JSON.stringify(decided));
  renameSync(`${fileIn(claims)}.new`, fileIn(claims));
}

/** The first lane stops this one if it never gets so far. */
export async function awaitStormLanes(claims: string, signal: AbortSignal): Promise<StormLanes> {
  while (!existsSync(fileIn(claims))) await sleep(pollMs, undefined, { signal });
  return JSON.parse(readFileSync(fileIn(claims), 'utf8')) as StormLanes;
}

export const removeStormLanes = (claims: string): void => rmSync(fileIn(claims), { force: true });
