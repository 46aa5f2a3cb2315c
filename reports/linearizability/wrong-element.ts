/**
 * Finds what is wrong with a list that a set or a log returned: an element that nobody added, one that is missing, or
 * two in the wrong order. Each is impossible whatever all other operations did.
 */
import { type Operation, shortText } from '../../core/history/index.ts';
import { callLabel, valueText } from './label.ts';

/** An operation on the same object. */
export interface ListCall {
  readonly invocation: Operation;
  readonly completion?: Operation;
}

interface Change {
  readonly label: string;
  readonly f: string;
  readonly hasFailed: boolean;
  readonly from: number;
  /** Infinity: the outcome is unknown. */
  readonly to: number;
}

/**
 * The rest of a sentence that begins with `returned [1,7]`. `undefined`: the list is impossible for a reason that needs
 * more words.
 */
export function wrongElement(
  { invocation, completion }: ListCall,
  others: readonly ListCall[],
  initial: readonly unknown[],
): string | undefined {
  const list: unknown = completion?.value;
  if (completion?.type !== 'ok' || !Array.isArray(list)) return undefined;
  const added = changes(others, completion.time, ['add', 'append']);
  // Registers can hold lists, too.
  if (added.size === 0) return undefined;
  const removed = changes(others, completion.time, ['remove']);
  for (const one of initial) if (!added.has(nameOf(one))) added.set(nameOf(one), []);
  const listed = new Set(list.map(nameOf));
  for (const element of list as readonly unknown[]) {
    const found = unexpected(element, added);
    if (found !== undefined) return ` with ${found}`;
  }
  // A read may begin in the middle of a log.
  if (invocation.value === null) {
    for (const [name, own] of added) {
      const one =
        listed.has(name) || removed.has(name)
          ? undefined
          : own.find(({ to, hasFailed }) => !hasFailed && to < invocation.time);
      if (one !== undefined) return ` without ${shortText(name)}, although ${one.label} had ended before it began`;
    }
  }
  return wrongOrder(list, added);
}

/** Tells `1` from `"1"`. */
const nameOf = (value: unknown): string => JSON.stringify(value ?? null);

function changes(calls: readonly ListCall[], before: number, functions: readonly string[]): Map<string, Change[]> {
  const found = new Map<string, Change[]>();
  for (const { invocation, completion } of calls) {
    const { f, time, value } = invocation;
    if (!functions.includes(f) || time > before) continue;
    const isEnded = completion !== undefined && completion.type !== 'info';
    const change = {
      label: callLabel(invocation, isEnded ? { ...completion, type: 'ok', value: null } : completion),
      f,
      hasFailed: completion?.type === 'fail',
      from: time,
      to: isEnded ? completion.time : Number.POSITIVE_INFINITY,
    };
    const name = nameOf(value ?? completion?.value ?? null);
    found.set(name, [...(found.get(name) ?? []), change]);
  }
  return found;
}

function unexpected(element: unknown, added: ReadonlyMap<string, readonly Change[]>): string | undefined {
  const [name, text] = [nameOf(element), valueText(element)];
  const own = added.get(name);
  if (own?.length === 0 || own?.some(({ hasFailed }) => !hasFailed) === true) return undefined;
  if (own !== undefined) return `${text}, although ${own[0]?.label ?? text} had failed`;
  const alike = typeof element === 'string' ? element : JSON.stringify(name);
  if (!added.has(alike)) return `${text}, which nobody added before that`;
  return typeof element === 'string'
    ? `the string ${text}, but only ${shortText(alike)} was added`
    : `${text}, but only the string ${shortText(alike)} was added`;
}

/** Two elements of a log that stand in the wrong order. Only elements that were added once tell their order. */
function wrongOrder(list: readonly unknown[], added: ReadonlyMap<string, readonly Change[]>): string | undefined {
  let earliest: { readonly name: string; readonly change: Change } | undefined;
  for (const element of list.toReversed()) {
    const name = nameOf(element);
    const [change, ...more] = added.get(name) ?? [];
    if (change?.f !== 'append' || more.length > 0) continue;
    if (earliest !== undefined && earliest.change.to < change.from)
      return ` with ${shortText(name)} before ${shortText(earliest.name)}, although ${earliest.change.label} had ended before ${change.label} began`;
    if (earliest === undefined || change.to < earliest.change.to) earliest = { name, change };
  }
  return undefined;
}
