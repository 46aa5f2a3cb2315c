/**
 * The state space of a register. A state is the number of a value, and a step only compares two numbers, so no table of
 * steps is needed.
 */

import { canonical } from '../../models/index.ts';
import {
  REGISTER_CAS,
  REGISTER_DIFFERS,
  REGISTER_READ,
  REGISTER_WRITE,
  type RegisterColumns,
} from '../prepare/register-columns.ts';
import { pooledBytes, pooledInts } from './pooled.ts';
import { OVERWRITE, READ, type StateSpace, UPDATE } from './problem.ts';

export interface RegisterSpace extends StateSpace {
  /** Call → action. Calls with the same function, input and output share an action. */
  readonly actions: Int32Array;
}

export function registerSpace({ kinds, first, second, valueCount, valueAt }: RegisterColumns): RegisterSpace {
  const numbers = new Map<number, number>();
  const actions = pooledInts(kinds.length);
  const examples: number[] = [];
  for (let local = 0; local < kinds.length; local++) {
    const key = (kinds[local] as number) + 4 * ((first[local] as number) + valueCount * (second[local] as number));
    let action = numbers.get(key);
    if (action === undefined) {
      action = examples.length;
      numbers.set(key, action);
      examples.push(local);
    }
    actions[local] = action;
  }
  const kindOf = pooledBytes(examples.length);
  const firstOf = pooledInts(examples.length);
  const secondOf = pooledInts(examples.length);
  const natures = pooledBytes(examples.length);
  for (let action = 0; action < examples.length; action++) {
    const local = examples[action] as number;
    const kind = kinds[local] as number;
    kindOf[action] = kind;
    firstOf[action] = first[local] as number;
    secondOf[action] = second[local] as number;
    natures[action] =
      kind === REGISTER_WRITE ? OVERWRITE : kind === REGISTER_CAS && first[local] !== second[local] ? UPDATE : READ;
  }
  return {
    actions,
    nature: (action) => natures[action] as number,
    next(state, action) {
      const value = firstOf[action] as number;
      const kind = kindOf[action] as number;
      if (kind === REGISTER_WRITE) return value;
      if (kind === REGISTER_DIFFERS) return state === value ? -1 : state;
      if (state !== value) return -1;
      return kind === REGISTER_READ ? state : (secondOf[action] as number);
    },
    stateCount: () => valueCount,
    bytes: () => 64 * examples.length,
    describe: (state) => canonical(valueAt(state)),
  };
}
