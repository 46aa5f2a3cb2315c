/**
 * Mutation testing of the oracle. Each write of a fault-free run is taken out of its final state, and put in twice, and
 * the real masks and the real oracle are asked about the result. That needs no run, and no list of what they miss.
 */

import {
  areSameState,
  type Baseline,
  type Change,
  isRecord,
  isSuspectedTable,
  libraryOfRow,
  Oracle,
  type Rulings,
  tablesOf,
  withColumns,
} from '../../../checkers/effects/index.ts';
import type { Question } from '../../../core/evidence/exploration.ts';
import type { SeenSeam } from '../../plan/index.ts';
import type { Masks } from '../effects/index.ts';
import { type DropId, drops } from './drops.ts';
import { type Invalidation, isOfKey } from './invalidations.ts';
import { stepPresenting } from './passwords.ts';
import { isUpserted, type Stores, type Unseen, unseenFiles, unseenStatements } from './unaccounted.ts';
import { idOf, type Look, type Mutant, mutantsOf, type Write, writesIn } from './writes.ts';

export interface Sight {
  /** Without those that are ruled out, or that have changed nothing. */
  readonly writes: number;
  readonly seen: number;
  readonly questions: readonly Question[];
}

export interface Trace {
  readonly journey: string;
  readonly baseline: Baseline;
  /** Of one run. The last is its final state. */
  readonly looks: readonly Look[];
  /** Those that every run has. */
  readonly seams: readonly SeenSeam[];
  /** What further runs have changed, at any moment. */
  readonly others: readonly (readonly Change[])[];
  readonly stores: Stores;
  readonly invalidations: readonly Invalidation[];
}

export function testSight(trace: Trace, masks: Masks, rulings: Rulings): Sight {
  const { journey, looks, seams, others, stores } = trace;
  const isRuledOut = (row: Change): boolean =>
    rulings.isIgnored(row.table) ||
    libraryOfRow(row) !== undefined ||
    (row.kind === 'file' && masks.compared([row]).length === 0);
  const all = writesIn(looks);
  const writes = all.filter(({ row }) => !isRuledOut(row));
  const upserted = tablesOf(writes.map(({ row }) => row)).filter((table) => isUpserted(table, seams));
  const notices = oracleFor(trace, all, masks, rulings);
  const unaccounted = [
    ...unseenStatements(
      seams,
      all.map(({ row }) => row),
      stores,
    ),
    ...unseenFiles(others, masks),
  ].filter(({ name }) => !rulings.isIgnored(name) && !masks.isOfLibrary(name));
  const ofRows = writes.flatMap((write): readonly Unseen[] => {
    const { table } = write.row;
    if (isWipedOut(write, all, trace.baseline))
      return [{ name: `${table} removed`, mishap: `a write to ${table} were made twice`, drop: 'removed-later' }];
    for (const mutant of mutantsOf(write, upserted.includes(table), masks)) {
      const columns = mutant.columns.filter((column) => !rulings.isIgnored(`${table}.${column}`));
      if ((columns.length === 0 && mutant.columns.length > 0) || notices(write, mutant)) continue;
      const names = columns.map((column) => `${table}.${column}`);
      const name = masks.isIgnored(table)
        ? table
        : (names.find((one) => !masks.isKnownBlind(one)) ?? names[0] ?? table);
      return [{ name, mishap: `a write to ${name} were ${mutant.is}`, drop: dropOf(write, columns) }];
    }
    return [];
  });
  // What the masks leave out as a whole has its question already, or is listed as a framework's.
  const open = [...ofRows, ...unaccounted].filter(({ name }) => !masks.isKnownBlind(name));
  const questions = [...Map.groupBy(open, ({ name }) => name).values()].map((same) => {
    const [{ name, mishap, drop }] = same as [Unseen];
    return { name, text: `no trial of ${journey} would notice if ${mishap}, because ${drops[drop].because}` };
  });
  return { writes: writes.length + unaccounted.length, seen: writes.length - ofRows.length, questions };
}

function oracleFor(
  trace: Trace,
  all: readonly Write[],
  masks: Masks,
  rulings: Rulings,
): (write: Write, mutant: Mutant) => boolean {
  const { journey, baseline, looks, others } = trace;
  const final = looks.at(-1)?.changes ?? [];
  const states = baseline.states.with(-1, masks.effectsOf(final));
  // An ending that the accept file accepts was seen too. And a mutant must not count as a use of an entry.
  const oracle = new Oracle(new Map([[journey, { ...baseline, states }]]), {
    ...rulings,
    rulingOn: () => undefined,
    hasPolicies: false,
    isOverruled: () => false,
  });
  const shared = new Set(others.flat().map(idOf));
  // A journey may write thousands of rows alike.
  const answers = new Map<string, boolean>();
  const noticesRefusal = (at: number | undefined): boolean => {
    const step = at === undefined ? undefined : baseline.steps[at];
    if (at === undefined || step?.outcome !== 'ok') return false;
    const refused = { name: step.name, outcome: 'refused', status: 401, attempts: 1 } as const;
    const steps = [...baseline.steps.slice(0, at), refused];
    return oracle.assess({ journey, steps, effects: states[at] ?? [] }).finding !== undefined;
  };
  return (write, { is, rows, columns }) => {
    const { row, after, final: usual } = write;
    // A key that all customers share may be there before the journey. If it then stays, nothing has changed.
    if (row.kind === 'cache' && after === undefined && shared.has(idOf(row)))
      return row.is === 'changed' || trace.invalidations.some((one) => isOfKey(row, one));
    const shown = (forms: readonly Change[]): ReturnType<Masks['effectsOf']> =>
      masks.effectsOf(forms).map((effect) => withColumns(effect, (column) => columns.includes(column)));
    // Only the other rows tell whether such a column is outdated.
    const followsNewest = columns.some((column) => masks.pointers.followsNewest(row, column));
    const isMasked = columns.length > 0 && !followsNewest && areSameState(shown(rows), shown(usual ? [usual] : []));
    if (isMasked)
      return is === 'lost' && columns.some((column) => noticesRefusal(stepPresenting(write, column, all, looks)));
    const key = [row.kind, row.table, row.is, is, rows.length, ...columns].join(' ');
    if (!answers.has(key)) {
      const effects = masks.effectsOf([...final.filter((change) => change !== usual), ...rows]);
      // An abandoned request may rightly lose its write, which is no blind spot.
      const steps = baseline.steps.map(({ isAbandoned: _, ...step }) => step);
      const { finding, suspects, traces = [] } = oracle.assess({ journey, steps, effects });
      answers.set(key, finding !== undefined || suspects.length + traces.length > 0);
    }
    return answers.get(key) === true;
  };
}

/** A step that turns a cart into an order carries a doubled item on. One that only removes takes the evidence away. */
function isWipedOut({ row, step, final, later }: Write, all: readonly Write[], { steps }: Baseline): boolean {
  const removal = later.at(-1);
  if (!isRecord(row) || row.is !== 'added' || final !== undefined || removal === undefined || removal.step === step)
    return false;
  const leavesSomething = ({ step: at, after, final: last }: Write): boolean =>
    at === removal.step &&
    after !== undefined &&
    last !== undefined &&
    last.is !== 'removed' &&
    !isSuspectedTable(last.table);
  return steps[removal.step]?.name.startsWith('DELETE') === true || !all.some(leavesSomething);
}

function dropOf({ row }: Write, columns: readonly string[]): DropId {
  if (columns.length === 0) return row.kind === 'cache' ? 'removed-key' : 'same-effect';
  return columns.every((column) => row.freshIds?.has(column)) ? 'fresh-id' : 'masked-value';
}
