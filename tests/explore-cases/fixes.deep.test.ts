/** The code on the page of the usual fixes, before and after. */
import { writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { FixName } from '../../core/evidence/fixes.ts';
import { findingsOf } from '../../reports/findings/index.ts';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import { codeOf, deploy } from './support/fixes.ts';
import { patient, projectOf } from './support/project.ts';
import { expectVerdict } from './support/verdicts.ts';

/** Those that show the bug. The project has no broker, and the last four fixes of the page have no code. */
const trials: Record<
  Exclude<FixName, 'late-acknowledgement' | 'enforced-key' | 'compensation' | 'step-down' | 'retry-budget'>,
  string
> = {
  'idempotency-key': 'lost-response api>pay.example',
  outbox: 'error api>post.example',
  'one-transaction': 'lost-request api>db INSERT invoices',
  'lock-or-constraint': 'race',
  lease: 'lost-response api>db UPDATE jobs',
  fencing: 'pause-leader',
  reconciliation: 'lost-response api>pay.example',
  expiry: 'lost-response api>db INSERT orders',
  'error-handling': 'lost-response api>db INSERT orders',
};

describe.runIf(hasOwnNetworksAnd('psql'))('the usual fix', patient, () => {
  it.each(Object.entries(trials) as [FixName, string][])(
    '%s is named, and then the service passes that trial, lost responses and kills',
    async (fix, only) => {
      const project = await projectOf('fixes');
      if (fix === 'fencing')
        writeFileSync(project.file('compose.override.yaml'), 'services: { api: { deploy: { replicas: 2 } } }');
      deploy(project, codeOf(fix, 'before'));
      const { exploration } = await project.explore({ only: [only], failFast: true });
      expect(findingsOf(exploration).map((finding) => finding.fix)).toEqual([fix]);
      deploy(project, codeOf(fix, 'after'));
      const repaired = await project.explore({ only: [only, 'lost-response api>', 'kill-caller'] });
      expectVerdict(repaired, 'valid');
      expect(findingsOf(repaired.exploration)).toEqual([]);
    },
  );
});
