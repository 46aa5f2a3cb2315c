/**
 * `html`: writes `report.html` into the run directory. It is one file and needs no network. Only zooming needs
 * JavaScript.
 */
import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import type { Rules } from '../story/index.ts';
import type { Reporter } from '../types.ts';
import { loadReportClient } from './client.ts';
import { reportPage } from './page.ts';
import type { Proof } from './proofs/proof.ts';

export function createHtmlReporter(proofs: readonly Proof[], rules: Rules): Reporter {
  return {
    name: 'html',
    async report(input, out) {
      await writeFile(
        path.join(out.runDirectory, 'report.html'),
        await reportPage(input, await loadReportClient(), proofs, rules),
      );
    },
  };
}
