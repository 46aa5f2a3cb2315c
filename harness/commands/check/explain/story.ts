/** Tells a counterexample as a story, for the terminal and the picture. */
import { allowedResults, type LinearizabilityOptions } from '../../../../checkers/index.ts';
import type { Operation } from '../../../../core/history/index.ts';
import { defined } from '../../../../core/util/defined.ts';
import { type Story, tellStory } from '../../../../reports/index.ts';
import type { ModelOutcome } from '../model.ts';

/**
 * Time limit for finding the results that the impossible operation could have had. A shorter time limit of the check
 * applies here too.
 */
const explainMs = 5_000;

export function storyOf(
  { events, result, initialStates }: ModelOutcome,
  given: LinearizabilityOptions<unknown>,
  isInitialUnknown: boolean,
): Story | undefined {
  const { operations, lines } = events;
  const options = initialStates === undefined ? given : { ...given, initial: initialStates.get(result.key) };
  const { firstImpossible, mayNotBeFirst, minimal, longestPartials = [] } = result;
  if (firstImpossible === undefined) return undefined;
  // Each check of another result would take as long as the one that could not confirm the operation.
  const found = mayNotBeFirst
    ? undefined
    : allowedResults(
        operations,
        { ...options, limits: { ...options.limits, timeMs: Math.min(explainMs, options.limits.timeMs) } },
        result,
      );
  // The explanation chose one initial state. If that is still possible, other initial states may be too.
  const isOneOfMany =
    isInitialUnknown &&
    found?.some((value) => JSON.stringify(value) === JSON.stringify(options.model.init(options.initial))) === true;
  const allowed = isOneOfMany ? undefined : found;
  // Other objects play no part in it, and a long history may have thousands.
  const own = result.key === undefined ? [...operations.keys()] : positionsOnKey(operations, result.key);
  const ids = (calls: readonly { readonly invocation: number }[]): readonly number[] =>
    calls.map(({ invocation }) => invocation);
  return tellStory(
    {
      impossible: firstImpossible.invocation,
      core: ids(minimal?.core ?? []),
      context: ids(minimal?.context ?? []),
      minimal: minimal?.verified ?? false,
      orders: longestPartials.map(({ calls, state }) => ({ calls: ids(calls), state })),
      ...defined({ allowed, mayNotBeFirst }),
    },
    own.map((position) => operations[position] as Operation),
    // If operations have no time, the reader uses their position as the time.
    {
      initial: options.initial,
      lineOf: (at) => lines[own[at] as number],
      timed: operations.some(({ time }, position) => time !== position),
    },
  );
}

/** The positions of all invocations that may be on this key, and of their completions. */
function positionsOnKey(operations: readonly Operation[], wanted: string): readonly number[] {
  const positions: number[] = [];
  const open = new Map<Operation['process'], boolean>();
  for (const [position, { process, type, key }] of operations.entries()) {
    if (type === 'invoke') open.set(process, key === wanted || key === undefined);
    if (open.get(process) === true) positions.push(position);
  }
  return positions;
}
