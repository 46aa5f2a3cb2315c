import type { AppendFile, Disk, Timers } from '../runtime/port.ts';
import type { Bug } from './bug.ts';

/**
 * Redis has the same interval with `appendfsync everysec`. Journals that are committed at intervals lose writes in the
 * same way.
 */
const syncEveryMs = 1000;

function syncAtIntervals(disk: Disk, timers: Timers): Disk {
  const delaySync = (file: AppendFile): AppendFile => {
    let isPlanned = false;
    return {
      append: (bytes) => file.append(bytes),
      truncate: (sizeBytes) => file.truncate(sizeBytes),
      size: () => file.size(),
      close: () => file.close(),
      sync: async () => {
        if (isPlanned) return;
        isPlanned = true;
        timers.after(syncEveryMs, () => {
          isPlanned = false;
          // The write was acknowledged already, so there is no caller left to tell about an error.
          file.sync().catch(() => undefined);
        });
      },
    };
  };
  return { ...disk, openAppend: async (path) => delaySync(await disk.openAppend(path)) };
}

export const ackBeforeFsync: Bug = {
  name: 'ack-before-fsync',
  description: 'A replica acknowledges a write before the data is safely on disk: it syncs its log only once a second.',
  nemesis: 'lose-unsynced-writes:targets=all',
  workload: 'orders',
  caughtBy: 'acknowledged-loss',
  apply: (components) => ({ ...components, replicaDisk: syncAtIntervals }),
};
