/** `system.race`: explores the races of one journey on the system that the tests have started. */
import { endings } from '../../../checkers/endings/index.ts';
import { composeVerdict } from '../../../checkers/index.ts';
import { noEvidence } from '../../../core/evidence/run.ts';
import { msOf } from '../../../core/util/nanoseconds.ts';
import { endingText, explorationIn } from '../../../reports/index.ts';
import { readRulings, usualAcceptFile } from '../../explore/index.ts';
import type { JourneyOutline } from '../../journeys/messages.ts';
import type { Problem, RaceOrder } from '../../system/messages.ts';
import type { Deployment } from '../deploy/index.ts';
import { AttemptRunner } from '../explore/attempt-runner.ts';
import { connect } from '../explore/deployed.ts';
import { Explorer } from '../explore/explorer.ts';
import { Findings } from '../explore/findings.ts';
import { Halt } from '../explore/halt.ts';
import { Instance } from '../explore/instance.ts';
import { codeSource } from '../explore/sources/code.ts';
import { refuseWithoutReaders } from '../explore/state.ts';
import { checkLimits } from '../judge/index.ts';
import type { Run } from '../run.ts';
import type { Stage } from '../stage/index.ts';

export interface Raced {
  readonly problem: Problem | undefined;
  /** The names of the schedules that were played. */
  readonly schedules: readonly string[];
}

/** `run.signal` must abort when the test ends. */
export async function exploreRaces(
  run: Run,
  deployment: Deployment,
  stage: Stage,
  outline: JourneyOutline,
  order: RaceOrder,
): Promise<Raced> {
  const { clock, secrets, directory } = run;
  const { name } = outline;
  const { only, budgetMs, acceptFile = usualAcceptFile } = order;
  const rulings = readRulings(acceptFile, secrets);
  await refuseWithoutReaders(run.target, rulings.isIgnored);
  const startedAt = clock.now();
  const source = codeSource(run.workload, [outline], () => Promise.resolve(stage));
  const findings = new Findings({
    fixed: { horizonMs: stage.horizonMs, acceptFile },
    done: [],
    repeat: (trial) => ({
      command: run.again ?? '',
      test: `await system.race(journey, { only: ${JSON.stringify(trial.name)} });`,
    }),
    nowMs: () => msOf(clock.now()),
    note: () => undefined,
    onConcluded: () => undefined,
  });
  // The nodes belong to the tests, which go on using them.
  const close = async () => ({ remarks: [], leftovers: [] });
  const access = { isIgnored: rulings.isIgnored, allowWrites: false };
  const start = async (): Promise<Instance> =>
    new Instance({ ...(await connect(run, deployment, source, access)), startedAt, close });
  const runner = new AttemptRunner({
    source,
    rulings,
    start,
    ages: run.config.attach === undefined,
    canReset: false,
    onSight: () => undefined,
  });
  const explorer = new Explorer(runner, findings, {
    only: [only === undefined ? 'race' : only.startsWith(`${name}: `) ? only : `${name}: race ${only}`],
    skip: [],
    acceptFile,
    ages: runner.options.ages,
    allowWrites: false,
    hasNoTargetFile: false,
    failFast: true,
    ...(budgetMs !== undefined && { budgetMs: msOf(startedAt) + budgetMs }),
    clock,
    secrets,
    status: () => undefined,
  });
  await explorer.explore().catch((error: unknown) => {
    if (!(error instanceof Halt || run.signal.aborted)) throw error;
    findings.doubt(error instanceof Halt ? error.message : 'the test has ended');
  });
  const { exploration } = findings;
  const evidence = { ...noEvidence, workload: name, exploration };
  const verdict = await composeVerdict(evidence, [endings], checkLimits);
  const view = explorationIn({ evidence, verdict, run: { durationMs: 0, remarks: [], runDirectory: directory } });
  const details =
    view === undefined ? [] : view.worst ? [endingText(view.worst, view, true)] : [...view.doubts, ...view.notices];
  return {
    schedules: exploration.trials.flatMap((trial) => (trial.status === 'made' ? trial.name : [])),
    problem:
      verdict.verdict === 'valid'
        ? undefined
        : { verdict: verdict.verdict, text: [view?.headline, ...details].join('\n\n') },
  };
}
