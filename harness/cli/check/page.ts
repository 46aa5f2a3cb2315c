/** Writes the page of `harness check --html`. */
import path from 'node:path';
import { defined } from '../../../core/util/defined.ts';
import { checkPage, loadReportClient } from '../../../reports/index.ts';
import { savePage } from './save-page.ts';
import { type CheckReport, examinedWords, facts } from './words.ts';

export async function writePage(file: string, { file: history, settings, done }: CheckReport): Promise<void> {
  const { verdict, summary } = done.result;
  const [format = '', model = '', , timings = ''] = facts(settings, done);
  const page = checkPage(
    {
      verdict,
      summary,
      file: path.basename(history),
      facts: { Model: model, Operations: examinedWords(done.result), Format: format, Time: timings },
      warnings: done.warnings,
      ...defined({ story: done.story }),
    },
    (await loadReportClient()).style,
  );
  await savePage(file, page);
}
