/** Writes the page of `harness check --html`. */

import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { defined } from '../../../core/util/defined.ts';
import { messageOf } from '../../../core/util/message-of.ts';
import { checkPage, isolationPart, loadReportClient } from '../../../reports/index.ts';
import type { TransactionCheck } from '../../commands/check/index.ts';
import { UsageError } from '../../config/index.ts';
import { factsOf, storyOf } from './transaction-words.ts';
import { type CheckReport, examinedWords, facts } from './words.ts';

export async function writePage(file: string, { file: history, settings, done }: CheckReport): Promise<void> {
  const { verdict, summary } = done.result;
  const [format = '', model = '', , timings = ''] = facts(settings, done);
  await savePage(file, {
    verdict,
    summary,
    file: path.basename(history),
    facts: { Model: model, Operations: examinedWords(done.result), Format: format, Time: timings },
    warnings: done.notes,
    ...defined({ story: done.story }),
  });
}

export async function writeTransactionPage(file: string, history: string, check: TransactionCheck): Promise<void> {
  const { verdict, summary } = check.result;
  const story = storyOf(check.result);
  const picture = story === undefined ? {} : { picture: isolationPart(story) };
  await savePage(file, {
    verdict,
    summary,
    file: path.basename(history),
    facts: factsOf(check),
    warnings: check.notes,
    ...picture,
  });
}

async function savePage(file: string, content: Parameters<typeof checkPage>[0]): Promise<void> {
  const page = checkPage(content, (await loadReportClient()).style);
  try {
    await writeFile(file, page);
  } catch (cause) {
    const happened = `--html ${file} cannot be written: ${messageOf(cause)}`;
    throw new UsageError({ code: 'invalid-value', happened, expected: 'a file in a directory that exists' }, { cause });
  }
}
