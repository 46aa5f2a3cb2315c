/**
 * Looks at the state after each commit, write and outside call of a journey, while the proxy holds its response. That
 * shows what exists only in passing, such as a job that is running, and what each transaction commits.
 */

import type { Change } from '../../../checkers/effects/index.ts';
import type { RequestView, SeenResponse } from '../../../core/contracts/links.ts';
import { clients } from '../../../nemesis/index.ts';
import type { ChangeLog, Instance } from '../instance/index.ts';

export interface LookAfterWrite {
  readonly changes: readonly Change[];
  readonly isOfOneTransaction: boolean;
  readonly step: number;
}

/** `path` grows until `stop`, which resolves when the last look is over. */
export function lookAfterEachWrite(
  instance: Instance,
  changeLog: ChangeLog<unknown>,
  stepNow: () => number,
): { readonly path: readonly LookAfterWrite[]; stop(): Promise<void> } {
  const { plane, settler, state } = instance.system;
  const { background } = settler.activity;
  const path: LookAfterWrite[] = [];
  let sqliteVersion = state.sqlite?.version();
  const look = async (isAloneOnLinks: boolean): Promise<void> => {
    const changes = await changeLog.read();
    const isOfOneTransaction = isAloneOnLinks && state.sqlite?.version() === sqliteVersion;
    path.push({ changes, step: stepNow(), isOfOneTransaction });
    sqliteVersion = state.sqlite?.version();
  };
  let looking: Promise<void> | undefined;
  const keepsState = (node: string): boolean =>
    state.stores.includes(instance.roleOf(node)) || instance.nodesOf(instance.roleOf(node)) === 0;
  const mayCommit = (other: RequestView, { receivedAt }: RequestView): boolean =>
    other.receivedAt !== receivedAt && other.mayWrite === true && other.isPoll !== true && keepsState(other.edge.to);
  const choose = (request: RequestView, seen: SeenResponse | undefined): Promise<undefined> | undefined => {
    const hasWritten = seen?.effect === 'applied' || seen?.effect === 'unknown';
    if (!hasWritten || background.isUsual({ ...request, ...seen })) return undefined;
    const isAlone = looking === undefined && !plane.inFlight().some((other) => mayCommit(other, request));
    const isOfOneTransaction = isAlone && request.transaction !== undefined;
    const mine = (looking ?? Promise.resolve()).then(() => look(isOfOneTransaction)).catch(() => undefined);
    looking = mine;
    return mine.then(() => {
      if (looking === mine) looking = undefined;
      return undefined;
    });
  };
  const remove = plane.addRule({
    id: 'path',
    does: 'lose-response',
    decide(request) {
      if (changeLog.isAside) return undefined;
      // This rule would hide a customer's payment from the one that pauses before each step.
      if (request.edge.from === clients && !state.stores.includes(instance.roleOf(request.edge.to))) return undefined;
      if (request.mayWrite !== true || request.isOneWay === true || !keepsState(request.edge.to)) return undefined;
      // Without `heldUntil`, a worker could claim a job before the look has seen it wait.
      return { label: 'looked', does: 'lose-response', heldUntil: looking, choose: (seen) => choose(request, seen) };
    },
  });
  const stop = async (): Promise<void> => {
    remove();
    await looking;
  };
  return { path, stop };
}
