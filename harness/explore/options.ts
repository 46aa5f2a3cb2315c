/** What only `harness explore` can be told, and which trials follow from it. */
import { z } from 'zod';
import { beginsLike } from '../../nemesis/index.ts';
import { digestOf } from './endings/masks.ts';

const part = z.strictObject({ index: z.int().min(1), of: z.int().min(1) });

export const exploreOptionsSchema = z.strictObject({
  /** The journey, if it is a program. */
  command: z.array(z.string()).optional(),
  /** The target was made from the compose file of the working directory. */
  hasNoTargetFile: z.boolean(),
  budgetMs: z.number().optional(),
  only: z.array(z.string()),
  skip: z.array(z.string()),
  shard: part.optional(),
  /** A part of the shard. */
  lane: part.optional(),
  acceptFile: z.string(),
  ages: z.boolean(),
  /** It may age the data of databases that the run did not start. */
  allowWrites: z.boolean(),
  /** A shell command that renews a system which the run did not start. */
  reset: z.string().optional(),
  /** It kills nodes also where each restart takes longer than the last. */
  crashPoints: z.boolean().optional(),
});

export type ExploreOptions = z.infer<typeof exploreOptionsSchema>;

export const otherShard = 'it belongs to another shard';

/** A whole name means that trial alone, and not also its `#2`. Anything else may stand anywhere in a name. */
export function isNamed(name: string, pattern: string): boolean {
  return /^[\w-]+: [\w-]+ \S+>\S+ .*[^*]$/.test(pattern) ? name === pattern : beginsLike(name, `*${pattern}`);
}

/** Why the user's options leave this trial out. A pair needs its first failure made, and goes to the shard of that. */
export function whyLeftOut(name: string, { only, skip, shard, lane }: ExploreOptions): string | undefined {
  const hash = Number.parseInt(digestOf(name.split(' + ')[0] ?? name), 16);
  if (shard !== undefined && hash % shard.of !== shard.index - 1) return otherShard;
  if (lane !== undefined && Math.floor(hash / (shard?.of ?? 1)) % lane.of !== lane.index - 1) return otherShard;
  if (only.length > 0 && !only.some((pattern) => isNamed(name, pattern) || pattern.startsWith(`${name} + `)))
    return 'left out by --only';
  return skip.some((pattern) => isNamed(name, pattern)) ? 'left out by --skip' : undefined;
}
