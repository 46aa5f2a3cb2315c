/** Picks the one effect that an ending is about. Endings that harm the same effect in the same way are one finding. */
import { breaksPromise, type Harmed } from '../../../core/evidence/exploration.ts';
import { sortedByRanks } from '../../../core/util/sorted-by-ranks.ts';
import {
  columnsBetween,
  type Effect,
  type Form,
  isAmong,
  isMasked,
  isOutside,
  isRecord,
  pairsOf,
} from '../model/index.ts';
import { hasRole, isMoney } from '../roles/index.ts';
import type { Differences } from './compare.ts';
import type { Judgement } from './judge.ts';
import { formsOn } from './path.ts';
import { lacking } from './summary.ts';

interface Candidate {
  readonly effect: Effect;
  readonly is: Harmed['is'];
  readonly column?: string | undefined;
}

const isNotification = (effect: Effect): boolean => effect.kind !== 'topic' && hasRole(effect, 'notice');

/** Only its cells say so, and not its table. */
const isRefundAmongCharges = (effect: Effect): boolean =>
  hasRole(effect, 'refund') && !hasRole({ ...effect, cells: new Map() }, 'refund');

export function harmedIn({ kind, violation }: Judgement, differences: Differences): Harmed | undefined {
  if (violation.wentOn) return undefined;
  const { stays } = violation;
  if (stays !== undefined) return { table: stays.table, is: 'different', of: 'row', stays: true };
  const all = candidatesIn(differences);
  // A second try that leaves a job missing has the same cause as a success that leaves its mail missing.
  const blamed = breaksPromise({ kind }) && kind !== 'locked out' ? (violation.effects ?? []) : [];
  const [column] = violation.columns ?? [];
  const own =
    kind === 'doubled'
      ? blamed.map((effect): Candidate => ({ effect, is: 'doubled', column }))
      : all.filter(({ effect }) => blamed.some(({ table }) => table === effect.table));
  // What later steps lack may only follow from what the failed one has left out.
  const ofStep = all.filter(
    ({ effect, is, column }) => is === 'missing' && !column && isAmong(effect, differences.dueOfOddStep ?? []),
  );
  const money = ofStep.length === 0 ? [] : all.filter(({ effect }) => isMoney(effect));
  const [worst] = inOrder([own, [...ofStep, ...money]].find(({ length }) => length > 0) ?? all, differences);
  if (worst === undefined) return undefined;
  const { effect, is } = worst;
  const standing = (differences.ofOddStep ?? differences.sinceOddStep).filter(
    (one) => isRecord(one) && one.table !== effect.table,
  );
  const [left] = inOrder(
    standing.map((one) => ({ effect: one, is })),
    differences,
  );
  return {
    table: effect.table,
    ...(worst.column !== undefined && { column: worst.column }),
    is,
    of: effect.kind === 'mail' || effect.kind === 'call' ? effect.kind : effect.kind === 'rows' ? 'row' : 'other',
    ...(isNotification(effect) && !effect.isUsed && { isNotification: true }),
    ...(isRefundAmongCharges(effect) && { isRefund: true }),
    ...(left !== undefined && is === 'missing' && { left: left.effect.table }),
  };
}

function candidatesIn(differences: Differences): readonly Candidate[] {
  const { missing, extra, doubled, path } = differences;
  const absent = lacking(differences);
  const others = missing.filter((one) => !absent.includes(one));
  const pairs = pairsOf(others, extra);
  const paired = [...pairs.values()].map((at) => extra[at]);
  return [
    ...absent.map((effect) => ({ effect, is: 'missing' as const })),
    ...others.map((effect, at): Candidate => {
      const found = extra[pairs.get(at) ?? -1];
      const columns =
        effect.is === 'added' && !found ? [] : found ? columnsBetween(effect, found) : [...effect.cells.keys()];
      const column = columns.find((one) => !isMasked(effect, one)) ?? columns[0];
      const isEarlier = ({ table, cells }: Form): boolean =>
        table === effect.table && cells.get(column ?? '') === found?.cells.get(column ?? '');
      return { effect, column, is: found === undefined || formsOn(path).some(isEarlier) ? 'missing' : 'different' };
    }),
    ...extra
      .filter((one) => !paired.includes(one))
      .map((effect): Candidate => ({ effect, is: doubled.includes(effect) ? 'doubled' : 'different' })),
  ];
}

/** The worst first. Of equal ones, that which a fault-free run writes first, since the work has stopped there. */
function inOrder(candidates: readonly Candidate[], { path }: Differences): readonly Candidate[] {
  const written = formsOn(path).map(({ table }) => table);
  const ranksOf = ({ effect, column, is }: Candidate): readonly number[] => [
    Number(!isRecord(effect)),
    Number(!isMoney(effect)),
    Number(column !== undefined && isMasked(effect, column)),
    Number(isNotification(effect)),
    Number(!isOutside(effect)),
    Number(column !== undefined || effect.is !== 'added'),
    Number(is === 'different'),
    written.includes(effect.table) ? written.indexOf(effect.table) : written.length,
  ];
  return sortedByRanks(
    candidates.toSorted((a, b) => a.effect.table.localeCompare(b.effect.table, 'en')),
    ranksOf,
  );
}
