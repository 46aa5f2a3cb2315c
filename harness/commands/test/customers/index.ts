/**
 * A run whose customers are judged by what they leave behind, with no `check`. The scheduler makes its attempts, as it
 * does for `harness explore`. This gives it copies of the system and a plan, and makes evidence of its journal.
 */

import { defaults } from '../../../config/index.ts';
import type { JourneySource } from '../../../customers/index.ts';
import { forgetLastRun, Withdrawal } from '../../../learn/index.ts';
import { knownFileOf, readKnown } from '../../../rulings/index.ts';
import { type Deployment, type Run, statedHorizonMs } from '../../../runs/index.ts';
import { progressOf, type WiredExploration, wireExploration } from '../../../trials/index.ts';
import type { Share } from '../parts/index.ts';
import { conclude } from './conclude.ts';
import { Copies, type Copy } from './copies.ts';
import { followJournal } from './journal.ts';
import { CustomerLoad } from './load.ts';
import { type Repetition, repetitionOf } from './repeat.ts';
import { timesOf } from './times.ts';

export interface Customers {
  /** The latest. */
  readonly copy: Copy;
  /** Writes `run.seen.effects`. Resolves with why no customer could be judged. */
  test(): Promise<readonly string[]>;
  close(): Promise<void>;
}

/** The system must have had no customer yet. */
export async function openCustomers(
  run: Run,
  deployment: Deployment,
  source: JourneySource,
  share: Share,
): Promise<Customers> {
  const { config, clock, observer } = run;
  const { rulings, options, wishes } = share;
  const known = readKnown(knownFileOf(options.acceptFile));
  const horizonMs = statedHorizonMs(run) ?? defaults.horizonMs;
  const times = timesOf(run, horizonMs, wishes.beganAt);
  const copies = new Copies({ run, deployment }, source, share);
  // A recheck asks whether a finding is still there, and so takes nothing for known.
  const isRecheck = wishes.recheck !== undefined;
  const load = new CustomerLoad(run, copies, share, times, (one) => !isRecheck && known.hasViolation(one));
  const repeat = (trial: string): Repetition => repetitionOf(run, trial, load.stepOf(trial));
  let shown = '';
  const status = (phase: string): void => {
    const describe = (): readonly string[] => [
      ...progressOf(wired.recorder, { ...options, budgetMs: times.trialsUntilMs }, share.others?.count ?? 1),
      ...run.activeFaults,
    ];
    if (phase !== shown) observer.phase(phase === 'trials' ? 'faults' : phase, describe);
    shown = phase;
  };
  const shared = share.wiring(run, [horizonMs, source.journeys]);
  const wired: WiredExploration = wireExploration({
    ...shared,
    options: {
      ...{ ...options, ...shared.options, ...times.options },
      ...{ failFast: config.failFast, clock, status, isKnown: known.hasUnderLoad },
      ...(!isRecheck && { isKnownAt: known.hasAnyAt }),
    },
    ...{ horizonMs, rulings, source, load },
    canReset: config.attach === undefined,
    async start(number) {
      const copy = await copies.start(number);
      load.follow(copy);
      return copy.instance;
    },
    repeat: ({ name }) => repeat(name),
    note: observer.note,
    noteFinding: (text) => share.tell({ is: 'sighted', text }),
    onEntry: followJournal(run, share, load, known),
  });
  wired.recorder.ask(share.known.resumed?.questions ?? []);
  await wired.instances.open();
  return {
    get copy() {
      return copies.current;
    },
    close: () => copies.stop(),
    async test() {
      // Journeys in code have had a dry run.
      if (config.command === undefined) await forgetLastRun(await wired.instances.open());
      await wired.explore().catch((error: unknown) => {
        if (error instanceof Withdrawal) share.tell({ is: 'withdrawn', why: error.message });
        // What was confirmed until then must not be lost.
        else if (!run.signal.aborted) throw error;
        else if (wired.recorder.log.some((one) => one.is === 'end of trials' && !one.isLast)) {
          wired.recorder.add({ is: 'overdue' });
          wired.recorder.doubt('the run was stopped before the checks that follow its trials');
        }
      });
      for (const text of source.notices ?? []) run.remarks.add({ text, preventsValid: false });
      return conclude(run, wired, { load, repeat, share });
    },
  };
}
