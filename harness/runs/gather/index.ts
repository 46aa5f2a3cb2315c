/** Collects the evidence for the checkers, from the results of the phases and from the files of the run. */
import { readdir } from 'node:fs/promises';
import path from 'node:path';
import { isOmitted } from '../../../core/evidence/coverage.ts';
import { type RunEvidence, rulesRevision } from '../../../core/evidence/index.ts';
import { defined } from '../../../core/util/defined.ts';
import type { Run } from '../run.ts';
import { plainTarget } from '../stored/plain-target.ts';
import { readNodeLogs } from './node-logs.ts';
import { readSignals } from './signals.ts';
import { readTraffic } from './traffic.ts';

export async function gather(run: Run): Promise<RunEvidence> {
  const { config, registry, target, directory, recorder, traffic, signals, windows, seen } = run;
  const { faults, nodes, replicas, ledger, control, recovery, journeys, effects, coverage } = seen;
  // Checkers read settings such as `retries` from the target.
  const setup = { nodes, target: plainTarget(target), revision: rulesRevision };
  const copies = (await readdir(directory)).filter((name) => /^copy-\d+$/.test(name));
  const ofCopies = await Promise.all(['', ...copies].map((copy) => readNodeLogs(path.join(directory, copy), target)));
  return {
    ...setup,
    history: recorder.operations,
    traffic: await readTraffic(traffic.path, registry, setup, { secrets: run.secrets }),
    logs: ofCopies.flatMap(({ logs }) => logs),
    output: ofCopies.flatMap(({ output }) => output),
    faults,
    windows: windows.all,
    signals: await readSignals(signals.path),
    replicas,
    ...(config.attach === undefined ? {} : { attached: true }),
    workload: config.workload,
    nemeses: expectedNemeses(run),
    ...defined({
      ledger,
      control,
      recovery,
      journeys,
      effects,
      coverage,
      linkLoad: seen.traffic?.load(),
      cpu: seen.cpu,
      initial: run.workload.initial,
    }),
  };
}

/** Without those for which the plan, or that of the replayed run, had no fault. Checkers would miss theirs. */
function expectedNemeses({ config, plan, isReplay, seen: { coverage, faults } }: Run): readonly string[] {
  const replaysPlan = isReplay === true && (config.isAll ?? config.only ?? config.skip) !== undefined;
  const isUnscheduled = (name: string): boolean =>
    replaysPlan && plan.faults.length > 0 && !plan.faults.some(({ nemesis }) => nemesis === name);
  return config.nemeses
    .map(({ name }) => name)
    .filter(
      (name) => faults.some(({ nemesis }) => nemesis === name) || !(isOmitted(name, coverage) || isUnscheduled(name)),
    );
}
