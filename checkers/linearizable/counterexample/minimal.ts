/**
 * Minimises a counterexample by deletion, as in delta debugging: finds as few operations as possible that contradict
 * each other, whatever all others did.
 */
import { sameValue } from '../../models/index.ts';
import type { Budget } from '../budget.ts';
import { type Contradiction, QuestionBudget, recentContradiction } from './contradiction.ts';
import { ask, type Cut, excerpt, fullExcerpt, supportOf } from './excerpt.ts';
import { contradictingElements } from './one-element.ts';

/** Local calls of the cut. */
export interface Minimal {
  readonly core: readonly number[];
  /** Calls that a reader needs to follow the core. */
  readonly context: readonly number[];
  /** Without any one call of the core, the others have a linearization. */
  readonly verified: boolean;
}

/**
 * The limit for proving that a contradiction about one element is minimal for the whole object, in units of 512 search
 * steps.
 */
const WHOLE_STEPS = 20;

export function minimalContradiction<S>(cut: Cut<S>, within: Budget): Minimal | undefined {
  const ofElement = smallestOfElements(cut, within);
  if (ofElement !== undefined) return ofElement;
  const contradiction = recentContradiction(cut, new QuestionBudget(undefined, within));
  return contradiction && minimize(cut, contradiction);
}

function smallestOfElements<S>(cut: Cut<S>, within: Budget): Minimal | undefined {
  let smallest: Minimal | undefined;
  for (const { cut: alone, locals, contradiction } of contradictingElements(
    cut,
    new QuestionBudget(undefined, within),
  )) {
    const { core, context, verified } = minimize(alone, contradiction);
    if (core.length >= (smallest?.core.length ?? Number.POSITIVE_INFINITY)) continue;
    const inWhole = (local: number): number => locals[local] as number;
    smallest = { core: core.map(inWhole), context: context.map(inWhole), verified };
    if (core.length === 1) break;
  }
  if (smallest === undefined) return undefined;
  // An operation about all elements can be impossible for another reason as well.
  const isWholeMinimal = smallest.verified && isMinimal(cut, smallest.core, new QuestionBudget(WHOLE_STEPS, within));
  return { ...smallest, verified: isWholeMinimal };
}

/** Does the core have a linearization without any one of its calls? */
export function isMinimal<S>(cut: Cut<S>, core: readonly number[], questions: QuestionBudget): boolean {
  return core.every((omitted) => {
    const rest = core.filter((local) => local !== omitted);
    if (rest.length === 0) return true;
    const question = fullExcerpt(cut, new Set(rest));
    return ask(question, questions.budget(question)) === 'linearizable';
  });
}

/**
 * Reduces the contradicting operations to a minimal core: it tries to leave out large groups first, then single
 * operations.
 */
function minimize<S>(cut: Cut<S>, { questions, required, nearby }: Contradiction): Minimal {
  let core = [...required];
  const contradictsWithout = (dropped: ReadonlySet<number>): boolean => {
    const rest = core.filter((local) => !dropped.has(local));
    if (rest.length === 0 || questions.exhausted) return false;
    const question = excerpt(cut, new Set(rest), nearby);
    if (ask(question, questions.budget(question)) !== 'contradiction') return false;
    core = rest;
    return true;
  };
  for (let size = core.length >> 1; size > 1; size >>= 1) {
    // Oldest operations first: they are the least likely to be part of the contradiction.
    for (let end = core.length; end > 0; end -= size)
      contradictsWithout(new Set(core.slice(Math.max(0, end - size), end)));
  }
  // One pass is enough: an operation that the contradiction needs now is also needed after others are left out.
  for (const local of [...core].reverse()) contradictsWithout(new Set([local]));
  let verified = true;
  const context = new Set<number>();
  for (const omitted of core) {
    const rest = new Set(core.filter((local) => local !== omitted));
    if (rest.size === 0) continue;
    if (questions.exhausted) {
      verified = false;
      break;
    }
    const question = excerpt(cut, rest, nearby);
    let answer = ask(question, questions.budget(question));
    if (answer === 'linearizable' && !question.exact) {
      const full = fullExcerpt(cut, rest);
      answer = ask(full, questions.budget(full));
    }
    // The exact question shows that the core does not need this operation.
    if (answer === 'contradiction') core = [...rest];
    else if (answer === 'undecided') verified = false;
    else
      for (const local of supportOf(question, rest, questions.budget(question)))
        if (!core.includes(local)) context.add(local);
  }
  const final = excerpt(cut, new Set(core), nearby);
  for (const producer of final.producers.values()) if (isObserved(cut, producer, core)) context.add(producer);
  return { core, context: [...context], verified };
}

/**
 * Did an operation of the core observe the register value that `producer` wrote? Then the reader needs to see that
 * write.
 */
function isObserved<S>({ model, callOf }: Cut<S>, producer: number, core: readonly number[]): boolean {
  const actionOf = (local: number) => model.asRegister?.(callOf(local));
  const produced = actionOf(producer);
  if (produced === undefined) return false;
  return core.some((local) => {
    const action = actionOf(local);
    if (action?.kind === 'read') return sameValue(action.value, produced.value);
    return action?.kind === 'cas' && sameValue(action.expected, produced.value);
  });
}
