import { setTimeout as sleep } from 'node:timers/promises';

/** The loop of a worker, which outlives every error. */
export async function poll(work, pauseMs = 200) {
  for (;;) {
    await work().catch((error) => console.log(error.message));
    await sleep(pauseMs);
  }
}
