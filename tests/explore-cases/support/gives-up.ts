/** Runs one trial of the whole plan on the service `gives-up` or `gives-up-late`. */
import type { FinishedRun } from '../../test-support/whole-run.ts';
import { projectOf } from './project.ts';

export const atCharge = 'lost-responses api>pay.example POST /charges';
export const atRefund =
  'order: lost-requests api>stock.example POST /holds + lost-response api>pay.example POST /refunds';

export async function givingUp(
  mode: string,
  trial: string,
  ...more: string[]
): Promise<Pick<FinishedRun, 'code' | 'stdout'>> {
  const project = await projectOf('gives-up');
  const flags = { options: { MODE: mode }, only: [trial] };
  const { code, stdout } = await project.test({ ...flags, more: ['--nemesis', 'all', '--fail-fast', ...more] });
  return { code, stdout: stdout.replace(/\s+/g, ' ') };
}

/** Every try of its job's write is lost. */
export async function givingUpLate(mode: string, script = 'journey.sh'): ReturnType<typeof givingUp> {
  const project = await projectOf('gives-up-late');
  const { code, stdout } = await project.test({
    ...{ options: { MODE: mode }, only: ['lost-requests api>db UPDATE orders'], horizon: '2s', failFast: true },
    command: `sh ${script}`,
  });
  return { code, stdout: stdout.replace(/\s+/g, ' ') };
}
