/** Starts the thread in which the target's `setup` and all journeys run, so that they share their modules. */
import { MessageChannel } from 'node:worker_threads';
import { openChannel, type Remote } from '../../../core/util/channel.ts';
import { messageOf } from '../../../core/util/message-of.ts';
import { batchingWireOf, createRandom, type Performer } from '../../workloads/index.ts';
import { runOnce, startThread } from '../clients/client.ts';
import type { Deployment } from '../deploy/index.ts';
import type { Run } from '../run.ts';
import { openStage, type Stage } from './index.ts';

export async function stageInThread(run: Run, deployment: Deployment): Promise<Stage> {
  let performer: Remote<Performer>;
  let stage: Stage | undefined;
  await setUp(run, deployment, () => {
    const { port1, port2 } = new MessageChannel();
    performer = openChannel(batchingWireOf(port1), () => stage?.host ?? {});
    if (stage !== undefined) {
      stage.doubts.push('the thread of the journeys was replaced, and the variables of their modules with it');
      void stage.introduce().catch(() => undefined);
    }
    return { port: port2, files: run.config.use ?? [] };
  });
  stage = await openStage(run, deployment, (name, ...args) => performer(name, ...args));
  await stage.introduce();
  return stage;
}

/** Runs the target's `setup` now, and its `teardown` when the run ends. */
export async function setUp(
  run: Run,
  deployment: Deployment,
  journeys?: Parameters<typeof startThread>[2]['journeys'],
): Promise<void> {
  const { config, target, workload } = run;
  if ((journeys ?? target.setup ?? target.teardown) === undefined) return;
  const thread = await startThread(run, deployment, {
    file: target.file,
    workload: { ...workload, functions: {} },
    random: createRandom(config.seed, 'journeys'),
    journeys,
  });
  run.atEnd(() => thread.close());
  if (target.setup !== undefined) await runOnce('setup', thread, run, deployment);
  if (target.teardown !== undefined)
    run.atEnd(() => runOnce('teardown', thread, run, deployment).catch((error) => run.doubt(messageOf(error))));
}
