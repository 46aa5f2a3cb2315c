/** Objects for `crowdedHistory`. Each function creates a new object, as the clients of a correct system see it. */
import type { LiveObject } from './crowded-history.ts';

export function growingSet(): LiveObject {
  const elements = new Set<unknown>();
  let next = 0;
  return {
    invent: (random) => {
      const choice = random.below(20);
      if (choice === 0) return { f: 'read', input: null };
      return choice < 5 ? { f: 'contains', input: random.below(next + 1) } : { f: 'add', input: next++ };
    },
    apply(f, input) {
      if (f === 'add') elements.add(input);
      if (f === 'read') return [...elements];
      return f === 'contains' ? elements.has(input) : null;
    },
  };
}

/** Few elements, which are added and removed again and again. */
export function changingSet(): LiveObject {
  const elements = new Set<unknown>();
  return {
    invent: (random) => {
      const f = random.pick(['add', 'add', 'remove', 'read']);
      return { f, input: f === 'read' ? null : random.below(30) };
    },
    apply(f, input) {
      if (f === 'add') elements.add(input);
      if (f === 'remove') elements.delete(input);
      return f === 'read' ? [...elements] : null;
    },
  };
}

export function log(): LiveObject {
  const values: unknown[] = [];
  let next = 0;
  return {
    invent: (random) =>
      random.below(10) === 0
        ? { f: 'read', input: Math.max(0, values.length - random.below(20)) }
        : { f: 'append', input: next++ },
    apply: (f, input) => (f === 'append' ? values.push(input) - 1 : values.slice(Number(input))),
  };
}

/** `take` removes a value from the list of all values, oldest first. */
export function collection(insert: string, remove: string, take: (values: unknown[]) => unknown): () => LiveObject {
  return () => {
    const values: unknown[] = [];
    let next = 0;
    return {
      invent: (random) => (random.below(2) === 0 ? { f: insert, input: next++ } : { f: remove, input: null }),
      apply(f, input) {
        if (f === remove) return values.length === 0 ? null : take(values);
        values.push(input);
        return null;
      },
    };
  };
}

/** The same object, but clients insert only this many different values. */
export const withValues = (create: () => LiveObject, values: number) => (): LiveObject => {
  const object = create();
  return {
    ...object,
    invent(random) {
      const { f, input } = object.invent(random);
      return { f, input: typeof input === 'number' ? random.below(values) : input };
    },
  };
};

/** Three registers that transactions read and write together. */
export function registers(): LiveObject {
  const values = new Map<unknown, unknown>();
  let next = 0;
  return {
    invent: (random) => ({
      f: 'txn',
      input: Array.from({ length: 1 + random.below(3) }, () => {
        const name = random.pick(['x', 'y', 'z']);
        return random.below(2) === 0 ? ['r', name, null] : ['w', name, next++];
      }),
    }),
    apply: (_, input) =>
      (input as [string, string, unknown][]).map(([f, name, value]) => {
        if (f === 'w') values.set(name, value);
        return [f, name, values.get(name) ?? null];
      }),
  };
}

/** Registers whose values repeat, so that a read has several possible sources. */
export function registersWithFewValues(): LiveObject {
  const object = registers();
  return {
    ...object,
    invent: (random) => {
      const steps = object.invent(random).input as [string, string, number | null][];
      return { f: 'txn', input: steps.map(([f, name, value]) => [f, name, value === null ? null : value % 4]) };
    },
  };
}

/** A mistake for these registers: a transaction reads other values. */
export const otherValues = (_: string, output: unknown): unknown => {
  const steps = output as [string, string, number | null][];
  return steps.some(([f]) => f === 'r')
    ? steps.map(([f, name, value]) => [f, name, f === 'r' ? ((value ?? 0) + 1) % 4 : value])
    : output;
};
