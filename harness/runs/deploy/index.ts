/** Deploys the target, or finds it when it already runs, and waits until every node is ready. */
import path from 'node:path';
import type { Ability, Attaching } from '../../../core/contracts/found.ts';
import { abilitiesOf } from '../../../nemesis/index.ts';
import { optionValuesOf, type ServiceLife } from '../../system/index.ts';
import { entryNamed } from '../registry.ts';
import type { Run } from '../run.ts';
import { startScraping } from '../signals/index.ts';
import { isLongRun } from '../stored/files.ts';
import { type Deployment, deploy as start } from './deployment.ts';
import { refuseEarlierViolations } from './earlier-state.ts';
import { isolator } from './isolation.ts';
import { watchNodeEnds } from './node-ends.ts';
import type { DeployOptions } from './options.ts';
import { preflight } from './preflight.ts';

export type { Deployment } from './deployment.ts';

/**
 * At the usual interval, an hour has millions of samples. One missed scrape must not look like 2 s without a leader.
 */
const scrapeIntervalMs = { usual: 250, long: 800 };
/** A busy node still responds within this time. A paused or stopped node doesn't. */
const scrapeTimeoutMs = 500;

export async function deploy(run: Run): Promise<Deployment> {
  const { target, driver, links, directory, deploymentOptions, clock, observer, recorder, activeFaults, seen } = run;
  observer.watch({ operations: recorder.operations, activeFaults });
  run.enter('deploy');
  const remark: DeployOptions['remark'] = (text, about) => run.remarks.add({ text, preventsValid: false, ...about });
  const files = (target.project?.files ?? []).map((file) => path.relative('.', file));
  if (files.length > 0 && run.config.attach === undefined) observer.note(`starting from ${files.join(', ')}`);
  if (target.project?.prepare !== undefined && run.config.attach !== undefined)
    remark('`prepare` is not run under --attach, because the stores are not fresh');
  const services = target.services?.(optionValuesOf(target, deploymentOptions.targetOptions));
  const asProcesses = 'prepare' in driver && driver.containers === undefined ? services : undefined;
  const notApplied = asProcesses?.checkAsProcesses() ?? [];
  for (const text of asProcesses?.outdatedBuilds?.() ?? []) run.doubt(text);
  if (notApplied.length > 0)
    remark(`not applied: ${notApplied.join(', ')}; services run as processes, unless you say --driver docker`, {
      isAside: true,
    });
  const lives = services?.lives ?? new Map<string, ServiceLife>();
  const ends = watchNodeEnds(run, target.nodes(deploymentOptions), lives);
  run.atEnd(ends.stop);
  seen.onlyListening = new Set();
  const deployment = await start({
    target,
    driver,
    plane: links,
    protocols: run.registry.protocols,
    uses: usesOf(run),
    signal: run.signal,
    healthyMs: run.limits.healthyMs,
    secrets: run.secrets,
    awaitsSilent: run.awaitsSilent,
    runId: run.runId,
    runDirectory: directory,
    runsDirectory: run.config.runsDirectory,
    deployment: deploymentOptions,
    ends,
    isolate: isolator(run),
    ports: run.ports,
    hooks: run.hooks,
    lives,
    now: clock.now,
    sleep: clock.sleep,
    note: observer.note,
    remark,
    onlyListening: seen.onlyListening,
    mistake: (text) => run.remarks.add({ text, preventsValid: true, preventsInvalid: true }),
    keepEvidence: (write) => run.evidence.keep(write),
    atEnd: run.atEnd,
  });
  for (const variables of ('attach' in driver && driver.variables?.values()) || []) run.secrets.learn(variables);
  // An earlier copy may have had other nodes, which its traffic names.
  const earlier = seen.nodes.filter((one) => !target.nodes(deploymentOptions).some(({ name }) => name === one.name));
  const seeNodes = (): void => {
    seen.nodes = [...deployment.nodes.map(({ name, role }) => ({ name, role })), ...earlier];
    seen.replicas = deployment.replicas;
  };
  // Also now, for the report of a run that is interrupted while it waits.
  seeNodes();
  await deployment.healthy(run.signal, run.limits.healthyMs);
  await preflight(run, deployment);
  if (run.config.attach !== undefined) await refuseEarlierViolations(run, deployment);
  ends.beginLoad();
  seeNodes();
  run.atEnd(scrape(run, deployment));
  return deployment;
}

function usesOf({ workload, target, plan, registry }: Run): Attaching['uses'] {
  const uses = new Map<Ability, string>();
  // Only the traffic tells when the work of a journey is over.
  if (workload.journeys !== undefined && target.ports !== undefined) uses.set('calls', 'following a journey');
  for (const { nemesis, options } of plan.faults)
    for (const ability of abilitiesOf(entryNamed(registry.nemeses, 'nemesis', nemesis), options))
      uses.set(ability, nemesis);
  return uses;
}

function scrape(
  { config, target, clock, evidence, signals, secrets }: Run,
  { addresses }: Deployment,
): () => Promise<void> {
  const { metricsPath } = target;
  if (metricsPath === undefined) return () => Promise.resolve();
  return startScraping({
    urls: new Map([...addresses].map(([node, url]) => [node, `${url}${metricsPath}`])),
    intervalMs: scrapeIntervalMs[isLongRun(config) ? 'long' : 'usual'],
    timeoutMs: scrapeTimeoutMs,
    now: clock.now,
    onSample: (sample) => evidence.keep(() => signals.append(secrets.storedValues(sample))),
  });
}
