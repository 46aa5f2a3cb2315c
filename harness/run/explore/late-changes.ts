/** A trial ends once its state looks right. This finds what has changed after that, and whose it is. */
import { linesOf } from '../../explore/endings/masks.ts';
import type { RunClock } from '../time.ts';
import type { Attempt } from './attempt.ts';
import type { Laboratory } from './attempt-runner.ts';
import type { LateChange } from './change-log.ts';
import type { Findings } from './findings.ts';
import type { Learned } from './learn.ts';
import type { Attempts } from './trial-runner.ts';

interface Parts {
  readonly lab: Laboratory;
  readonly findings: Findings;
  readonly attempts: Attempts;
}

/** Each journey runs once more without faults, to show that its fault-free state is final too. */
export async function awaitLateChanges(
  { lab, findings, attempts }: Parts,
  journeys: readonly Learned[],
  clock: RunClock,
): Promise<void> {
  for (const learned of journeys) {
    const outcome = await lab.attempt({ learned, retries: false });
    const previous = attempts.previous;
    const isServed = outcome.compared.told === 'success' && outcome.finding === undefined;
    if (isServed || (await lab.probe(learned, outcome)) === undefined) continue;
    await attempts.reset();
    if (previous === undefined || (await attempts.makeAndProbe(previous)).finding === undefined)
      findings.doubt(`after the last trial, ${learned.name} no longer worked without faults`);
  }
  const { copy, ledger } = await lab.bench();
  await clock.sleep(copy.stage.horizonMs, copy.run.signal);
  await copy.settle();
  lab.late.push(...(await ledger.read()).map((change) => ({ change, owner: ledger.ownerOf(change) })));
  ledger.close();
  if (copy.died.size > 0) findings.doubt(`${[...copy.died].join(', ')} ended after the last trial`);
  copy.died.clear();
  const failed = await lab.recheck();
  if (failed !== undefined) {
    const { attempt, message } = failed;
    const { trial } = attempt;
    const finding = trial && (await attempts.makeAndProbe({ ...attempt, trial, manner: 'watched' })).finding;
    if (finding?.hasFailedCheck !== true)
      findings.doubt(
        `the check of ${trial?.name ?? attempt.learned.name} held at first, but not in the end: ${message}`,
      );
  }
  const [learned] = journeys;
  if (learned === undefined || copy.run.workload.scripts === undefined) return;
  // The built-in checkers look at every earlier trial too, also where no store can be read.
  const { finding } = await lab.attempt({ learned, retries: true });
  if (finding?.hasFailedCheck !== true) return;
  findings.doubt(`a late change that no trial explains: ${finding.summary}`);
  await attempts.reset();
}

/** A trial that looked right too early is made again, and watched. */
export async function explainLateChanges({ lab, findings, attempts }: Parts): Promise<void> {
  const explained = new Map<Attempt, boolean>();
  for (const [what, { change, owner }] of distinct(lab)) {
    const trial = owner?.trial;
    if (owner !== undefined && trial !== undefined && !explained.has(owner)) {
      if (findings.isInvalid) continue;
      const { finding } = await attempts.makeAndProbe({ ...owner, trial, manner: 'watched' });
      explained.set(owner, finding !== undefined);
    }
    if (owner !== undefined && explained.get(owner) === true) continue;
    const whose = owner === undefined ? '' : `; it belongs to ${trial?.name ?? `${owner.learned.name} without faults`}`;
    findings.doubt(
      `a late change that no trial explains: ${what}${whose}; if it is due anyway, let a \`check\` wait for it, or put ${change.table} under \`ignore\``,
    );
    if (trial === undefined) findings.distrust(change.table);
  }
}

/** By what has changed. A change that also comes without faults counts as that. */
function distinct({ late, masks }: Laboratory): ReadonlyMap<string, LateChange<Attempt | undefined>> {
  const found = new Map<string, LateChange<Attempt | undefined>>();
  for (const one of late) {
    for (const line of linesOf(masks.effectsOf([one.change]))) {
      const what = line.replace(/\bq[\da-z]{15}\b/g, '*');
      if (!found.has(what) || one.owner?.trial === undefined) found.set(what, one);
    }
  }
  return found;
}
