/**
 * Lanes are whole copies of the system, each explored by a process of its own. They take over what the first has
 * learned, and so plan the same trials. A trial belongs to the lane that claims it first. So none waits while work is
 * left, and the order of the trials is kept.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { z } from 'zod';
import { digestOf } from '../../../../checkers/effects/index.ts';
import type { Secrets } from '../../../../core/secrets/index.ts';
import { type ExploreOptions, labelOf, type PlannedTrial } from '../../../plan/index.ts';
import type { PreparedRun, RunIo } from '../../../runs/index.ts';
import { entriesOf, type Log } from '../../verdict/index.ts';

/** What the first lane knows of the others. */
export interface OtherLanes {
  /** They start even if the services change files of the project. */
  readonly areAskedFor: boolean;
  /** Is called before its system starts. */
  begin(first: FirstLane): Promise<void>;
  /** Is called before it learns. */
  started(): void;
  /** Is called after the first runs of the journeys, and again once the trials are planned. */
  offer(work: Work): void;
  /** Those that have not ended, with the first. */
  readonly count: number;
  /** Those that were started. */
  readonly all: readonly OtherLane[];
  /** The ids of the endings that they have confirmed, or for a storm its summary. Several lanes may have the same. */
  readonly findings: readonly string[];
  /** One of them has ended as invalid. */
  readonly haveFound: boolean;
  /** Resolves when that is so, or when one has ended its trials at a finding. */
  readonly found: Promise<void>;
  readonly leftovers: readonly string[];
  /** The others begin no task until `work` is done. It waits a while for those that they have begun. */
  whileResting<Result>(work: () => Promise<Result>): Promise<Result>;
  /**
   * Resolves with those that have claimed a trial, once all have ended. `atOnce`: they are stopped. Any that is left at
   * `killAt`, in milliseconds since 1970, is killed.
   */
  join(atOnce: boolean, killAt?: number): Promise<readonly OtherLane[]>;
}

export interface OtherLane {
  readonly index: number;
  /** The directory of its run, once that has begun. */
  readonly run: string;
  readonly beganAfterMs: number;
  /** Of its error output. */
  lastLine(): string;
}

export interface Work {
  /** The first lane is still learning. */
  readonly isGuess: boolean;
  /** Some journeys have not run yet, and may still show an obstacle. */
  readonly isEarly?: boolean;
  /** How long the trials that are left would take in one lane. */
  leftMs(): number;
  /** For how much longer the first lane only watches for background jobs. */
  watchMs?(): number;
  /** How long a lane needs to check the baselines on its own copy. */
  readonly runsMs: number;
  /** Why copies of the system would share state, as a clause. */
  readonly obstacle: string | undefined;
}

export interface FirstLane {
  readonly prepared: PreparedRun;
  readonly directory: string;
  /** See `lane` of the options. */
  readonly beganAt: number;
  /** The published ports that were called so far. */
  readonly usedPorts: ReadonlySet<number>;
  /** The folder of the claims, or `undefined` once it is clear that no other lane starts. */
  shareAt(claims: string | undefined): void;
  nowMs(): number;
  /** A note is only shown. A notice is a part of the report. */
  note(text: string): void;
  notice(text: string): void;
}

/** Where a further lane keeps its run: beside the claims, in the run of the first. */
export const folderOfLane = ({ claims, lane }: ExploreOptions): string | undefined =>
  claims && lane && path.join(claims, '..', `lane-${lane.index}`);

const laneMessage = z.discriminatedUnion('is', [
  z.object({ is: z.enum(['planned', 'resting', 'over', 'loading', 'loaded']) }),
  z.object({ is: z.literal('withdrawn'), why: z.string() }),
  z.object({ is: z.literal('sighted'), text: z.string() }),
  z.object({ is: z.literal('confirmed'), text: z.string(), ending: z.string() }),
]);

/** What a further lane tells the first at once, as a line of JSON. The verdict comes from its log. */
export type LaneMessage = z.infer<typeof laneMessage>;

/** `undefined` for other output, such as a `console.log` of the target. */
export function laneMessageIn(line: string): LaneMessage | undefined {
  try {
    return laneMessage.parse(JSON.parse(line));
  } catch {
    return undefined;
  }
}

/** A further lane sends its messages to the first. The first shows its own. */
export const tellerOf =
  (isFurther: boolean, io: RunIo, secrets: Secrets, note: (text: string) => void) =>
  (message: LaneMessage): void => {
    if (isFurther) {
      // The target may have left a line open.
      io.stdout('\n');
      io.stdout(`${JSON.stringify(secrets.shown(message))}\n`);
    } else if ('text' in message) note(message.text);
  };

const trialsBeganMs = (log: Log): number => entriesOf(log, 'planned')[0]?.atMs ?? 0;

/** With the times of its findings counted from the first trial of the first lane. */
export function seenFrom(first: Log, log: Log, beganAfterMs: number): Log {
  const lagMs = beganAfterMs + trialsBeganMs(log) - trialsBeganMs(first);
  return log.map((entry) =>
    entry.is === 'observed' && entry.ending
      ? { ...entry, ending: { ...entry.ending, foundAfterMs: entry.ending.foundAfterMs + lagMs } }
      : entry,
  );
}

/** The soak belongs to the first lane, whose report has the load graph. */
export const soakClaim = 'soak';

/**
 * A further lane claims one of these once it has made a trial. Unless a storm has passed, or has only known findings,
 * the first lane makes it too. And unless one of its examples has passed, it waits for the late effects of that.
 */
export const claimAfter = (trial: string, hasPassed: boolean): string => `${hasPassed ? 'passed' : 'left'} ${trial}`;

/** A lane claims this once it has waited a known outage out. */
export const claimOfOutage = (id: string): string => `outage ${id}`;

/** The schedules of a race go together, because they share what is learned of it. */
export function claimOf({ name, journey, schedule, load, series }: PlannedTrial): string {
  if (load === 'soak') return soakClaim;
  return schedule === undefined ? (series ?? name) : `${journey}: race ${labelOf(schedule.race)}`;
}

/** While this file exists, further lanes begin no task. */
export const restFileIn = (claims: string): string => path.join(claims, '..', 'resting');

export function isTaken(claims: string, lane: number, what: string): boolean {
  const file = path.join(claims, digestOf(what));
  return existsSync(file) && readFileSync(file, 'utf8') !== String(lane);
}

/** Returns whether it is this lane's. */
export function claim(claims: string, lane: number, what: string): boolean {
  const file = path.join(claims, digestOf(what));
  try {
    writeFileSync(file, String(lane), { flag: 'wx' });
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    return readFileSync(file, 'utf8') === String(lane);
  }
}
