/** A mount namespace that follows that of the harness, and passes nothing back. Two open files keep it alive. */
import { closeSync, openSync } from 'node:fs';
import { startHolder } from '../networks/namespace-holders.ts';
import { runTool } from '../networks/tools.ts';

export interface MountNamespace {
  /** The words that start a command in it. */
  readonly enter: readonly string[];
  /** Where the harness finds what is at this real path in there. */
  pathOf(file: string): string;
  /** A path that leads to what is there now, also once something is mounted over it. It has no special characters. */
  pin(file: string): string;
  /** Runs a shell script in it. */
  run(script: string, given?: readonly string[], advice?: string): Promise<string>;
  close(): void;
}

/** `O_PATH`, which Node.js doesn't name. It opens also sockets, and files that may not be read. */
const onlyAsPath = 0o10_000_000;

export async function openMountNamespace(runId: string): Promise<MountNamespace> {
  const descriptors: number[] = [];
  const hold = (file: string, flags = onlyAsPath): string => {
    descriptors.push(openSync(file, flags));
    return `/proc/${process.pid}/fd/${descriptors.at(-1)}`;
  };
  const pid = await startHolder('the run', runId, ['unshare', '--mount', '--propagation', 'slave']);
  const [namespace, root] = [hold(`/proc/${pid}/ns/mnt`, 0), hold(`/proc/${pid}/root`)];
  process.kill(pid, 'SIGKILL');
  const enter = ['nsenter', `--mount=${namespace}`, '--'];
  return {
    enter,
    pathOf: (file) => root + file,
    pin: (file) => hold(root + file),
    run: (script, given = [], advice = undefined) => runTool([...enter, 'sh', '-eus', '--', ...given], script, advice),
    close() {
      for (const descriptor of descriptors.splice(0)) closeSync(descriptor);
    },
  };
}
