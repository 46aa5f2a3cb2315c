/** An entry of the known file, and the kinds of harm that it stands for. */
import { z } from 'zod';
import { type Ending, type EndingKind, endingKinds } from '../../../../core/evidence/exploration.ts';
import { directed } from './known-columns.ts';

const kindSchema = z.enum(Object.keys(endingKinds) as EndingKind[]);

const writtenSchema = z.strictObject({
  what: z.string().optional(),
  kind: kindSchema,
  /** Of endings that are only to review: what they would have been without their excuses. */
  'may-be': z.array(kindSchema).optional(),
  trials: z.array(z.string().regex(/^[\w-]+: /, 'expected the name of a trial')).min(1),
  tables: z.array(z.string()),
  /** Files of version 0.2.0 lack them. */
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
export type Entry = Readonly<z.infer<typeof writtenSchema>>;

export const entrySchema = writtenSchema.transform(withDirections);

/** What an ending would be without its excuses. Whether each try has a row is a matter of design, not of chance. */
export const excusedIn = ({ excuses = [] }: Ending): EndingKind[] =>
  excuses.some(({ id }) => id === 'abandoned-try') ? [] : excuses.map(({ kind }) => kind);

/** Timing decides whether missing work is called lost, orphaned or torn, but never turns it into a double. */
type Side = 'surplus' | 'lack';

const sidesOf = (kinds: readonly EndingKind[]): readonly Side[] =>
  kinds.flatMap((kind) => (endingKinds[kind].breaksPromise ? (kind === 'doubled' ? 'surplus' : 'lack') : []));

const sidesIn = (entry: Entry): readonly Side[] => sidesOf([entry.kind, ...(entry['may-be'] ?? [])]);

/** For an ending that is not a confirmed harm. An entry that names no harm either stands for any. */
export function mayBeOf(entry: Entry, ending: Ending): boolean {
  const known = sidesIn(entry);
  const own = sidesOf(endingKinds[ending.kind].breaksPromise ? [ending.kind] : excusedIn(ending));
  return known.length === 0 || own.every((side) => known.includes(side));
}

/**
 * Up to version 0.6.0, `orders.*` did not say whether the row is missing or extra. The kind tells, but only for the
 * table that the entry is about: a loss may come with an extra row elsewhere, such as that of a dead job.
 */
function withDirections(entry: Entry): Entry {
  const { kind, what = '', tables, columns, 'only-at': onlyAt } = entry;
  const harms = [kind, ...(entry['may-be'] ?? [])].filter((one) => one !== 'review');
  const areAll = (harm: EndingKind): boolean => harms.length > 0 && harms.every((one) => one === harm);
  const linesOf = (line: string): readonly string[] => {
    const [, table] = /^(.*?)\.\*(?: |$)/.exec(line) ?? [];
    if (table === undefined || /\((?:missing|extra)\)$/.test(line)) return [line];
    const isSubject = tables.length === 1 || what.split(/[\s,;]+/).includes(table);
    const hasTwo = columns?.some((other) => other !== line && other.startsWith(`${table}.*`));
    if (isSubject && !hasTwo && areAll('lost')) return [directed(line, 'missing')];
    if (isSubject && !hasTwo && areAll('doubled')) return [directed(line, 'extra')];
    return [directed(line, 'missing'), directed(line, 'extra')];
  };
  const trialsByLine = Object.entries(onlyAt ?? {}).flatMap(([line, trials]) =>
    linesOf(line).map((one) => [one, trials] as const),
  );
  return {
    ...entry,
    ...(columns && { columns: columns.flatMap(linesOf) }),
    ...(onlyAt && { 'only-at': Object.fromEntries(trialsByLine) }),
  };
}
