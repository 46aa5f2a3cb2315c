/**
 * The state space of any model, built lazily by interning its states. States get their numbers in the order in which
 * the search reaches them.
 */
import { type Call, type Model, type Nature, REJECTED } from '../../models/index.ts';
import { OVERWRITE, READ, type StateSpace, UPDATE } from './problem.ts';

const natureNumber: Record<Nature, number> = { read: READ, overwrite: OVERWRITE, update: UPDATE };

export interface ModelSpace<S> extends StateSpace {
  intern(state: S): number;
}

/**
 * `calls`: action → call. It may grow later. The space computes each step of the model when the search first needs it.
 */
export function modelSpace<S>(model: Model<S>, calls: readonly Call[]): ModelSpace<S> {
  const states: S[] = [];
  const numbers = new Map<string, number>();
  const steps = new StepTable();
  let nameBytes = 0;
  const natures: number[] = [];
  const nature = (action: number): number => {
    natures[action] ??= natureNumber[model.nature?.(calls[action] as Call) ?? 'update'];
    return natures[action];
  };

  const intern = (state: S): number => {
    const name = model.canonical(state);
    const known = numbers.get(name);
    if (known !== undefined) return known;
    const number = states.length;
    numbers.set(name, number);
    states.push(state);
    nameBytes += 2 * name.length + 100;
    return number;
  };

  return {
    nature,
    intern,
    next(state, action) {
      const known = steps.get(state, action);
      if (known !== UNSEEN) return known;
      const before = states[state] as S;
      const next = model.step(before, calls[action] as Call);
      // A read returns its state, and the name of a long text is slow to make.
      const number = next === REJECTED ? -1 : typeof next === 'string' && next === before ? state : intern(next);
      if (nature(action) === READ && number !== -1 && number !== state) {
        throw new Error(
          `The model ${model.name} calls ${model.describeCall(calls[action] as Call)} a read, but it changed the state.`,
        );
      }
      if (nature(action) === OVERWRITE && number === -1) {
        throw new Error(
          `The model ${model.name} calls ${model.describeCall(calls[action] as Call)} an overwrite, but rejected it.`,
        );
      }
      steps.set(state, action, number);
      return number;
    },
    stateCount: () => states.length,
    // A rough estimate: a state takes about as much memory as its name.
    bytes: () => 2 * nameBytes + steps.bytes(),
    describe: (state) => model.describeState(states[state] as S),
  };
}

const UNSEEN = -2;

/**
 * A hash table (state, action) → next state, with open addressing in a typed array. It stores the full key, so lookups
 * are exact.
 */
class StepTable {
  #slots = new Int32Array(3 * 256).fill(-1);
  #capacity = 256;
  #count = 0;

  get(state: number, action: number): number {
    const slots = this.#slots;
    for (let at = this.#home(state, action); ; at = (at + 1) & (this.#capacity - 1)) {
      if (slots[3 * at] === -1) return UNSEEN;
      if (slots[3 * at] === state && slots[3 * at + 1] === action) return slots[3 * at + 2] as number;
    }
  }

  set(state: number, action: number, next: number): void {
    if (2 * ++this.#count > this.#capacity) this.#grow();
    this.#place(state, action, next);
  }

  bytes(): number {
    return this.#slots.byteLength;
  }

  #home(state: number, action: number): number {
    const mixed = Math.imul(state, 0x9e3779b1) ^ Math.imul(action + 1, 0x85ebca6b);
    return (mixed ^ (mixed >>> 15)) & (this.#capacity - 1);
  }

  #place(state: number, action: number, next: number): void {
    const slots = this.#slots;
    let at = this.#home(state, action);
    while (slots[3 * at] !== -1) at = (at + 1) & (this.#capacity - 1);
    slots[3 * at] = state;
    slots[3 * at + 1] = action;
    slots[3 * at + 2] = next;
  }

  #grow(): void {
    const before = this.#slots;
    this.#capacity *= 2;
    this.#slots = new Int32Array(3 * this.#capacity).fill(-1);
    for (let at = 0; at < before.length; at += 3) {
      if (before[at] !== -1) this.#place(before[at] as number, before[at + 1] as number, before[at + 2] as number);
    }
  }
}
