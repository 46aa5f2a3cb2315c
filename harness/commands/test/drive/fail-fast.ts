/** `--fail-fast`: a separate thread checks the history while the run writes it, and reports the first violation. */
import { Worker } from 'node:worker_threads';
import type { IsolationLevel } from '../../../../checkers/isolation/index.ts';
import type { FailFastMessage } from './fail-fast-worker.ts';

export interface FailFastOptions {
  readonly historyFile: string;
  /** The isolation level of transactions. */
  readonly promised: IsolationLevel;
  readonly onViolation: (summary: string) => void;
  /**
   * The thread can't check part of the history, or it failed. The run continues, and checkers judge all of it at the
   * end.
   */
  readonly onBlind: (message: string) => void;
}

/** Starts the thread. The returned function stops it. */
export function watchForViolation({
  historyFile,
  promised,
  onViolation,
  onBlind,
}: FailFastOptions): () => Promise<void> {
  const extension = import.meta.url.endsWith('.ts') ? 'ts' : 'js';
  const worker = new Worker(new URL(`./fail-fast-worker.${extension}`, import.meta.url), {
    workerData: { historyFile, promised },
  });
  worker.on('message', ({ kind, summary }: FailFastMessage) => {
    if (kind === 'violation') onViolation(summary);
    else onBlind(summary);
  });
  worker.on('error', (error) => onBlind(error instanceof Error ? error.message : String(error)));
  return async () => {
    await worker.terminate();
  };
}
