/**
 * The file in which people rule on endings. It holds differences from the fault-free state, and of each row only the
 * columns that they care to name. So refactoring and new columns leave it alone.
 */

import { writeFileSync } from 'node:fs';
import { z } from 'zod';
import {
  areAlike,
  entryFor,
  type Form,
  hiddenKindOf,
  parseLine,
  type Ruled,
  type Rulings,
  withoutPart,
} from '../../checkers/effects/index.ts';
import { ignoreKeyOf, kindsWith, type Policy, policies } from '../../core/evidence/exploration.ts';
import { asWildcards, Secrets } from '../../core/secrets/index.ts';
import { beginsLike } from '../../nemesis/index.ts';
import { UsageError } from '../config/index.ts';
import { type Reading, readingsOf, retiredExcuses } from './accept-migration.ts';
import { GivenByUser, rolesSchema } from './roles.ts';
import { openYaml, type YamlFile } from './yaml-file.ts';

export const usualAcceptFile = 'explore.accepted.yaml';

const reason = z.string('expected the reason').min(1);
const entrySchema = z.strictObject({
  journey: z.string().optional(),
  told: z.enum(['success', 'no answer', 'another answer']).optional(),
  kind: z.enum([...kindsWith('needsName'), 'review' as const].toSorted()).optional(),
  without: z.array(z.string()).optional(),
  with: z.array(z.string()).optional(),
  because: reason,
});
const fileSchema = z.strictObject({
  ignore: z.record(z.string(), reason, 'expected lines such as "payment_errors: only a log"').nullish(),
  'best-effort': z.record(z.string(), reason, 'expected lines such as "smtp/mails: users can ask again"').nullish(),
  'at-least-once': z.record(z.string(), reason, 'expected lines such as "smtp/mails: a copy does no harm"').nullish(),
  accept: z.array(entrySchema).nullish(),
  reject: z.array(entrySchema).nullish(),
  overrule: z.record(z.string(), reason, 'expected lines such as "route-only-asks: it moves money"').nullish(),
  outside: z.record(z.string(), reason, 'expected lines such as "payments: our fake of the provider"').nullish(),
  roles: rolesSchema,
  crashes: z.literal('invalid', 'expected "crashes: invalid"').optional(),
});

type Entry = z.infer<typeof entrySchema>;

/** Stands in for a `*` that is part of a name, while `*` is the wildcard. */
const star = '\0';
const withStars = (key: string): string => key.replaceAll('\\*', star);

/** A table of objects is one bucket. That of a call has a whole path, and other columns. */
const ofCall = /\/|:id|\.(?:method|body)$/;

/** A file that doesn't exist has no entries. An entry may have a secret in clear, or as `secrets` show it. */
export function readAcceptFile(file: string, excuses: readonly string[], secrets = new Secrets()): Rulings {
  const { content } = open(file);
  const { ignore, accept, reject, overrule, outside, crashes } = content;
  const overruled = Object.keys(overrule ?? {});
  const unknown = overruled.find((id) => !excuses.includes(id) && !retiredExcuses.includes(id));
  if (unknown !== undefined) {
    const happened = `${file} overrules ${unknown}, which is not a known excuse`;
    throw new UsageError({ code: 'unknown-name', happened, expected: `one of ${excuses.join(', ')}` });
  }
  const idle = new Set(overruled);
  const roles = new GivenByUser(content.roles ?? {});
  const ignored = [...Object.keys(ignore ?? {}), ...roles.bookkeeping];
  const providers = Object.keys(outside ?? {});
  const uncalled = new Set(providers);
  const used = new Set<unknown>();
  const first = <One>(among: readonly One[], fits: (one: One) => boolean): One | undefined => {
    const found = among.find(fits);
    if (found !== undefined) used.add(found);
    return found;
  };
  const declared = policies.flatMap((policy) =>
    Object.entries(content[policy] ?? {}).map(([key, because]) => ({ policy, key, because })),
  );
  const keys = [...ignored, ...declared.map(({ key }) => key)];
  const patterns = new Map(keys.map((key) => [key, asWildcards(withStars(key))]));
  const covers = (key: string, name: string): boolean =>
    ['.', '/'].some((next) => beginsLike(name + next, `${patterns.get(key)}${next}`));
  const isCovered = (name: string): boolean => first(ignored, (key) => covers(key, name)) !== undefined;
  const entries = [...(accept ?? []), ...(reject ?? [])];
  const named = new Set(namesIn(entries));
  return {
    ignored,
    rejected: [...new Set(namesIn(reject ?? []))],
    forbidsCrashes: crashes !== undefined,
    hasPolicies: declared.length > 0,
    policyOn: (policy, name) =>
      first(declared, (one) => one.policy === policy && covers(one.key, name.replaceAll('*', star)))?.because,
    isOverruled(excuse) {
      idle.delete(excuse);
      return overruled.includes(excuse);
    },
    isOutside(role) {
      uncalled.delete(role);
      return providers.includes(role);
    },
    namesCallsOf: (server) =>
      [...named, ...ignored].some(
        (name) => name.startsWith(`${server}/`) && ofCall.test(name.slice(server.length + 1)),
      ),
    rolesOf: roles.of,
    isNamed: (name) => named.has(name) || roles.has(name),
    isIgnored: (name) => isCovered(name.replaceAll('*', star)),
    stillIgnores: (key) => isCovered(withStars(key)),
    rulingOn(ending, leftOut = [], suite = ending.journey) {
      const fits = (entry: Entry, without: readonly string[]): boolean =>
        matches(entry, entry.journey === suite ? { ...ending, journey: suite } : ending, without, secrets);
      // What was rejected may have been harmless without the rows that are left out now.
      const rejected = first(reject ?? [], (entry) => fits(entry, []));
      const entry = rejected ?? first(accept ?? [], (one) => fits(one, leftOut));
      return entry && { is: rejected ? 'rejected' : 'accepted', because: entry.because };
    },
    unused: () =>
      [
        ...ignored.filter((key) => !used.has(key)).map((key) => `ignore: ${key}`),
        ...declared.filter((one) => !used.has(one)).map(({ policy, key }) => `${policy}: ${key}`),
        ...entries.filter((entry) => !used.has(entry)).map(({ because }) => `"${because}"`),
        ...roles.unused().map((key) => `roles: ${key}`),
        ...[...uncalled].map((role) => `outside: ${role}`),
        ...[...idle].map((id) => `overrule: ${id}`),
      ].map((what) => `nothing matched ${what} in ${file}`),
  };
}

export function journeysRuledIn(file: string): readonly string[] {
  const { accept, reject } = open(file).content;
  return [...(accept ?? []), ...(reject ?? [])].flatMap(({ journey }) => journey ?? []);
}

const namesIn = (entries: readonly Entry[]): readonly string[] =>
  entries
    .flatMap((entry) => [...(entry.with ?? []), ...(entry.without ?? [])])
    .map(parseLine)
    .flatMap(({ table, cells }) => [table, ...[...cells.keys()].map((column) => `${table}.${column}`)]);

/** As in `orders paid`. Without that word, the line would match more than it says. */
function hasStrayWord(line: string): boolean {
  const [, ...words] = line.trim().split(/\s+/);
  return words.some((word) => !word.includes('=') && word !== 'changed' && word !== 'removed');
}

function matches(entry: Entry, ending: Ruled, leftOut: readonly string[], secrets: Secrets): boolean {
  const isAbout =
    [undefined, ending.journey, withoutPart(ending.journey)].includes(entry.journey) &&
    (entry.told ?? ending.told) === ending.told;
  const listsRows = namesIn([entry]).length > 0;
  const hasRows = ending.with.length + ending.without.length > 0;
  const hidden = hiddenKindOf(ending);
  const fitsKind = entry.kind === hidden || (hidden === undefined && entry.kind === ending.kind);
  if (!isAbout || !fitsKind || listsRows !== hasRows) return false;
  return (['with', 'without'] as const).every((side) => {
    if (entry[side]?.some(hasStrayWord)) return false;
    const given = (entry[side] ?? []).map(parseLine);
    return readingsOf(given, side, ending, leftOut).some((reading) => pairUp(reading, ending[side], secrets));
  });
}

/** One line for each pattern, and none left over: a perfect matching, by augmenting paths. */
function pairUp({ patterns, alsoFits }: Reading, lines: readonly string[], secrets: Secrets): boolean {
  if (patterns.length !== lines.length) return false;
  // An entry may have one secret in clear, and another masked.
  const rows = lines.map((line) => [line, secrets.shown(line)].map(parseLine));
  const hasCell = ({ cells, is }: Form, [column, given]: readonly [string, string]): boolean => {
    const value = cells.get(column);
    return value !== undefined && (isLike(value, given) || alsoFits?.(value, given, is === 'changed') === true);
  };
  const fits = (pattern: Form, row: readonly Form[]): boolean =>
    row.some((form) => areAlike(form, pattern)) &&
    [...pattern.cells].every((cell) => row.some((form) => hasCell(form, cell)));
  const taken = new Map<number, Form>();
  const place = (pattern: Form, tried: Set<number>): boolean =>
    rows.some((row, at) => {
      if (tried.has(at) || !fits(pattern, row)) return false;
      const rival = taken.get(at);
      if (rival !== undefined && !place(rival, tried.add(at))) return false;
      taken.set(at, pattern);
      return true;
    });
  return patterns.every((pattern) => place(pattern, new Set()));
}

/** `*` stands for any time, also for one that is shown as an offset. */
const isLike = (value: string, given: string): boolean =>
  value === given || (given === '*' && /^[+-]\d+[mhd]$/.test(value));

/** Keeps the comments of the file. */
export function addRuling(
  file: string,
  ruling: { part: 'ignore' | Policy; name: string } | { list: 'accept' | 'reject'; ending: Ruled },
  because: string,
): void {
  const { document, content } = open(file);
  const part = 'part' in ruling ? ruling.part : ruling.list;
  if (!content[part]) document.set(part, document.createNode('part' in ruling ? {} : []));
  if ('part' in ruling) document.setIn([part, ignoreKeyOf(ruling.name)], because);
  else document.addIn([part], document.createNode(entryFor(ruling.ending, because)));
  writeFileSync(file, document.toString({ lineWidth: 0 }));
}

const open = (file: string): YamlFile<z.infer<typeof fileSchema>> =>
  openYaml(file, fileSchema, 'YAML with `ignore`, `accept` and `reject`, as docs/reference/accept-file.md shows');
