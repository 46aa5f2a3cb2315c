/**
 * The thread of `--fail-fast`: reads the history file while the run writes it. It judges each operation once, as soon
 * as every operation that began earlier has completed.
 */
import { open } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { parentPort, workerData } from 'node:worker_threads';
import { type CheckLimits, models, OnlineLinearizability } from '../../../../checkers/index.ts';
import { type IsolationLevel, OnlineIsolation } from '../../../../checkers/isolation/index.ts';
import { isRegisterOperation } from '../../../../checkers/linearizable/index.ts';
import { isTransaction } from '../../../../core/formats/transactions/index.ts';
import { parseOperation } from '../../../../core/history/index.ts';

/**
 * - `violation`: no order of the operations explains the history so far. This is the last message.
 * - `blind`: the thread can't check part of the history, so it may miss a violation.
 */
export interface FailFastMessage {
  readonly kind: 'violation' | 'blind';
  readonly summary: string;
}

const pollMs = 500;
const limits: CheckLimits = { timeMs: 5000, memoryBytes: 512 * 1024 ** 2 };

const { historyFile, promised } = workerData as { readonly historyFile: string; readonly promised: IsolationLevel };

/** Yields each line of the file as soon as it is written. Never ends by itself. */
async function* linesOf(path: string): AsyncGenerator<string> {
  const file = await open(path, 'r');
  const buffer = Buffer.alloc(1024 * 1024);
  let rest = '';
  for (;;) {
    const { bytesRead } = await file.read(buffer, 0, buffer.length);
    if (bytesRead === 0) {
      await sleep(pollMs);
      continue;
    }
    // A chunk can end inside a UTF-8 character, so decode only complete lines. The byte of a line break never occurs
    // inside a character.
    rest += buffer.toString('latin1', 0, bytesRead);
    const lines = rest.split('\n');
    rest = lines.pop() ?? '';
    for (const line of lines) yield Buffer.from(line, 'latin1').toString('utf8');
  }
}

async function watch(): Promise<void> {
  const tell = (message: FailFastMessage): void => parentPort?.postMessage(message);
  const online = new OnlineLinearizability({ model: models['cas-register'], limits, writeAnswers: 'ignore' });
  const isolation = new OnlineIsolation({ promised, limits });
  /** How many undecided keys were reported so far. */
  let reported = 0;
  for await (const line of linesOf(historyFile)) {
    const operation = parseOperation(JSON.parse(line));
    if (isTransaction(operation)) {
      const broken = isolation.append(operation);
      if (broken === undefined) continue;
      tell({ kind: 'violation', summary: broken.summary });
      return;
    }
    if (!isRegisterOperation(operation)) continue;
    const found = online.append(operation);
    if (found !== undefined) {
      tell({ kind: found.verdict === 'invalid' ? 'violation' : 'blind', summary: found.summary });
      return;
    }
    if (online.undecided.size === reported) continue;
    for (const { message } of [...online.undecided.values()].slice(reported)) tell({ kind: 'blind', summary: message });
    reported = online.undecided.size;
  }
}

await watch();
