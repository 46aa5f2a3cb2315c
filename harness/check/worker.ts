/** The worker thread of `harness check`. */
import { parentPort, workerData } from 'node:worker_threads';
import { checkHistory } from './checking.ts';
import type { CheckRequest } from './protocol.ts';

await checkHistory(workerData as CheckRequest, (message) => parentPort?.postMessage(message));
