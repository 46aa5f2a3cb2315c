/** Says which service kept compose from starting the project. */
import type Docker from 'dockerode';
import { adviceOnTime } from '../../../core/util/advice-on-time.ts';
import { InfrastructureError } from '../../../core/util/infrastructure-error.ts';
import { readLog } from '../evidence.ts';
import { lastLines } from './command.ts';

/** `output` is that of compose. `timeoutMs`: it was still waiting after this time. */
export async function explainFailedStart(
  containers: ReadonlyMap<string, Docker.Container>,
  output: string,
  timeoutMs: number | undefined,
): Promise<InfrastructureError> {
  const states = await Promise.all(
    [...containers].map(async ([node, container]) => ({ node, container, state: (await container.inspect()).State })),
  );
  const culprits = states.flatMap((one) => {
    const trouble = troubleIn(one.state, timeoutMs !== undefined);
    return trouble === undefined ? [] : [{ ...one, trouble }];
  });
  const shown = await Promise.all(
    culprits.map(async ({ node, container, state }) => {
      const log = lastLines((await readLog(container)).toString());
      const check = lastLines(state.Health?.Log?.at(-1)?.Output ?? '');
      return `${log && `\nthe last lines of ${node}:${log}`}${check && `\nthe last health check of ${node}:${check}`}`;
    }),
  );
  const waiting = states.filter(({ state }) => state.Status === 'created').map(({ node }) => node);
  const reasons = [
    ...culprits.map(({ node, trouble }) => `${node} ${trouble}`),
    ...(waiting.length === 0 ? [] : [`not started: ${waiting.join(', ')}`]),
  ].join('; ');
  const happened =
    timeoutMs === undefined ? 'the project did not start' : `the project had not started after ${timeoutMs / 1000} s`;
  const advice =
    timeoutMs === undefined
      ? '`docker compose up` should show the same'
      : `if it needs longer, ${adviceOnTime(timeoutMs)}`;
  return new InfrastructureError(
    'deploy',
    reasons === '' ? happened : `${happened}: ${reasons}`,
    `${advice}${shown.join('') || `; the last lines of compose:${lastLines(output)}`}`,
  );
}

function troubleIn(state: Docker.ContainerInspectInfo['State'], isLate: boolean): string | undefined {
  const { Status, ExitCode, Health, Error: failure } = state;
  if (failure !== '') return `could not be started: ${failure}`;
  if (['exited', 'restarting'].includes(Status) && ExitCode !== 0) return `exited with ${ExitCode}`;
  if (Status === 'running' && Health?.Status === 'unhealthy') return 'is unhealthy';
  return isLate && Health?.Status === 'starting' ? 'is not healthy yet' : undefined;
}
