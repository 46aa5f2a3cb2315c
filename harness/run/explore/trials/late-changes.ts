/** A trial ends once its state looks right. This finds what has changed after that, and whose it is. */

import { isOutside, linesOf, type Masks } from '../../../explore/index.ts';
import type { Attempt, AttemptRunner } from '../attempt/index.ts';
import type { Learned } from '../learn/index.ts';
import type { Findings } from '../record/index.ts';
import { anyJourneyId, type LateChange } from '../system/index.ts';
import type { TrialRunner } from './trial-runner.ts';

interface Parts {
  readonly runner: AttemptRunner;
  readonly findings: Findings;
  readonly trials: TrialRunner;
}

/** Each journey runs once more without faults, to show that its fault-free state is final too. */
export async function awaitLateChanges(
  { runner, findings, trials }: Parts,
  journeys: readonly Learned[],
): Promise<void> {
  for (const learned of journeys) {
    const outcome = await runner.attempt({ learned, retries: false });
    const previous = trials.previous;
    const isServed = outcome.compared.told === 'success' && outcome.finding === undefined;
    if (isServed || (await runner.probe(learned, outcome)) === undefined) continue;
    await trials.reset();
    if (previous === undefined || (await trials.makeAndProbe(previous)).finding === undefined)
      findings.doubt(`after the last trial, ${learned.name} no longer worked without faults`);
  }
  const { instance, changeLog } = await runner.open();
  const { settler, clock, signal } = instance.system;
  await settler.outlastTimers(clock.now(), signal);
  await instance.settle();
  runner.late.push(...changeLog.asLate(await changeLog.read()));
  changeLog.close();
  runner.takeLateCrashes(instance);
  const failed = await runner.recheck();
  if (failed !== undefined) {
    const { attempt, message } = failed;
    const { trial } = attempt;
    const finding = trial && (await trials.makeAndProbe({ ...attempt, trial, mode: 'watched' })).finding;
    if (finding?.hasFailedCheck !== true)
      findings.doubt(
        `the check of ${trial?.name ?? attempt.learned.name} held at first, but not in the end: ${message}`,
      );
  }
  const [learned] = journeys;
  if (learned === undefined || !runner.options.source.checksEverything) return;
  // Built-in checkers and `checkAll` look at every earlier trial too, also where no store can be read.
  const { finding } = await runner.attempt({ learned, retries: true });
  if (finding?.hasFailedCheck !== true) return;
  findings.doubt(`a late change that no trial explains: ${finding.summary}`);
  await trials.reset();
}

/** A trial that looked right too early is made again, and watched. `repaired`: trials whose late changes are known. */
export async function explainLateChanges(
  { runner, findings, trials }: Parts,
  repaired: ReadonlySet<string>,
): Promise<void> {
  const explained = new Map<Attempt, boolean>();
  const late = runner.late.filter(
    // The orders of a double click stop in the middle of a journey, which a sweeper may well tidy up.
    ({ owner }) => !repaired.has(owner?.trial?.name ?? '') && owner?.schedule?.race.repeated === undefined,
  );
  for (const [what, { change, owner }] of distinct(late, runner.masks)) {
    const trial = owner?.trial;
    if (owner !== undefined && trial !== undefined && !explained.has(owner)) {
      if (findings.isInvalid) {
        findings.cutShort();
        continue;
      }
      const { finding } = await trials.makeAndProbe({ ...owner, trial, mode: 'watched' });
      explained.set(owner, finding !== undefined);
    }
    if (owner !== undefined && explained.get(owner) === true) continue;
    const whose = owner === undefined ? '' : `; it belongs to ${trial?.name ?? `${owner.learned.name} without faults`}`;
    const text = `a late change that no trial explains: ${what}${whose}; if it is due anyway, raise \`horizon\``;
    const columns =
      change.is === 'changed' ? [...change.cells.keys()].map((column) => `${change.table}.${column}`) : [];
    // A double click ends in the middle of its journey, and the watched repeat has shown no harm.
    if (trial?.schedule?.race.repeated && !isOutside(change)) findings.notice(text);
    else if (isOutside(change)) findings.doubt(text);
    else findings.ask([{ name: columns.length === 1 ? (columns[0] ?? '') : change.table, text }]);
    if (trial === undefined) findings.distrust(change.table);
  }
}

/** By what has changed. A change that also comes without faults counts as that. */
function distinct(late: AttemptRunner['late'], masks: Masks): ReadonlyMap<string, LateChange<Attempt | undefined>> {
  const found = new Map<string, LateChange<Attempt | undefined>>();
  for (const one of late) {
    for (const line of linesOf(masks.effectsOf([one.change]))) {
      const what = line.replace(anyJourneyId, '*');
      if (!found.has(what) || one.owner?.trial === undefined) found.set(what, one);
    }
  }
  return found;
}
