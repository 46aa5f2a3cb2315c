/** Generators decide which operations clients perform. They are pure values. `types.ts` explains the protocol. */
export { delay, stagger } from './arrivals.ts';
export { mix } from './choice.ts';
export { Interpreter } from './interpreter.ts';
export { assign, generate, unfold } from './leaves.ts';
export { filter, timeLimit, until } from './limits.ts';
export { createRandom, type Random, type Seed } from './random.ts';
export { resumable } from './resumable.ts';
export { concat } from './sequence.ts';
export { type Generator, type Invocation, nothing, nsPerMs, type OperationTemplate, pending } from './types.ts';
