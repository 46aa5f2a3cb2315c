/** After the load: waits for late effects, and makes the controls that tell a fault's harm from anything else. */

import type { EffectFinding } from '../../../core/evidence/effects.ts';
import type { FaultRecord } from '../../../core/evidence/index.ts';
import { defined } from '../../../core/util/defined.ts';
import { maxOf } from '../../../core/util/extremes.ts';
import { msOf } from '../../../core/util/nanoseconds.ts';
import { type Instance, type LearningContext, learnSideEffects, usualAcceptFile } from '../../baseline/index.ts';
import type { Run } from '../../run/index.ts';
import type { Snapshot } from '../../targets/index.ts';
import type { Judged, LoadCustomer } from '../effects/index.ts';
import type { Audit } from './audit.ts';

/** The stores just before the first fault. */
export interface BeforeFaults {
  readonly snapshot: Snapshot;
  /** The customers who had ended by then should have had all their effects. */
  readonly doneBy: number;
  /** See `Interim`. */
  readonly wrongBeforeKills: readonly EffectFinding[];
}

export async function conclude(
  run: Run,
  context: LearningContext,
  audit: Audit,
  customers: readonly LoadCustomer[],
  before: BeforeFaults | undefined,
  isWhole: boolean,
): Promise<Judged> {
  const { settler, state } = context.instance.system;
  const { faults } = run.seen;
  await settler.outlastTimers(maxOf([0, ...faults.map(({ healedAt = 0 }) => healedAt)]), run.signal);
  await audit.learnTokens();
  let judged = await audit.settle();

  // A recovery job may wait for rows to be minutes old. Ageing may do harm of its own, so it only ever clears.
  const unaged = new Set(judged.findings.map(idOf));
  const stillWrong = new Set(judged.findings.map(({ customer }) => customer));
  const repaired = (before?.wrongBeforeKills ?? []).filter(({ customer }) => !stillWrong.has(customer));
  const unfinished = judged.findings.flatMap(({ kind, customer = '' }) => (kind === 'doubled' ? [] : customer));
  const rows = [
    ...new Set([...judged.strays, ...[...new Set(unfinished)].flatMap((key) => judged.owned.get(key) ?? [])]),
  ];
  if (
    unfinished.length > 0 &&
    run.config.attach === undefined &&
    (await state.age(rows.filter(({ is }) => is === 'added'))) > 0
  ) {
    settler.activity.markChanged();
    judged = await audit.settle();
  }

  const { latest } = context.changeLog;
  for (const disturbance of disturbancesIn(faults, context.instance))
    if (await learnSideEffects(context, disturbance, judged.strays)) judged = audit.judge(latest);

  audit.takeAsControl(before === undefined ? judged.findings : olderThanFaults(judged, audit, customers, before));
  const unread = latest.unread.filter(({ name, isTooLarge }) => isTooLarge && !context.rulings.isIgnored(name));
  const excuseOf = (finding: EffectFinding): string | undefined => {
    if (audit.happensWithoutFaults(finding))
      return 'that also happens without faults, so the system has a race, or the customers disturb each other';
    if (!unaged.has(idOf(finding))) return 'only after the harness has aged its rows';
    if (finding.kind === 'doubled') return finding.excuse;
    if (unread.length > 0) return 'not all tables could be read';
    if (!isWhole) return 'not all nodes were running';
    if (audit.busy !== undefined) return 'the system was still at work';
    return finding.excuse;
  };
  return {
    ...judged,
    findings: [
      ...judged.findings.map((one) => ({ ...one, ...defined({ excuse: excuseOf(one) }) })),
      ...repaired.map((one) => ({ ...one, excuse: afterKills })),
    ],
    doubts: [
      ...(audit.busy === undefined ? [] : [`the system never became quiet: ${audit.busy.text}`]),
      ...unread.map(({ name, reason }) => `the state of ${name} is not read: ${reason}`),
      ...judged.doubts.map(
        (text) =>
          `${text}; if it doesn't matter, name it under \`ignore\` in ${run.config.acceptFile ?? usualAcceptFile}`,
      ),
    ],
  };
}

const afterKills =
  'that came right during the kills; a run with --skip kill shows whether it needs a restart, and if not, raise --horizon';

const idOf = ({ customer, kind, table }: EffectFinding): string => `${customer} ${kind} ${table}`;

/** The findings that customers had before the first fault already. */
function olderThanFaults(
  { findings }: Judged,
  audit: Audit,
  customers: readonly LoadCustomer[],
  { snapshot, doneBy }: BeforeFaults,
): readonly EffectFinding[] {
  if (findings.length === 0) return [];
  const done = new Set(customers.flatMap(({ key, to }) => (to < doneBy ? key : [])));
  const early = audit
    .judge(snapshot)
    .findings.filter(({ kind, customer }) => customer !== undefined && (kind === 'doubled' || done.has(customer)));
  const ids = new Set(early.map(idOf));
  return findings.filter((finding) => ids.has(idOf(finding)));
}

type Disturbance = Parameters<typeof learnSideEffects>[1];

/** For each role of a service: a restart if one of its nodes has ended, and a pause as long as its longest fault. */
function disturbancesIn(faults: readonly FaultRecord[], { system, roleOf }: Instance): readonly Disturbance[] {
  const services = system.nodes.flatMap(({ name, role }) => (system.state.stores.includes(role) ? [] : name));
  const kills = system.ends.flatMap(({ node, how }): Disturbance | [] =>
    how === 'killed' || !system.isAttached ? { does: 'kill', node } : [],
  );
  const pauses = faults
    .flatMap(({ targets, startedAt, healedAt = startedAt }) =>
      targets.map((node) => ({ does: 'pause' as const, node, forMs: msOf(healedAt - startedAt) })),
    )
    .sort((a, b) => a.forMs - b.forMs);
  const all = [...kills, ...pauses].filter(({ node }) => services.includes(node));
  return [...new Map(all.map((one) => [`${one.does} ${roleOf(one.node)}`, one])).values()];
}
