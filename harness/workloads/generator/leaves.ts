/** The basic generators: endless operations from a state or a random stream. Combinators build others from them. */

import type { Operation } from '../../../core/history/index.ts';
import { defined } from '../../../core/util/defined.ts';
import type { Random } from './random.ts';
import { type Generator, type GeneratorContext, type Invocation, type OperationTemplate, pending } from './types.ts';

/**
 * Assigns an operation to its own process, if the template names one, or else to the longest idle process. `undefined`:
 * it has to wait.
 */
export function assign(template: OperationTemplate, context: GeneratorContext): Invocation | undefined {
  const process =
    template.process === undefined ? context.free[0] : context.free.find((free) => free === template.process);
  if (process === undefined) return undefined;
  return {
    f: template.f,
    value: template.value ?? null,
    process,
    time: context.time,
    ...defined({ key: template.key }),
  };
}

export interface Unfolding<State> {
  readonly state: State;
  /**
   * Returns the next operation and the state after it. It must not change `state`, because callers may ignore the
   * result and call it again.
   */
  readonly draw: (
    state: State,
    context: GeneratorContext,
  ) => { readonly template: OperationTemplate; readonly next: State };
  /** The state after an event. By default events don't change the state. */
  readonly learn?: (state: State, event: Operation) => State;
}

/** Endless operations from a state. Each operation changes the state, and events can change it too. */
export function unfold<State>(unfolding: Unfolding<State>): Generator {
  const { state, draw, learn } = unfolding;
  const self: Generator = {
    op: (context) => {
      if (context.free.length === 0) return pending(self);
      const { template, next } = draw(state, context);
      const invocation = assign(template, context);
      return invocation === undefined
        ? pending(self)
        : { kind: 'invoke', invocation, next: unfold({ ...unfolding, state: next }) };
    },
    update: (_, event) => {
      const learned = learn === undefined ? state : learn(state, event);
      return learned === state ? self : unfold({ ...unfolding, state: learned });
    },
  };
  return self;
}

/** Endless operations that depend only on the random stream. */
export function generate(
  random: Random,
  make: (random: Random, context: GeneratorContext) => OperationTemplate,
): Generator {
  return unfold({
    state: random,
    draw: (state, context) => {
      const next = state.clone();
      return { template: make(next, context), next };
    },
  });
}
