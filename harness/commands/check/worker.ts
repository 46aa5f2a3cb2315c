/** The worker thread of every check. */
import { once } from 'node:events';
import { type MessagePort, parentPort, workerData } from 'node:worker_threads';
import { UsageError } from '../../config/index.ts';
import type { CheckRequest, FromWorker } from './protocol.ts';
import { runStages } from './stages.ts';

const port = parentPort as MessagePort;
const send = (message: FromWorker): void => port.postMessage(message);

async function ask<Answer>(message: FromWorker): Promise<Answer> {
  send(message);
  const [answer] = (await once(port, 'message')) as [Answer];
  return answer;
}

try {
  const check = await runStages(workerData as CheckRequest, {
    report: send,
    map: (entries) => ask({ kind: 'map', entries }),
    check: (history, limits) => ask({ kind: 'check', history, limits }),
  });
  send({ kind: 'done', check });
} catch (error) {
  if (!(error instanceof UsageError)) throw error;
  send({ kind: 'refused', problem: error.problem });
}
