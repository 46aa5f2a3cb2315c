/**
 * A run whose customers get trials. The scheduler makes its attempts. This gives it copies of the system, and a load
 * with its plan unless it is an exploration.
 */

import { learnedIn, learnedLines, plainStyle } from '../../../../reports/index.ts';
import { defaults, timersMsOf } from '../../../config/index.ts';
import type { JourneySource } from '../../../customers/index.ts';
import { forgetLastRun, Withdrawal } from '../../../learn/index.ts';
import { knownFileOf, readKnown } from '../../../rulings/index.ts';
import { type Deployment, type Run, statedHorizonMs } from '../../../runs/index.ts';
import { explorationOf, progressOf, type WiredExploration, wireExploration } from '../../../trials/index.ts';
import type { Share } from '../parts/index.ts';
import { conclude } from './conclude.ts';
import { Copies, type Copy } from './copies.ts';
import { DumpedLines } from './dumped-lines.ts';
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
  first: Run,
  deployment: Deployment,
  source: JourneySource,
  share: Share,
): Promise<Customers> {
  const { run, rulings, options, wishes, handling } = share;
  const { config, clock, observer, secrets } = run;
  const known = readKnown(knownFileOf(options.acceptFile));
  const horizonMs = statedHorizonMs(run) ?? defaults.horizonMs;
  const times = timesOf(run, horizonMs, wishes.beganAt);
  const copies = new Copies({ run: first, deployment }, source, share);
  // A recheck asks whether a finding is still there, and so takes nothing for known.
  const isRecheck = config.recheck !== undefined;
  const load = config.isExploration
    ? undefined
    : new CustomerLoad(run, copies, share, times, (one) => !isRecheck && known.hasViolation(one));
  const repeat = (trial: string, journey?: string): Repetition =>
    repetitionOf(run, trial, load ? load.stepOf(trial)?.name : trial, journey);
  const describe = (): readonly string[] => [
    ...progressOf(wired.recorder, { ...options, budgetMs: times.trialsUntilMs }, share.others),
    ...(load ? run.activeFaults : []),
  ];
  const status = (phase: string): void => share.phases.enter(load && phase === 'trials' ? 'faults' : phase, describe);
  const ofPlan = load
    ? { isKnown: known.hasUnderLoad, ...(!isRecheck && { isKnownAt: known.hasAnyAt }) }
    : { isKnown: known.has, secrets };
  const shared = share.wiring([repeat('').command, horizonMs, source.journeys], source, () => wired.recorder.log);
  for (const text of [...(source.notices ?? []), ...handling.notices]) run.remarks.add({ text, preventsValid: false });
  const wired: WiredExploration = wireExploration({
    ...shared,
    options: { ...options, ...shared.options, ...times.options, ...ofPlan, failFast: config.failFast, clock, status },
    ...{ horizonMs, rulings, source, load },
    timersMs: timersMsOf(statedHorizonMs(run), config.recoverWithinMs),
    canReset: handling.renew !== undefined,
    async start(number, secondNode) {
      const copy = await copies.start(number, secondNode);
      if (secondNode?.control === undefined) load?.follow(copy);
      return copy.instance;
    },
    repeat: ({ name, journey }) => repeat(name, journey),
    note: observer.note,
    noteFinding: (text) => share.tell({ is: 'sighted', text }),
    onEntry: followJournal(share, load, known),
  });
  wired.recorder.ask(share.known.resumed?.questions ?? []);
  const { instance } = await wired.instances.open();
  // The first lane finds the lines for all.
  if (config.findsLines !== false && options.lane === undefined && share.findLines === undefined) {
    const dumped = new DumpedLines(run, copies);
    await dumped.survey(instance);
    share.findLines = async (judged, signal, leftMs) =>
      wired.instances.lessons ? dumped.find(judged, wired.instances.lessons, signal, leftMs) : [];
  }
  return {
    get copy() {
      return copies.current;
    },
    close: () => copies.stop(),
    async test() {
      // Journeys in code have had a dry run.
      if (load && config.command === undefined) await forgetLastRun(await wired.instances.open());
      await wired.explore().catch((error: unknown) => {
        if (error instanceof Withdrawal) share.tell({ is: 'withdrawn', why: error.message });
        // What was confirmed until then must not be lost.
        else if (!run.signal.aborted) throw error;
        else if (load && wired.recorder.log.some((one) => one.is === 'end of trials' && !one.isLast))
          wired.recorder.doubt('the run was stopped before the checks that follow its trials');
      });
      wishes.onLearned?.(
        learnedLines(learnedIn(secrets.shown(explorationOf(wired.recorder.log))), plainStyle).join('\n'),
      );
      const { starts } = wired.instances;
      if (starts > 1)
        run.remarks.add({ text: `the system was started ${starts} times`, preventsValid: false, isAside: true });
      return load ? conclude(run, wired, { load, repeat, share }) : [];
    },
  };
}
