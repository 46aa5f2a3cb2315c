/** State that the traffic gives away, and that neither the harness nor the journey looks at. */

import { minus } from '../../../checkers/effects/index.ts';
import { isRead } from '../../../core/evidence/steps.ts';
import { clients } from '../../../nemesis/index.ts';
import { stepOf } from '../../plan/index.ts';
import type { StateReader } from '../../system/index.ts';
import type { Learned } from './baseline.ts';

export function noticeOnUnseenState(learned: Learned, state: Pick<StateReader, 'notCompared'>): string | undefined {
  const { name, hasCheck, reads } = learned;
  if (hasCheck || (reads?.usual.names.length ?? 0) > 0) return undefined;
  const cached = (state.notCompared?.() ?? []).flatMap((one) => (one.isCache ? `what is cached in ${one.name}` : []));
  const unseen = [...keptInMemory(learned), ...cached];
  if (unseen.length === 0) return undefined;
  return `in ${name}, nothing reads ${unseen.join(', or ')}; name a read that shows it, with t.readBack or --read-back`;
}

/** A write that succeeds without a request to anybody, and changes nothing that is read. */
function keptInMemory({ steps, states, seams }: Learned): readonly string[] {
  return steps.flatMap(({ name, outcome }, at) => {
    const step = seams.find((seam) => seam.from === clients && seam.name === name);
    if (step === undefined || outcome !== 'ok' || isRead(name)) return [];
    const isPassedOn = seams.some((seam) => seam !== step && stepOf(seam, seams) === step);
    const hasEffect = minus(states[at + 1] ?? [], states[at] ?? []).length > 0;
    return isPassedOn || hasEffect ? [] : `what ${step.to} keeps of ${name}`;
  });
}
