/** Makes a `RunningSystem` of the real nodes of a run. */

import type { StackReader } from '../../../core/contracts/stacks.ts';
import { readStory } from '../../../reports/index.ts';
import type { JourneySource } from '../../customers/index.ts';
import {
  collectLog,
  type Deployment,
  flush,
  followLog,
  lastLogLines,
  openAimedFaults,
  type Run,
  withTwinsAsReplicas,
} from '../../runs/index.ts';
import { awaitedWebhooks, optionValuesOf } from '../../system/index.ts';
import { watchPorts } from './closed-ports.ts';
import { identitiesOf } from './identities.ts';
import { reteller } from './retell.ts';
import type { NodeEnd, RunningSystem } from './running-system.ts';
import { openState, type StoreAccess } from './state.ts';

/** Node.js prints an error with all its properties, and one of `pg` has the whole client. */
const stackLines = 400;

type Connected = Omit<RunningSystem, 'startedAt' | 'close'>;

/** Makes a system of nodes that are ready. */
export async function connect(
  run: Run,
  deployment: Deployment,
  source: JourneySource,
  access: StoreAccess,
): Promise<Connected> {
  const { clock, signal, driver } = run;
  let ends: NodeEnd[] = [];
  driver.onExit((node, { expected, exit }) => {
    const how = expected ? 'killed' : deployment.comesBack(node) ? 'crashed' : 'died';
    const lastLines = async (): Promise<readonly string[]> => {
      await collectLog(driver, node);
      return lastLogLines(run.directory, node, stackLines).map(({ line }) => line);
    };
    ends.push({ node, exit, how, at: clock.now(), ...(!expected && { output: lastLines() }) });
  });
  const { stage, isSparing, visit, arrive } = await source.open(run, deployment);
  const state = await openState(run, deployment, stage, access);
  const nodes = withTwinsAsReplicas(run, deployment.nodes);
  // A job, such as a migration, may have ended while the idle system was watched. It is no node any more.
  ends = ends.filter((end) => nodes.some(({ name }) => name === end.node));
  // Only the final reads judge such a system, and they tell of pending work themselves.
  if (state.stores.length === 0 && run.workload.scripts !== undefined)
    stage.activity.background.pollers.forgetSlowOnes();
  // One that only listens may also be a worker with a port for its metrics, which was not waited for.
  const isSilent = (name: string): boolean =>
    (run.seen.onlyListening?.has(name) === true && !run.links.wasCalled(name)) ||
    (run.remarks.all.some(({ kind, node }) => kind === 'node-silent' && node === name) && !run.links.hasCalled(name));
  // MySQL blocks a host that keeps connecting without logging in.
  const services = nodes.filter(({ role }) => !state.stores.includes(role) && run.config.attach === undefined);
  const urls = new Map(services.map(({ name }) => [name, deployment.addresses.get(name) ?? '']));
  signal.addEventListener('abort', () => void stage.host.interrupt('the run was stopped'));
  const { arm, inject } = openAimedFaults(run, deployment, isSparing);
  return {
    clock,
    signal,
    nodes,
    ends,
    state,
    isSparing,
    visit,
    ...(arrive && { arrive }),
    idPrefix: run.idPrefix,
    settler: stage.settler,
    standIns: stage.standIns,
    awaitedWebhooks: awaitedWebhooks(
      run.target.standIns ?? {},
      run.target.services?.(optionValuesOf(run.target, run.config.targetOptions)).settings,
    ),
    plane: run.links,
    arm,
    ...(run.target.leader === undefined && { inject }),
    isAttached: run.config.attach !== undefined,
    restartsSlowly: driver.restartsNodes !== undefined,
    mayCompile: run.target.project?.application !== undefined,
    kill: (node) => driver.kill(node),
    stop: (node) => driver.stop(node),
    async whilePaused(node, wait) {
      // A leader may well exit when it wakes without its lock. That is an effect of this pause, as of a real fault.
      const name = `a control pause of ${node}`;
      run.activeFaults.add(name);
      try {
        await driver
          .pause(node)
          .then(wait)
          .finally(() => driver.resume(node));
        await deployment.healthy(signal, run.limits.healthyMs).catch(() => undefined);
      } finally {
        run.activeFaults.delete(name);
      }
    },
    identities: () => identitiesOf(run, nodes),
    closedNodes: await watchPorts(urls, signal),
    silentNodes: () => nodes.map(({ name }) => name).filter(isSilent),
    requireProxied: () => deployment.unfenced?.requireProxied(),
    calledOutside: async () => ('attach' in driver && (await driver.calledOutside?.())) || [],
    followLog: (node) => followLog(driver, run.directory, node),
    ...(driver.openStacks && run.config.attach === undefined && { openStacks: (node) => openStacks(run, node) }),
    async storyOf(subject) {
      await flush(run);
      const retell = reteller(
        stage.activity.background,
        (node) => nodes.find(({ name }) => name === node)?.role ?? node,
      );
      const { directory: runDirectory, recorder } = run;
      const { startedAtIso } = clock;
      return readStory(
        { ...run.seen, runDirectory, history: recorder.operations, startedAtIso, retell, mask: run.secrets.shown },
        subject,
      );
    },
  };
}

async function openStacks({ driver, directory }: Run, node: string): Promise<StackReader | undefined> {
  const reader = await driver.openStacks?.(node);
  if (reader?.runtime !== 'go') return reader;
  const readLog = await followLog(driver, directory, node);
  const dump = async (): Promise<string> => {
    await reader.dump();
    return readLog().finally(() => driver.restart(node));
  };
  return { ...reader, dump };
}
