/** An order and its fault-free path, for tests of the judge. Rows are written as lines, with their keys before them. */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import type { ToldStep } from '../../../../core/evidence/steps.ts';
import { readRulings } from '../../../../harness/rulings/index.ts';
import { temporaryDirectory } from '../../../../tests/test-support/whole-run.ts';
import { parseLine } from '../../model/lines.ts';
import { Oracle } from '../assess.ts';
import type { Observation } from '../finding.ts';
import { pathOf } from '../path.ts';

export type State = Record<string, string | undefined>;

export const effectsOf = (state: State) =>
  Object.entries(state).flatMap(([key, text]) => {
    if (text === undefined) return [];
    const form = parseLine(text);
    const kind = form.table.includes('.example') ? 'call' : form.table.startsWith('broker') ? 'queue' : 'rows';
    return { ...form, key, kind } as const;
  });

export const user = { user: 'users balance=50 paid_until=+7d' };
export const placed = {
  ...user,
  order: 'orders code=10 state=new',
  line: 'lines count=3 number=1 sku=a',
  stock: 'stock changed left=-1',
};
export const charged = { ...placed, charge: 'pay.example/charges cents=5', log: 'audit_log action=charge' };
export const paid = { ...charged, order: 'orders code=10 state=paid', user: 'users balance=70 paid_until=+37d' };
const queued = { ...paid, job: 'jobs attempts=0 status=queued' };
export const running = { ...paid, job: 'jobs attempts=1 status=running' };
export const done = {
  ...paid,
  job: 'jobs attempts=1 status=done',
  mail: 'mail.example/send',
  seen: 'devices changed seen=*',
};
export const looks = [user, placed, charged, paid, queued, running, done].map((state) => ({
  effects: effectsOf(state),
  isOfOneTransaction: state === placed,
}));

export const told = (outcome: ToldStep['outcome'], status = 201): ToldStep[] => [
  { name: 'POST /orders', outcome, status, attempts: 1 },
];
export const [success, silence, refusal] = [told('ok'), told('no answer', 503), told('refused', 402)];
export const baseline = { steps: success, states: [effectsOf(user), effectsOf(done)], path: pathOf([looks, looks]) };

export function rulingsOf(acceptFile: string) {
  const directory = temporaryDirectory();
  try {
    const file = path.join(directory.path, 'accepted.yaml');
    writeFileSync(file, acceptFile);
    return readRulings(file);
  } finally {
    directory.remove();
  }
}

export function assess(steps: ToldStep[], state: State, rest: Partial<Observation> = {}, acceptFile = '') {
  const oracle = new Oracle(new Map([['order', baseline]]), rulingsOf(acceptFile));
  return oracle.assess({ journey: 'order', steps, effects: effectsOf(state), ...rest });
}
