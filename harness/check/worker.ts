/** The worker thread of `harness check`. */
import { parentPort, workerData } from 'node:worker_threads';
import type { CheckRequest } from './protocol.ts';
import { checkHistory } from './stages.ts';

await checkHistory(workerData as CheckRequest, (message) => parentPort?.postMessage(message));
