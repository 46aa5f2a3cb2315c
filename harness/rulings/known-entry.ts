/** An entry of the known file, and the kinds of harm that it stands for. */
import { z } from 'zod';
import { type Ending, type EndingKind, endingKinds } from '../../core/evidence/exploration.ts';
import { withOneNameForScripts } from '../workloads/index.ts';
import { columnsIn, isDirected } from './known-columns.ts';

const kindSchema = z.enum(Object.keys(endingKinds) as EndingKind[]);

export const entrySchema = z.strictObject({
  what: z.string().optional(),
  kind: kindSchema,
  /** Of endings that are only to review: what they would have been without their excuses. */
  'may-be': z.array(kindSchema).optional(),
  trials: z.array(z.string().regex(/^[\w-]+: /, 'expected the name of a trial')).min(1),
  tables: z.array(z.string()),
  columns: z.array(z.string()).optional(),
  /** The columns that only some of its trials harm, with those trials. */
  'only-at': z.record(z.string(), z.array(z.string())).optional(),
  /** `harness test` has recorded it. */
  'under-load': z.literal(true).optional(),
  checker: z.string().optional(),
  /** Under load, that of an ending without columns, which nothing else tells from others. */
  id: z.string().optional(),
  because: z.string().nullish(),
});
export type WrittenEntry = Readonly<z.infer<typeof entrySchema>>;

export interface Entry extends WrittenEntry {
  readonly columns: string[];
  /** The entry to compare with this ending, if its columns and trials depend on that. */
  readonly fittedTo?: (ending: Ending, trial: string) => Entry;
}

export const withoutNumbers = (trial: string): string => withOneNameForScripts(trial.replace(/ #\d+/g, ''));
export const journeyOf = (trial: string): string => trial.split(':', 1).join();
/** Without the kind of failure: `place: api>db UPDATE users`. */
export const requestOf = (trial: string): string => withoutNumbers(trial).replace(/ [a-z-]+(?= \S+>)/g, '');

const isOfLoad = (trial: string): boolean =>
  /^[^:]+: (?:lost-|closed |kill-|pause-leader |overlapping-retry |job-error |retry-storm|race |soak)/.test(trial);

/** Does the plan that has recorded the entry lack this kind of failure, so that the entry couldn't name the trial? */
export function isOfOtherPlan({ seen }: Ending, trial: string, entry: Entry): boolean {
  const isUnderLoad = seen !== undefined && 'judgedBy' in seen;
  if (isUnderLoad === (entry['under-load'] === true)) return false;
  return isUnderLoad ? trial.includes(': lost-requests ') : !isOfLoad(trial) && entry.trials.every(isOfLoad);
}

/** What an ending would be without its excuses. Whether each try has a row is a matter of design, not of chance. */
export const excusedIn = ({ excuses = [] }: Ending): EndingKind[] =>
  excuses.some(({ id }) => id === 'abandoned-try') ? [] : excuses.map(({ kind }) => kind);

/** Timing decides whether missing work is called lost, orphaned or torn, but never turns it into a double. */
type Side = 'surplus' | 'lack';

const sidesOf = (kinds: readonly EndingKind[]): readonly Side[] =>
  kinds.flatMap((kind) => (endingKinds[kind].breaksPromise ? (kind === 'doubled' ? 'surplus' : 'lack') : []));

const sidesIn = (entry: Entry): readonly Side[] => sidesOf([entry.kind, ...(entry['may-be'] ?? [])]);

/** For an ending that is not a confirmed harm. Without `may-be`, an entry to review doesn't say what it may be. */
export function mayBeOf(entry: Entry, ending: Ending): boolean {
  const known = sidesIn(entry);
  const own = sidesOf(endingKinds[ending.kind].breaksPromise ? [ending.kind] : excusedIn(ending));
  if (known.length === 0) return own.length === 0 || entry['may-be'] === undefined;
  // A row says whether it is missing or extra, but a column that no rule names may have moved either way.
  if (own.length === 0) return columnsIn(ending).every(isDirected);
  return own.every((side) => known.includes(side));
}
