/** A baseline of n steps has n + 1 states. An empty state in place of a missing one would hide every loss. */
import assert from 'node:assert';
import { type Effect, minus } from '../model/index.ts';

type State = readonly Effect[];

export function stateAfter(steps: number, states: readonly State[]): State {
  const state = states[steps];
  assert(state !== undefined, 'the baseline has a state before and after each of its steps');
  return state;
}

export const finalState = (states: readonly State[]): State => stateAfter(states.length - 1, states);

/** What the step at this position adds without faults. */
export const effectsOfStep = (at: number, states: readonly State[]): State =>
  minus(stateAfter(at + 1, states), stateAfter(at, states));
