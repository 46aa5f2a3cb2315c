/** Fits a test command that was written for the team's own servers to those of the run. */
import path from 'node:path';
import { InfrastructureError } from '../../../../../../core/util/infrastructure-error.ts';
import { messageOf } from '../../../../../../core/util/message-of.ts';
import { runIdVariable } from '../../../../../../drivers/index.ts';
import { isInside } from '../../../../../../drivers/networks/enter.ts';
import { compileMs, type Deployment, type Run, runFiles } from '../../../../../run/index.ts';
import { findPlaywrightConfig, namesWebServer } from '../../../../../targets/index.ts';
import type { ExploreOptions } from '../../../../logic/index.ts';
import { execute } from '../../execute.ts';
import { withoutWebServers, withTimeOuts } from './playwright-wrapper.ts';
import { pytest, withPytestPlugin } from './pytest.ts';
import type { Program } from './runner.ts';

export interface Fitting extends Pick<Program, 'variables'> {
  /** The words that come before the command. */
  readonly enter: readonly string[];
}

export function fittingFor(run: Run, argv: readonly string[], { unfenced }: Deployment): Fitting {
  const fitting = fittingToNodes(run, argv);
  const ofPytest = pytest.runs(argv) && withPytestPlugin(path.join(run.directory, 'data', '.pytest'));
  return { ...fitting, variables: { ...unfenced?.variables, ...fitting.variables, ...ofPytest } };
}

function fittingToNodes({ target, driver, config, directory, runId }: Run, argv: readonly string[]): Fitting {
  const { project, clientRole } = target;
  const hosts = project?.hostsOf?.(config.targetOptions);
  if (hosts === undefined) return { enter: [] };
  const folder = path.join(directory, 'data', '.playwright');
  // Browsers and servers get sessions of their own. By this mark they end with the run, also if the harness is killed.
  const mark = { [runIdVariable]: runId };
  if (project?.application !== undefined) {
    const port = hosts.get(clientRole)?.published[0]?.port;
    // Development servers refuse other origins.
    const url = port === undefined ? {} : { SEAMPROOF_URL: `http://localhost:${port}` };
    // A fixture must reach neither the Unix socket of the team's database nor their SQLite file.
    const enter = ('prepare' in driver && driver.addresses?.enterView) || [];
    return { enter, variables: { ...mark, ...url, ...withoutWebServers(folder, 'all') } };
  }
  const file = findPlaywrightConfig(process.cwd(), argv);
  if (file === undefined || !namesWebServer(file)) return { enter: [] };
  const ports = [...hosts.values()].flatMap(({ published }) => published.map(({ port }) => port));
  return { enter: [], variables: { ...mark, ...withoutWebServers(folder, ports) } };
}

/** For a further lane. One that the user has asked for does without, where there can be no such view. */
export async function withOwnFiles(run: Run, fitting: Fitting, lane: ExploreOptions['lane']): Promise<Fitting> {
  // The view of an application is private already, and each lane has its own.
  if (lane === undefined || fitting.enter.length > 0 || !isInside(process.env)) return fitting;
  const { openOwnFiles } = await import('../../../../../../drivers/view/own-files.ts');
  try {
    const files = await openOwnFiles({ runId: run.runId, runDirectory: run.directory });
    run.atEnd(files.close);
    return { ...fitting, enter: files.enter };
  } catch (error) {
    if (!lane.isSpare) return fitting;
    throw new InfrastructureError('deploy', `its command can't have files of its own: ${messageOf(error)}`);
  }
}

export interface Listing {
  readonly folders: readonly string[];
  /** Present where there can be no view: the variables that replace the team's addresses and keys. */
  readonly unfenced: Program['variables'] | undefined;
}

/** Listing tests loads their code before the run has a view, and that code may already connect. `folder` stays real. */
export async function inViewOf<Result>(
  application: Listing | undefined,
  folder: string,
  work: (enter: readonly string[]) => Promise<Result>,
): Promise<Result> {
  if (application === undefined) return work([]);
  if (application.unfenced !== undefined)
    return work(['env', ...Object.entries(application.unfenced).map((pair) => pair.join('='))]);
  const { openView } = await import('../../../../../../drivers/view/index.ts');
  const files = { mounted: [], asIs: [], writable: application.folders, arePrivate: true };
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
