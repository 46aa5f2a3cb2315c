/**
 * Compares an ending with the nearest state of the fault-free runs that fits what the customer was told. A 5xx tells
 * nothing: after k steps and then no answer, both the state after k steps and that after k + 1 are right.
 */
import type { Ending } from '../../../core/evidence/exploration.ts';
import { maxOf } from '../../../core/util/extremes.ts';
import type { StepOutcome } from '../../journeys/definition.ts';
import { isRead } from '../../journeys/is-read.ts';
import { type Effect, linesOf, minus } from './masks.ts';

export type ToldStep = StepOutcome & { readonly said?: string };

export interface Reference {
  /** Without repeated reads. */
  readonly steps: readonly ToldStep[];
  /** The effects after 0, 1, … steps. */
  readonly states: readonly (readonly Effect[])[];
  /** Of up to two runs: the effects after each write, and at the end. */
  readonly paths: readonly (readonly (readonly Effect[])[])[];
}

/** As it is stored and shown. */
export type Comparison = Pick<Ending, 'told' | 'steps' | 'same' | 'without' | 'with' | 'ignorable'>;

/** The same for the judge. */
export interface Differences {
  readonly effects: readonly Effect[];
  /** Of the nearest fault-free state, and beyond it. */
  readonly missing: readonly Effect[];
  readonly extra: readonly Effect[];
  /** Those of `extra` that are rows, and are there more often than in any fault-free state that has them. */
  readonly doubled: readonly Effect[];
  /** The statuses were the usual ones, but a body was not. */
  readonly saysOtherwise: boolean;
  /** The other answer is an error type of GraphQL, with which the journey ends. Like a 5xx, it promises nothing. */
  readonly endsInErrorType?: boolean;
  /** How often a fault-free state has it at most. */
  usualCount(effect: Effect): number;
}

export const repeatsRead = (name: string, before: string | undefined): boolean => name === before && isRead(name);

/** A customer who polls makes one step, which ends as its last read does. */
export const withoutPolls = (steps: readonly ToldStep[]): readonly ToldStep[] =>
  steps.filter(({ name }, at) => !repeatsRead(name, steps[at + 1]?.name));

export const stepInWords = ({ name, outcome, status, result, said }: ToldStep): string =>
  `${name} → ${outcome === 'no answer' ? `no answer${status ? ` (${status})` : ''}` : [status ?? outcome, result, said].filter(Boolean).join(' ')}`;

export const isRecord = ({ kind }: Effect): boolean => kind === 'rows' || kind === 'mail';
export const isDurable = (effect: Effect): boolean => isRecord(effect) && effect.is === 'added';
export const countOf = (effect: Effect, among: readonly Effect[]): number =>
  among.filter(({ text }) => text === effect.text).length;
const tablesOf = (effects: readonly Effect[]): readonly string[] => [...new Set(effects.map(({ table }) => table))];

/** A cache may lose a key at any time. Beside another key of its table, the missing one shows what differs. */
function missingOf(state: readonly Effect[], effects: readonly Effect[]): readonly Effect[] {
  const differing = tablesOf(minus(effects, state));
  return minus(state, effects).filter(
    ({ kind, is, table }) => kind !== 'cache' || is !== 'added' || differing.includes(table),
  );
}

/** `isWritten`: does any journey write this table without faults? */
export function compare(
  given: readonly ToldStep[],
  effects: readonly Effect[],
  reference: Reference,
  isWritten: (table: string) => boolean,
): { readonly compared: Comparison; readonly differences: Differences } {
  const steps = withoutPolls(given);
  const { states } = reference;
  const { told, allowed, saysOtherwise = false, endsInErrorType = false } = whatWasTold(steps, reference);
  // A row that is too many weighs more than one that is missing, because work that stops halfway leaves no others.
  const distance = (state: readonly Effect[]): number =>
    missingOf(state, effects).length + 2 * minus(effects, state).length;
  const begun = allowed.filter(
    (state) =>
      distance(state) === 0 || tablesOf(effects).every((table) => !isWritten(table) || tablesOf(state).includes(table)),
  );
  const nearest = (begun.length > 0 ? begun : allowed).reduce((best, state) =>
    distance(state) <= distance(best) ? state : best,
  );
  const [missing, extra] = [missingOf(nearest, effects), minus(effects, nearest)];
  const usual = (effect: Effect): number => maxOf(states.map((state) => countOf(effect, state)));
  const doubled = extra.filter((one) => isDurable(one) && usual(one) > 0 && countOf(one, effects) > usual(one));
  const compared: Comparison = {
    told,
    steps: steps.map(stepInWords),
    same: linesOf(minus(effects, extra)),
    without: linesOf(missing, extra),
    with: linesOf(extra, missing),
    ignorable: tablesOf([
      ...doubled.filter(({ kind }) => kind !== 'mail'),
      ...extra.filter(({ table }) => !isWritten(table)),
      ...[...missing, ...extra].filter(({ kind }) => kind === 'cache'),
    ]),
  };
  return {
    compared,
    differences: { effects, missing, extra, doubled, saysOtherwise, endsInErrorType, usualCount: usual },
  };
}

function whatWasTold(
  steps: readonly ToldStep[],
  { steps: usual, states }: Reference,
): Pick<Ending, 'told'> & { allowed: Reference['states']; saysOtherwise?: boolean; endsInErrorType?: boolean } {
  const differs = steps.findIndex(
    ({ name, outcome, result }, at) =>
      name !== usual[at]?.name || outcome !== usual[at]?.outcome || result !== usual[at]?.result,
  );
  if (differs === -1 && steps.length === usual.length)
    return {
      told: 'success',
      allowed: states.slice(-1),
      saysOtherwise: steps.some(({ said }, at) => said !== usual[at]?.said),
    };
  const alike = differs === -1 ? steps.length : differs;
  const told = steps[alike]?.outcome === 'no answer' ? 'no answer' : 'another answer';
  const endsInErrorType = alike === steps.length - 1 && /^\w*Error$/.test(steps[alike]?.result ?? '');
  // A journey may go on after a step without an answer.
  return { told, endsInErrorType, allowed: states.slice(alike, Math.max(alike + 1, steps.length) + 1) };
}

export function differenceOf(missing: readonly Effect[], extra: readonly Effect[]): string {
  const [less, more] = [tablesOf(missing), tablesOf(extra)];
  const parts = [
    ['something is missing in', less.filter((table) => !more.includes(table))],
    [
      'something differs in',
      less.filter((table) => more.includes(table)).flatMap((table) => placesThatDiffer(table, missing, extra)),
    ],
    ['there is more in', more.filter((table) => !less.includes(table))],
  ] as const;
  return parts
    .flatMap(([words, tables]) => (tables.length === 0 ? [] : `${words} ${tables.toSorted().join(', ')}`))
    .join('; ');
}

const namedColumnsMax = 3;

/** `orders.state`, if one row has taken the place of another and few columns differ. Otherwise the table. */
function placesThatDiffer(table: string, ...sides: readonly (readonly Effect[])[]): readonly string[] {
  const rows = sides.flat().filter((effect) => effect.table === table);
  const cells = rows.flatMap(({ text }) => text.slice(table.length).match(/[^\s=]+=\S*/g) ?? []);
  const single = cells.filter((cell) => cells.indexOf(cell) === cells.lastIndexOf(cell));
  const columns = [...new Set(single.map((cell) => `${table}.${cell.split('=')[0]}`))];
  const isPair = rows.length === 2 && rows[0]?.is === rows[1]?.is;
  return isPair && columns.length > 0 && columns.length <= namedColumnsMax ? columns : [table];
}
