/** `harness check` for histories of transactions: which isolation levels hold? */
import path from 'node:path';
import { Worker } from 'node:worker_threads';
import { standardInput } from '../../../../core/history/text-file.ts';
import { checkPage, isolationPart, loadReportClient } from '../../../../reports/index.ts';
import { malformed, unreadable } from '../../../check/supervise.ts';
import { freeReadingMs, longestDelayMs, stillReadingWords } from '../../../check/time-left.ts';
import { exitCodeForVerdict } from '../../../config/index.ts';
import type { Arguments, LightContext } from '../../command.ts';
import { findHistory } from '../input.ts';
import { savePage } from '../save-page.ts';
import { describeIsolation, describeUnread, factsOf, jsonOf, storyOf } from '../transaction-words.ts';
import { readTransactionOptions, type TransactionOptions } from './options.ts';
import type { TransactionsDone, TransactionsMessage, TransactionsRequest } from './protocol.ts';

export async function checkTransactions(args: Arguments, { io, known, workingDirectory }: LightContext): Promise<number> {
  const options = readTransactionOptions(args);
  const given = String(args['history']);
  const input = given === standardInput ? given : path.resolve(workingDirectory, given);
  const { file } = await findHistory(input, known.linearizableWorkloads);
  const done = await judge(file, given, options);
  if (done === undefined) {
    io.stdout(describeUnread(given, stillReadingWords(file, options.timeMs), { colour: io.colour, json: options.json }));
    return exitCodeForVerdict('unknown', { allowUnknown: false });
  }
  const { result } = done;
  if (options.htmlFile !== undefined) await writePage(path.resolve(workingDirectory, options.htmlFile), given, done);
  io.stdout(options.json ? jsonOf(given, done) : describeIsolation(given, done, io.colour, options.quiet));
  if (options.htmlFile !== undefined && !options.quiet) io.stderr(`picture: ${options.htmlFile}\n`);
  return exitCodeForVerdict(result.verdict, { allowUnknown: false });
}

/** Another thread judges, so that Ctrl-C still works. `undefined`: the time ran out while it read the file. */
async function judge(file: string, given: string, { model, promised, timeMs }: TransactionOptions): Promise<TransactionsDone | undefined> {
  const request: TransactionsRequest = { file, model, promised, timeMs };
  const extension = import.meta.url.endsWith('.ts') ? 'ts' : 'js';
  const worker = new Worker(new URL(`./transactions-worker.${extension}`, import.meta.url), { workerData: request });
  let deadline: NodeJS.Timeout | undefined;
  const readingMs = Math.min(Math.max(timeMs, freeReadingMs), longestDelayMs);
  try {
    return await new Promise((resolve, reject) => {
      worker.on('message', (message: TransactionsMessage) => {
        if (message.kind === 'reading') deadline = setTimeout(() => resolve(undefined), readingMs);
        else if (message.kind === 'checking') clearTimeout(deadline);
        else if (message.kind === 'done') resolve(message);
        else if (message.kind === 'malformed') reject(malformed(given, message.line, message.message));
        else reject(unreadable(given, message.message));
      });
      worker.on('error', (error) => reject(error instanceof Error ? error : new Error(String(error))));
      worker.on('exit', (code) => reject(new Error(`the thread that checks the history exited with ${code} before it sent a result`)));
    });
  } finally {
    clearTimeout(deadline);
    await worker.terminate();
  }
}

async function writePage(file: string, history: string, done: TransactionsDone): Promise<void> {
  const { result } = done;
  const story = storyOf(result);
  const page = checkPage(
    {
      verdict: result.verdict,
      summary: result.summary,
      file: path.basename(history),
      facts: factsOf(done),
      warnings: result.notes,
      ...(story === undefined ? {} : { picture: isolationPart(story) }),
    },
    (await loadReportClient()).style,
  );
  await savePage(file, page);
}
