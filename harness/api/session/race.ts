/** `system.race`: explores the races of one journey on the system that the tests have started. */
import { endings } from '../../../checkers/effects/index.ts';
import { composeVerdict } from '../../../checkers/index.ts';
import { noEvidence } from '../../../core/evidence/run.ts';
import { msOf } from '../../../core/util/nanoseconds.ts';
import { endingText, explorationIn } from '../../../reports/index.ts';
import { codeSource } from '../../customers/index.ts';
import { connect, Instance } from '../../learn/index.ts';
import { readRulings, usualAcceptFile } from '../../rulings/index.ts';
import { checkLimits, type Deployment, type Run, type Stage } from '../../runs/index.ts';
import { explorationOf, wireExploration } from '../../trials/index.ts';
import type { JourneyOutline } from '../../workloads/index.ts';
import type { Problem, RaceOrder } from '../caller/messages.ts';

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
  const startedAt = clock.now();
  const source = codeSource([outline], () => Promise.resolve(stage));
  // The nodes belong to the tests, which go on using them.
  const close = async (): Promise<[]> => [];
  const access = { rulings, allowWrites: false };
  const start = async (): Promise<Instance> =>
    new Instance({ ...(await connect(run, deployment, source, access)), startedAt, close });
  const { recorder, explore } = wireExploration({
    options: {
      only: [only === undefined ? 'race' : only.startsWith(`${name}: `) ? only : `${name}: race ${only}`],
      skip: [],
      acceptFile,
      ages: run.config.attach === undefined,
      failFast: true,
      ...(budgetMs !== undefined && { budgetMs: msOf(startedAt) + budgetMs }),
      clock,
      secrets,
    },
    horizonMs: stage.horizonMs,
    rulings,
    source,
    start,
    canReset: false,
    repeat: (trial) => ({
      command: run.again ?? '',
      test: `await system.race(journey, { only: ${JSON.stringify(trial.name)} });`,
    }),
  });
  await explore().catch((error: unknown) => {
    if (!run.signal.aborted) throw error;
    recorder.doubt('the test has ended');
  });
  const exploration = explorationOf(recorder.log);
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
