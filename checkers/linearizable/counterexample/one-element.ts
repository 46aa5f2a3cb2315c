/**
 * Projection onto single elements finds those of an object, such as a set, whose operations alone contradict each
 * other. An operation that reads the whole object then only says whether it had the element. That is easier to search,
 * and easier to understand.
 */
import { type Call, canonical, REJECTED, UNKNOWN_OUTPUT } from '../../models/index.ts';
import type { Partition } from '../prepare/partitions.ts';
import { NEVER } from '../search/problem.ts';
import { type Contradiction, type QuestionBudget, recentContradiction } from './contradiction.ts';
import { type Cut, cutWith } from './excerpt.ts';

export interface ContradictingElement<S> {
  /** The history of the element alone. */
  readonly cut: Cut<S>;
  /** Local call of that history → local call of the whole object. */
  readonly locals: readonly number[];
  readonly contradiction: Contradiction;
}

export function* contradictingElements<S>(cut: Cut<S>, questions: QuestionBudget): Generator<ContradictingElement<S>> {
  for (const element of suspects(cut)) {
    if (questions.exhausted) return;
    const { cut: alone, locals } = reduceTo(cut, element);
    const contradiction = recentContradiction(alone, questions);
    if (contradiction !== undefined) yield { cut: alone, locals, contradiction };
  }
}

/**
 * The elements for which the impossible operation would be wrong if all operations had taken effect in the order of
 * their completions. Nearly always, one of these is to blame.
 */
function suspects<S>({ partition, event, model, initial, callOf }: Cut<S>): readonly unknown[] {
  const { elements } = model;
  if (elements === undefined) return [];
  const found = new Map<string, { readonly element: unknown; state: S }>();
  const impossible = callOf((partition.events[event] as number) >> 1);
  for (const at of partition.events.subarray(0, event + 1)) {
    if ((at & 1) === 0) continue;
    const call = callOf(at >> 1);
    for (const element of elements.of(call)) {
      const name = canonical(element);
      const known = found.get(name) ?? { element, state: model.init(initial) };
      found.set(name, known);
      const next = model.step(known.state, { ...call, output: UNKNOWN_OUTPUT });
      if (next !== REJECTED) known.state = next as S;
    }
  }
  return [...found.values()].flatMap(({ element, state }) => {
    const alone = elements.only(impossible, element);
    return alone !== undefined && model.step(state, alone) === REJECTED ? [element] : [];
  });
}

/** The history of one element. */
function reduceTo<S>(cut: Cut<S>, element: unknown): Pick<ContradictingElement<S>, 'cut' | 'locals'> {
  const { partition, event, model, initial } = cut;
  const locals: number[] = [];
  const calls: Call[] = [];
  const numbers = new Map<number, number>();
  const events: number[] = [];
  const completedAt: number[] = [];
  for (const at of partition.events.subarray(0, event + 1)) {
    const local = at >> 1;
    if ((at & 1) === 0) {
      const call = model.elements?.only(cut.callOf(local), element);
      if (call === undefined) continue;
      numbers.set(local, locals.length);
      events.push(locals.length << 1);
      locals.push(local);
      calls.push(call);
      completedAt.push(NEVER);
      continue;
    }
    const number = numbers.get(local);
    if (number === undefined) continue;
    completedAt[number] = events.length;
    events.push((number << 1) | 1);
  }
  const alone: Partition = {
    ...partition,
    count: locals.length,
    calls: Int32Array.from(locals, (local) => partition.calls[local] as number),
    events: Int32Array.from(events),
    completedAt: Int32Array.from(completedAt),
  };
  return {
    cut: cutWith((number) => calls[number] as Call, alone, { model, initial, event: events.length - 1 }),
    locals,
  };
}
