/** A run in which tests take the place of the load: deploy → serve their calls → judge → report. */
import path from 'node:path';
import type { Remote } from '../../../core/util/channel.ts';
import { carryOut } from '../../commands/test/index.ts';
import type { ResolvedConfig } from '../../config/index.ts';
import { openStage, prepare, type Registry, type RunIo, setUp } from '../../runs/index.ts';
import { type Performer, workloadOf } from '../../workloads/index.ts';
import type { Judged, Started } from '../caller/messages.ts';
import { exposerOf } from './expose.ts';
import { TestSession } from './session.ts';
import { worstOf } from './verdicts.ts';

export const testsWorkload = workloadOf('tests', 'What the tests of a started system do.', []);

export interface StartedSystem {
  readonly started: Started;
  /** The objects whose methods the tests call. */
  readonly served: readonly object[];
  stop(): Promise<Judged>;
}

/** Tests have had their verdicts already. */
const askedByTests = ['journeys', 'efficacy', 'course'];
/** The other built-in checkers need a load. */
const askedAtTheEnd = ['assertions', 'log-pattern', 'bounded-retries'];

export async function startSystem(
  config: ResolvedConfig,
  registry: Registry,
  io: RunIo,
  { performer, again }: { readonly performer: Remote<Performer>; readonly again: string },
): Promise<StartedSystem> {
  const prepared = await prepare(config, registry);
  const own = prepared.registry.checkers.filter((checker) => !registry.checkers.includes(checker));
  const checkers = [...askedByTests, ...askedAtTheEnd, ...own.map(({ name }) => name)];
  const [ready, stopping] = [Promise.withResolvers<Omit<StartedSystem, 'stop'>>(), Promise.withResolvers<void>()];
  let last: Judged['problem'];
  const finished = carryOut(
    { ...prepared, again, config: { ...config, checkers, thresholds: [] } },
    io,
    async (run, deployment) => {
      await setUp(run, deployment);
      const stage = await openStage(run, deployment, performer, exposerOf(run));
      const session = new TestSession(run, deployment, stage);
      run.signal.throwIfAborted();
      run.signal.addEventListener('abort', () => stopping.resolve());
      run.enter('faults');
      for (const { text } of run.remarks.all) if (config.quiet) io.stderr(`seamproof: ${text}\n`);
      const started = {
        surroundings: stage.surroundings,
        clientRole: run.target.clientRole,
        runDirectory: path.resolve(run.directory),
      };
      ready.resolve({ started, served: [session, stage.host] });
      await stopping.promise;
      last = await session.finish();
    },
  );
  const endedEarly = finished.then(({ report }) => Promise.reject(new Error(report.verdict.summary)));
  return {
    ...(await Promise.race([ready.promise, endedEarly])),
    async stop() {
      stopping.resolve();
      const { report, runDirectory } = await finished;
      const others = Object.entries(report.verdict.checkers).flatMap(([name, { verdict, summary }]) =>
        verdict === 'valid' || askedByTests.includes(name) ? [] : { verdict, text: `${name}: ${summary}` },
      );
      const problem = prepared.secrets.shown(worstOf([last, ...others]));
      return {
        problem: problem && {
          ...problem,
          text: `${problem.text}\n\nReport: ${path.join(runDirectory, 'report.html')}`,
        },
      };
    },
  };
}
