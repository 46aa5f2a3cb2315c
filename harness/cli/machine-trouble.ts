/**
 * Recognises errors that say something about this machine, and nothing about the harness or the target: a full disk,
 * missing permissions, no memory.
 */

interface Trouble {
  readonly happened: string;
  readonly advice: string;
  readonly isOfSpace?: true;
}

/** By the code of the system, or of Node.js. */
const troubles: Readonly<Record<string, Trouble>> = {
  ENOSPC: {
    happened: 'the disk is full',
    advice: 'free some space, or --runs-directory with a folder on another disk',
    isOfSpace: true,
  },
  EDQUOT: {
    happened: 'the quota of the disk is used up',
    advice: 'free some space, or --runs-directory with a folder on another disk',
    isOfSpace: true,
  },
  EROFS: { happened: 'the file system is read-only', advice: '--runs-directory with a folder that can be written' },
  EACCES: {
    happened: 'the right to use a file is missing',
    advice: '--runs-directory with a folder that you may write to, or change the permissions',
  },
  EPERM: {
    happened: 'the system does not permit this',
    advice: '--runs-directory with a folder that you may write to, or change the permissions',
  },
  EMFILE: {
    happened: 'the harness has as many open files as it may have',
    advice: 'ulimit -n 4096, or a smaller --concurrency',
  },
  ENFILE: { happened: 'the system has as many open files as it can have', advice: 'end other programs' },
  ENOMEM: { happened: 'there is not enough memory', advice: 'end other programs, or a shorter --time' },
  EIO: { happened: 'a disk failed to read or write', advice: '--runs-directory with a folder on another disk' },
  ERR_WORKER_OUT_OF_MEMORY: {
    happened: 'a thread of the harness ran out of memory',
    advice: 'NODE_OPTIONS=--max-old-space-size=8192, or a shorter --time',
  },
};

/** The trouble behind an error, which may have been caught and wrapped on its way. `undefined` if there is none. */
export function machineTrouble(error: unknown): (Trouble & { readonly detail: string }) | undefined {
  for (let cause = error, depth = 0; cause instanceof Error && depth < 10; cause = cause.cause, depth += 1) {
    const code = 'code' in cause && typeof cause.code === 'string' ? cause.code : '';
    const trouble = Object.hasOwn(troubles, code) ? troubles[code] : undefined;
    if (trouble !== undefined) return { ...trouble, detail: cause.message };
  }
  return undefined;
}
