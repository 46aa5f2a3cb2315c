/** Heals the faults of a test. One may be aimed at work that follows the response, so each first gets its chance. */
import type { AimedFault } from '../../../nemesis/aimed/index.ts';
import {
  type AimedFaults,
  everyAttemptMs,
  proofWaitMs,
  type Run,
  requestWaitMs,
  type Stage,
  statedHorizonMs,
} from '../../runs/index.ts';

export async function healAfterTest(
  run: Run,
  { settler, host, horizonMs }: Stage,
  faults: AimedFaults,
  signal: AbortSignal,
): Promise<void> {
  const anyIs = (state: AimedFault['state']) => (): boolean =>
    [...faults.armed].some(({ fault }) => fault.state === state);
  await settler.waitWhile(() => host.isRunning, Number.POSITIVE_INFINITY, signal);
  await settler.waitWhile(anyIs('waiting'), statedHorizonMs(run) ?? requestWaitMs.inTest, signal);
  await useUpRetries(run, faults, signal);
  await settler.waitWhile(anyIs('at work'), Math.max(proofWaitMs.inTest, horizonMs), signal);
  await faults.healAll();
}

/** A fault that hits every attempt stays until the attempts cease, also those that follow the response. */
async function useUpRetries({ clock }: Run, { armed }: AimedFaults, signal: AbortSignal): Promise<void> {
  const { pause, rounds } = everyAttemptMs.inTest;
  const hits = (): number => [...armed].reduce((sum, { fault }) => sum + (fault.isEndless ? fault.hits : 0), 0);
  for (let [round, before] = [0, 0]; round < rounds && hits() > before; round += 1) {
    before = hits();
    await clock.sleep(pause, signal).catch(() => undefined);
  }
}
