/** Fits a test command that was written for the team's own servers to those of the run. */
import path from 'node:path';
import { InfrastructureError } from '../../../../core/util/infrastructure-error.ts';
import { isInside } from '../../../../drivers/networks/enter.ts';
import type { ExploreOptions } from '../../../plan/index.ts';
import { compileMs, type Deployment, type Run, runFiles } from '../../../runs/index.ts';
import { findPlaywrightConfig, namesWebServer } from '../../../system/index.ts';
import { execute } from '../../execute.ts';
import { withoutWebServers, withTimeOuts } from './playwright-wrapper.ts';
import { pytest, withPytestPlugin } from './pytest.ts';
import type { Program } from './runner.ts';

export interface Fitting extends Pick<Program, 'variables'> {
  /** The words that come before the command. */
  readonly enter: readonly string[];
}

/** In a further lane, copies of one script may all keep their cookies in one file, so each gets files of its own. */
export async function fittingFor(
  run: Run,
  argv: readonly string[],
  { unfenced, isolate }: Deployment,
  lane: ExploreOptions['lane'],
): Promise<Fitting> {
  const { enter, variables } = await isolate({ argv, isApart: lane !== undefined }).catch((error: unknown) => {
    // A lane that the user has asked for does without, where the kernel refuses that.
    if (lane === undefined || lane.isSpare) throw error;
    return isolate({ argv, isApart: false });
  });
  const ofPytest = pytest.runs(argv) && withPytestPlugin(path.join(run.directory, 'data', '.pytest'));
  return { enter, variables: { ...unfenced?.variables, ...variables, ...variablesOfNodes(run, argv), ...ofPytest } };
}

function variablesOfNodes({ target, config, directory }: Run, argv: readonly string[]): Fitting['variables'] {
  const { project, clientRole } = target;
  const hosts = project?.hostsOf?.(config.targetOptions);
  if (hosts === undefined) return {};
  const folder = path.join(directory, 'data', '.playwright');
  if (project?.application !== undefined) {
    const port = hosts.get(clientRole)?.published[0]?.port;
    // Development servers refuse other origins.
    const url = port === undefined ? {} : { SEAMPROOF_URL: `http://localhost:${port}` };
    return { ...url, ...withoutWebServers(folder, 'all') };
  }
  const file = findPlaywrightConfig(process.cwd(), argv);
  if (file === undefined || !namesWebServer(file)) return {};
  const ports = [...hosts.values()].flatMap(({ published }) => published.map(({ port }) => port));
  return withoutWebServers(folder, ports);
}

export interface Listing {
  readonly folders: readonly string[];
  /** Present where there can be no view: the variables that replace the team's addresses and keys. */
  readonly unfenced: Program['variables'] | undefined;
}

/** Listing tests loads their code before the run has a view, and that code may already connect. `folder` stays real. */
export async function inViewOf<Result>(
  { folders, unfenced }: Listing,
  folder: string,
  work: (enter: readonly string[]) => Promise<Result>,
): Promise<Result> {
  if (!isInside(process.env))
    return work(unfenced === undefined ? [] : ['env', ...Object.entries(unfenced).map((pair) => pair.join('='))]);
  const { openView } = await import('../../../../drivers/view/index.ts');
  const files = { mounted: [], asIs: [], writable: folders, arePrivate: true };
  const services = { hosts: new Map(), directories: [], files, runsDirectory: folder };
  const view = await openView({ runId: path.basename(folder), runDirectory: folder, services, insiders: () => [] });
  return work(view.enterHere).finally(() => view.close());
}

const setUpWithinMs = 600_000;

/** Throws if it fails. */
export async function setUpSuite({ directory, signal }: Run, fitting: Fitting, setUp: Program['setUp']): Promise<void> {
  if (setUp === undefined) return;
  const log = path.join(directory, runFiles.clientLog);
  const variables = {
    ...setUp.variables,
    ...fitting.variables,
    ...withTimeOuts(0, compileMs.atMost),
    SEAMPROOF_ID: 'setup',
    no_proxy: '*',
    NO_PROXY: '*',
  };
  const { isSuccess, how, lastLines } = await execute([...fitting.enter, ...setUp.argv], {
    log,
    signal,
    variables,
    deadlineMs: setUpWithinMs,
  });
  signal.throwIfAborted();
  if (isSuccess) return;
  const error = lastLines.find((line) => line.includes('Error')) ?? lastLines.at(-1);
  throw new InfrastructureError(
    'deploy',
    `the set-up of the tests (${setUp.name}) ${how}: ${error}`,
    `its output is in ${log}`,
  );
}
