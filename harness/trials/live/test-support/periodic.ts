/** What a simulated shop does periodically, for no customer. */
import type { Clients } from './backends.ts';
import type { Process } from './nodes.ts';
import type { Program } from './racing.ts';

export interface CleanUp {
  readonly role: 'api' | 'worker';
  readonly everyMs: number;
  /** `pauses`: for 20 s. `refuses`: all later customers. */
  readonly onError: 'goes on' | 'pauses' | 'exits' | 'stops' | 'refuses';
  /** After so many it ends by itself. */
  readonly rounds?: number;
  /** It polls for work, and never finds any. */
  readonly isPoll?: true;
  readonly hasTwoWorkers?: true;
  readonly lacksRestartPolicy?: true;
}

export async function cleanUpEvery(
  { everyMs, onError, isPoll, rounds = Number.POSITIVE_INFINITY }: CleanUp,
  process: Process,
  db: Clients,
  service: Program,
): Promise<void> {
  for (let round = 0; round < rounds; round += 1) {
    await process.sleep(everyMs);
    try {
      await (isPoll ? db.claim('sessions') : db.write(undefined, ['DELETE sessions', () => false]));
    } catch {
      if (onError === 'stops') return;
      if (onError === 'pauses') await process.sleep(20_000);
      if (onError === 'exits') await process.exit();
      if (onError === 'refuses') service.order = async () => 503;
    }
  }
}

export async function pingEvery(everyMs: number, process: Process, db: Clients): Promise<void> {
  for (;;) {
    await process.sleep(everyMs);
    await db.ping().catch(() => undefined);
  }
}
