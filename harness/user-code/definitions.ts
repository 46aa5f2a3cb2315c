/** Marks what people define in files of their own, so that a run recognises it among the exports of a file. */

export type DefinitionKind = 'journey' | 'workload' | 'checker' | 'nemesis';

/** Registered, because a file may load another copy of this package. */
const kind = Symbol.for('seamproof.kind');

export function marked<Definition extends object>(as: DefinitionKind, definition: Definition): Definition {
  return Object.defineProperty(definition, kind, { value: as });
}

export function kindOf(value: unknown): DefinitionKind | undefined {
  return typeof value === 'object' && value !== null && kind in value ? (value[kind] as DefinitionKind) : undefined;
}
