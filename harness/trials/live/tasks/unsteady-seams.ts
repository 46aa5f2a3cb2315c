/**
 * Seams that only some fault-free runs have get no trials, since a trial could not count on meeting them. A write among
 * them is a question, because its failure is what the exploration is about.
 */

import { withoutActions, withoutScripts } from '../../../../checkers/effects/index.ts';
import type { Question } from '../../../../core/evidence/exploration.ts';
import type { Learned } from '../../../learn/index.ts';
import { isDurable, type PlannedTrial, type SeenSeam, seamName, traitsOf, trialsAt } from '../../../plan/index.ts';
import type { AttemptContext } from '../attempt/index.ts';

const listedMax = 5;

export function noticeOnUnsteadySeams({ name, unsteady }: Learned): string | undefined {
  if (unsteady.length === 0) return undefined;
  const listed = unsteady.slice(0, listedMax).map(seamName).join(', ');
  const more = unsteady.length > listedMax ? `, and ${unsteady.length - listedMax} more` : '';
  return `not tried, since only some fault-free runs of ${name} have them: ${listed}${more}`;
}

/** `isChosen`: would `--only` and `--skip` let this trial be made? */
export function questionsOnUnsteadyWrites(
  { name: journey, seams, unsteady, repeats }: Learned,
  context: AttemptContext,
  isChosen: (trial: PlannedTrial) => boolean,
): readonly Question[] {
  const all = [...seams, ...unsteady];
  const missedAt = new Set(
    trialsAt(journey, all, context.instance.nodesOf)
      .filter(isChosen)
      .map(({ planned }) => planned[0]?.seam),
  );
  const isAtStore = ({ to }: SeenSeam): boolean => context.instance.system.state.stores.includes(to);
  // A worker sends one statement more or less, by the size of its batches.
  const isTriedElsewhere = (seam: SeenSeam): boolean =>
    seams.some((one) => nameOf(one) === nameOf(seam) && one.view?.shape === seam.view?.shape);
  // Any turn on a link that can't be read may be a write. If the link has steady turns too, their trials say so.
  const isOnUntriedLink = ({ view, from, to }: SeenSeam): boolean =>
    view === undefined && !seams.some((one) => one.from === from && one.to === to);
  const names = unsteady
    .filter((seam) => missedAt.has(seam) && (isWrite(seam, all) || isOnUntriedLink(seam)))
    // The repeat itself is a finding.
    .filter((seam) => repeats === undefined || !isTriedElsewhere(seam))
    .filter((seam) => !isAtStore(seam) || !(isTriedElsewhere(seam) || writesOnlyBookkeeping(seam, context)))
    .filter((seam) => ![seam.to, nameOf(seam), withoutActions(nameOf(seam))].some(context.rulings.isIgnored))
    .map(nameOf);
  return [...new Set(names)].map((name) => ({
    name,
    text: `${name} may write, but is not tried, since only some fault-free runs of ${journey} have it; make every run send it, or ignore it`,
  }));
}

/**
 * A trial whose fault has missed is a further run without faults. If it lacks its seam, learning has met that only by
 * chance, as it does a queue's heartbeat on a slow machine. That counts only if nothing that it lacks is a question.
 */
export function provesUnsteady(
  learned: Learned,
  seam: SeenSeam,
  sent: readonly SeenSeam[],
  context: AttemptContext,
): boolean {
  const names = new Set(sent.map(seamName));
  const unsteady = learned.seams.filter((one) => !names.has(seamName(one)));
  const seams = learned.seams.filter((one) => !unsteady.includes(one));
  return (
    unsteady.some((one) => seamName(one) === seamName(seam)) &&
    questionsOnUnsteadyWrites({ ...learned, seams, unsteady }, context, () => true).length === 0
  );
}

/**
 * For a trial whose second fault has missed, because the first has caused that write only once. A write to a store that
 * has left no new record is mostly the note of a retry.
 */
export function questionsOnRareWrite(
  { planned: [, second], failures: [first], compensations = [] }: PlannedTrial,
  { instance, rulings }: AttemptContext,
): readonly Question[] {
  if (second === undefined || (instance.system.state.stores.includes(second.seam.to) && compensations.length === 0))
    return [];
  const name = `compensation:${nameOf(second.seam)}`;
  const text = `${nameOf(second.seam)} came once when ${first?.inWords}, but not again, so no fault could hit it; run again, let a customer cause it every time, or ignore "${name}"`;
  return [name, second.seam.to].some(rulings.isIgnored) ? [] : [{ name, text }];
}

/** Without its occurrence. */
const nameOf = ({ from, to, name }: SeenSeam): string => seamName({ from, to, request: name });

function isWrite(seam: SeenSeam, all: readonly SeenSeam[]): boolean {
  const [kind] = traitsOf(seam, all);
  if (kind === 'call' || kind === 'publish') return true;
  return seam.record !== undefined && kind !== 'ack' && kind !== 'delivery' && isDurable(seam.record);
}

/** Its name has its tables or keys: `UPDATE sessions`, `SET lock:*`, `COMMIT(UPDATE orders, INSERT outbox)`. */
function writesOnlyBookkeeping({ to, name }: SeenSeam, { masks, changeLog, instance }: AttemptContext): boolean {
  const leftOut = [
    ...changeLog.noise.reasons.keys(),
    ...(instance.system.state.notCompared?.() ?? []).map((one) => one.name),
  ];
  const isBookkeeping = (table: string): boolean =>
    masks.leavesOut(table) || (!masks.isWritten(table) && leftOut.some((one) => `${one}.`.startsWith(`${table}.`)));
  const statements = withoutScripts(name)
    .replace(/^\w+\((.*)\)$/, '$1')
    .split(', ');
  return statements.every((statement) => {
    const table = statement.slice(statement.indexOf(' ') + 1);
    return isBookkeeping(table) || isBookkeeping(`${to}/${table}`);
  });
}
