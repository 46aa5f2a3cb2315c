/**
 * Runs clients and faults at the same time, until the time is up, `--fail-fast` finds a violation, or the run is
 * interrupted.
 */

import { randomUUID } from 'node:crypto';
import path from 'node:path';
import { promisedBy } from '../../../../checkers/isolation/index.ts';
import { usualSecondsOf } from '../../../../core/evidence/link-load.ts';
import { isDrawn } from '../../../../core/evidence/pairs.ts';
import { maxOf } from '../../../../core/util/extremes.ts';
import { waitFor } from '../../../../nemesis/wait.ts';
import { isTargetFile, type ResolvedConfig } from '../../../config/index.ts';
import {
  type Deployment,
  entryNamed,
  lengthMs,
  openClient,
  type Run,
  runFiles,
  runOnce,
  withTwinsAsReplicas,
} from '../../../runs/index.ts';
import {
  type Background,
  type RunClientsOptions,
  runClients,
  until,
  type Workload,
  type WorkloadClient,
} from '../../../workloads/index.ts';
import { prepareToLearn } from '../inject/index.ts';
import { calibrateLoad } from './calibration.ts';
import { followCourse, type PlanState } from './course.ts';
import { watchCpu, watchCpuUnderLoad } from './cpu-watch.ts';
import { watchForViolation } from './fail-fast.ts';
import { prepareToFit } from './fit.ts';
import { LinkMeter } from './link-meter.ts';
import { overtime } from './overtime.ts';
import { sampleProxies } from './sampler/index.ts';

export { LinkMeter, watchCpu };

/** For operations that keep their own deadlines and records. */
export type OwnClients = Pick<RunClientsOptions, 'client' | 'recorder' | 'opDeadlineMs'> & {
  /** In place of the run's. */
  readonly workload: Workload;
};

/** Writes the results of clients and faults to `run.seen`. When the load ends, active faults end too. */
export async function load(run: Run, deployment: Deployment, own?: OwnClients, background?: Background): Promise<void> {
  const { config, target, signal, clock, recorder, seen } = run;
  const { workload } = own ?? run;
  if (mayContainEarlierData(config)) seen.keySuffix = `-${randomUUID().slice(0, 8)}`;
  const learn = await prepareToLearn(run, deployment, background);
  const calibrated = await calibrateLoad(run, deployment);
  const fitLoad = run.fitsLoad === true && calibrated === undefined ? await prepareToFit(run) : undefined;
  if (fitLoad !== undefined) await awaitLeader(run, deployment);
  const client = own?.client ?? (await readyClient(run, deployment));
  seen.ratePerSecond = calibrated?.ratePerSecond;
  const isSteady = needsSteadyLoad(run);
  const meter = new LinkMeter(withTwinsAsReplicas(run, deployment.nodes));
  measure(run, meter);
  if (isSteady) watchCpu(run);
  const loading = new AbortController();
  const endLoad = (): void => loading.abort(new Error('the load has ended'));
  signal.addEventListener('abort', endLoad, { once: true });
  const stopWatching = watchViolations(run, endLoad);

  // Aborted also when the clients have stopped.
  const injecting = new AbortController();
  loading.signal.addEventListener('abort', () => injecting.abort(loading.signal.reason), { once: true });
  // A plan decides by itself when the load ends, and so do pairs that are drawn again.
  const mayPlan = run.plan.faults.length > 0 && (config.isAll === true || run.plan.faults.some(isDrawn));
  let plan: PlanState = mayPlan ? 'running' : 'none';
  const extend = extensionsOf(run);
  const { resume, generator, ...scheduled } = workload.load({
    rate: calibrated?.ratePerSecond ?? config.rate,
    arrivals: config.arrivals ?? (isSteady ? 'paced' : undefined),
    concurrency: config.concurrency,
    opDeadlineMs: config.opDeadlineMs,
    seed: config.seed,
    target,
    keySuffix: seen.keySuffix,
    timeMs: lengthMs(run.plan),
    extend: () => (plan === 'running' ? extensionStepMs : extend()),
    loweredRate: () => seen.fitted?.ratePerSecond,
  });
  const clients = runClients({
    ...scheduled,
    generator: mayPlan ? until(() => plan === 'done', generator) : generator,
    async afterwards() {
      injecting.abort(new Error('the load has ended'));
      await injected;
      run.windows.end();
      return resume && overtime(run, deployment, resume(recorder.operations), loading.signal);
    },
    client,
    ...own,
    recorder: meter.counting(own?.recorder ?? recorder),
    now: clock.now,
    signal: loading.signal,
  });
  let failure: { readonly error: unknown } | undefined;
  const injected = followCourse(run, deployment, learn, injecting.signal, {
    calibration: calibrated?.calibration,
    fitLoad,
    onPlan(state) {
      plan = state;
    },
  }).then(
    (faults) => {
      seen.faults = faults;
    },
    (error: unknown) => {
      if (injecting.signal.aborted) return;
      // The error is stored here, and thrown after the clients have stopped. If this promise rejected now, nothing
      // would await it yet, and Node.js would end the harness.
      failure = { error };
      endLoad();
    },
  );
  try {
    seen.stats = await clients;
  } finally {
    await stopWatching();
    endLoad();
    signal.removeEventListener('abort', endLoad);
    await injected;
  }
  if (failure !== undefined) throw failure.error;
  run.evidence.throwIfLost();
}

/** Counts the requests on the links of this copy, and samples its signals and the CPU, until it is stopped. */
export function measure(run: Run, meter: LinkMeter): void {
  watchCpuUnderLoad(run);
  run.atEnd(run.links.onTraffic((record) => meter.add(record)));
  run.seen.traffic = { load: () => meter.load, usual: () => usualSecondsOf(run.windows.all), roleOf: meter.roleOf };
  sampleProxies(run, meter);
}

export const needsSteadyLoad = ({ plan, registry }: Run): boolean =>
  plan.faults.some(({ nemesis }) => entryNamed(registry.nemeses, 'nemesis', nemesis).needs?.steadyLoad);

/** On a busy machine, the first leader may lose its lease while others still start. No rate is served without one. */
async function awaitLeader({ target, clock, limits, signal }: Run, { addresses }: Deployment): Promise<void> {
  await waitFor(clock, async () => target.leader?.(addresses, signal), limits.healthyMs, signal);
}

/** The load first gets back the time that repeated warm-ups took. */
function extensionsOf(run: Run): () => number {
  let givenBackMs = 0;
  return () => {
    const owedMs = (run.seen.fitted?.addedMs ?? 0) - givenBackMs;
    givenBackMs += owedMs;
    return owedMs > 0 ? owedMs : extendForFaults(run);
  };
}

const extensionStepMs = 100;

/**
 * On a slow machine, a fault that waits for an election or a restart takes longer than planned. Cut off, it would prove
 * nothing and make the whole run unknown. Waiting without load would not do, because most proofs need requests.
 */
function extendForFaults({ activeFaults, limits, seen, plan, registry }: Run): number {
  const patienceMs = maxOf(
    plan.faults.map(({ nemesis }) => entryNamed(registry.nemeses, 'nemesis', nemesis).needs?.patienceMs ?? 0),
  );
  const { extendedMs = 0 } = seen;
  if (activeFaults.size === 0 || extendedMs >= Math.max(limits.extensionMs, patienceMs)) return 0;
  seen.extendedMs = extendedMs + extensionStepMs;
  return extensionStepMs;
}

async function readyClient(run: Run, deployment: Deployment): Promise<WorkloadClient> {
  const client = await openClient(run, deployment, 'homes');
  try {
    await runOnce('setup', client, run, deployment);
    return client;
  } catch (error) {
    await client.close();
    throw error;
  }
}

/**
 * Can the target contain data from an earlier run? Yes, if the harness did not start it but attached to it. Also if it
 * is a user's own target: its nodes may keep data outside the directory that the harness gives them, for example in a
 * database. If a client read such data, the checkers would see a value that no client wrote.
 */
function mayContainEarlierData({ attach, target }: ResolvedConfig): boolean {
  return attach !== undefined || isTargetFile(target);
}

/**
 * Looks for violations while the load lasts, and counts them for the observer. With `--fail-fast`, the first one ends
 * the load. The later phases stay the same: healing, final reads, verdict. Only operations on registers can be judged
 * so early.
 */
function watchViolations(
  { config, workload, target, observer, directory, doubt }: Run,
  endLoad: () => void,
): () => Promise<void> {
  // The customers of journeys are no operations on registers.
  const isAsked = config.failFast && workload.journeys === undefined;
  if (!isAsked && !Object.keys(workload.functions).some((f) => registerWrites.has(f))) return () => Promise.resolve();
  observer.violationsSoFar(0);
  return watchForViolation({
    historyFile: path.join(directory, runFiles.history),
    promised: promisedBy({ target }),
    onViolation: (summary) => {
      observer.violationsSoFar(1);
      if (!config.failFast) return;
      // At the end, the checkers judge all evidence again. Even if they find no violation then, the run was shorter
      // than planned.
      doubt(`stopped early: ${summary.replace(/\.$/, '')}`);
      endLoad();
    },
    onBlind: (message) => {
      if (config.failFast)
        observer.note(`--fail-fast may miss a violation, but the verdict at the end will include it: ${message}`);
    },
  });
}

const registerWrites: ReadonlySet<string> = new Set(['write', 'cas']);
