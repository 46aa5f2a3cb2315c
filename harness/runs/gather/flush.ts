import { collectLog } from '../deploy/logs.ts';
import type { Run } from '../run.ts';

/** Brings the files of a run up to date, so that its evidence can be read while it goes on. */
export async function flush({ traffic, signals, driver, seen }: Run): Promise<void> {
  await Promise.all([traffic.flush(), signals.flush(), ...seen.nodes.map(({ name }) => collectLog(driver, name))]);
}
