/** What only `harness explore` can be told. */
import { z } from 'zod';
import type { Trial } from '../../core/evidence/exploration.ts';
import { discoverySchema, type ResolvedConfig } from '../config/index.ts';

const part = z.strictObject({ index: z.int().min(1), of: z.int().min(1) });

export const exploreOptionsSchema = z.strictObject({
  /** The journey, if it is a program. */
  command: z.array(z.string()).optional(),
  /** The command is run once for each of these names, and each run is a journey. */
  test: z.array(z.string()).optional(),
  /** Paths that are read after each trial of the command, with spaces between them. */
  readBack: z.string().optional(),
  /** The target was made from the compose file of the working directory. */
  hasNoTargetFile: z.boolean(),
  ...discoverySchema.shape,
  budgetMs: z.number().optional(),
  only: z.array(z.string()),
  skip: z.array(z.string()),
  shard: part.optional(),
  /** It is a further lane of an exploration, and claims its trials in that folder. */
  lane: part
    .extend({
      /** When the first lane began, in milliseconds since 1970. A budget counts from then. */
      beganAt: z.number().optional(),
      /** The user has not asked for it, so it gives up rather than disturb the others. */
      isSpare: z.literal(true).optional(),
    })
    .optional(),
  claims: z.string().optional(),
  /** The directory of an earlier exploration. What has changed since is tried first. */
  since: z.string().optional(),
  /** A revision of git. Only what has changed since must be tried. */
  changed: z.string().optional(),
  /** The findings of that exploration whose trials are in `only`. */
  recheck: z.strictObject({ run: z.string(), ids: z.array(z.string()) }).optional(),
  acceptFile: z.string(),
  ages: z.boolean(),
  /** `false`: it doesn't look for the lines of code that send requests. */
  findsLines: z.literal(false).optional(),
  /** It may age the data of databases that the run did not start. */
  allowWrites: z.boolean(),
  /** A shell command that renews a system which the run did not start. */
  reset: z.string().optional(),
  /** It kills nodes also where each restart takes longer than the last. */
  crashPoints: z.boolean().optional(),
  /** It kills stores and brokers that the run did not start. */
  killStores: z.boolean().optional(),
  /** It compares the tables of well-known job queues and web frameworks like any others. */
  compareLibraries: z.boolean().optional(),
});

export type ExploreOptions = z.infer<typeof exploreOptionsSchema>;

export interface ExploreSettings {
  readonly config: ResolvedConfig;
  readonly options: ExploreOptions;
  /** Trials that have held in an exploration that was stopped. */
  readonly done: readonly Trial[];
}
