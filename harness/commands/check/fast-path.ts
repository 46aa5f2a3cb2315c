/**
 * Judges a long history in columns, if it is plain and valid, as most are. For anything else, `judgeHistory` judges its
 * operations: only that understands other names and forms, and explains a violation.
 */
import { type LinearizabilityResult, linearizeColumns } from '../../../checkers/index.ts';
import { type EventColumns, fastPathOrder, INVOKE, NULL, OK, OTHER } from '../../../core/formats/fast/columns/index.ts';
import { modelFor } from './model-for.ts';
import type { ModelCheck } from './protocol.ts';
import type { CheckSettings } from './settings.ts';

export type JudgedColumns = Pick<ModelCheck, 'order' | 'nilReads'> & { readonly result: LinearizabilityResult };

/** `undefined`: the operations have to be judged. */
export function judgeColumns(columns: EventColumns, settings: CheckSettings): JudgedColumns | undefined {
  const { initial, anyInitial, initialByKey, nilReads, failedCas, partition = 'key', timeMs, memoryBytes } = settings;
  const isUsual =
    nilReads === 'value' &&
    failedCas === 'ignore' &&
    partition === 'key' &&
    anyInitial !== true &&
    initialByKey === undefined;
  if (!isUsual) return undefined;
  const model = modelFor(settings);
  const found = survey(columns, model.functions);
  const order = fastPathOrder(columns);
  if (found === undefined || order === undefined) return undefined;
  const result = linearizeColumns(columns, { model, initial, limits: { timeMs, memoryBytes } });
  return result && { order, nilReads: found, result };
}

type Kind = 'read' | 'removal' | 'change';
const kindOf: ReadonlyMap<string, Kind> = new Map([
  ['read', 'read'],
  ['dequeue', 'removal'],
  ['pop', 'removal'],
  ['write', 'change'],
  ['cas', 'change'],
  ['enqueue', 'change'],
  ['push', 'change'],
]);
/**
 * Counts the reads of null. `undefined`: a function or an argument could have another meaning than the usual one.
 * Results need no look: one with another meaning is a value that no operation wrote, so this history has no explanation
 * yet.
 */
function survey(
  { length, types, functions, values, table }: EventColumns,
  known: readonly string[],
): number | undefined {
  if (!known.every((name) => kindOf.has(name))) return undefined;
  const kinds = new Map<number, Kind>();
  let nilReads = 0;
  let hasPlainArgument = false;
  let [f, kind]: [number, Kind | undefined] = [0, undefined];
  for (let at = 0; at < length; at++) {
    if (types[at] === OTHER) continue;
    if (functions[at] !== f) {
      f = functions[at] as number;
      kind = kinds.get(f) ?? (known.includes(table.at(f) as string) ? kindOf.get(table.at(f) as string) : undefined);
      if (kind === undefined) return undefined;
      kinds.set(f, kind);
    }
    if (types[at] === INVOKE) hasPlainArgument ||= kind === 'change' && isPlainArgument(table.at(values[at] as number));
    else if (types[at] === OK && kind === 'read' && values[at] === NULL) nilReads++;
  }
  return hasPlainArgument ? nilReads : undefined;
}

/** Values may be pairs of a key and a value, or of a version and a value. Then all arguments are pairs. */
const isPlainArgument = (value: unknown): boolean => typeof value === 'number' || typeof value === 'string';
