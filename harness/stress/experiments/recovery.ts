/**
 * A system has recovered if a fresh customer is served, and gets all its effects. If none does within
 * `--recover-within`, a fault may be to blame, or the stock may have run out. An experiment tells which:
 *
 * 1. Cure the system: let leaked locks expire, or restart the services. Customers must be well again.
 * 2. Repeat the faults since the last customer who was well, until the outage is back.
 * 3. A restart also refills a quota in memory. So cure it again, and send as many customers without a fault.
 */
import type { FaultRecord } from '../../../core/evidence/index.ts';
import { defined } from '../../../core/util/defined.ts';
import { msOf, nsOf } from '../../../core/util/nanoseconds.ts';
import { waitFor } from '../../../nemesis/wait.ts';
import { defaults } from '../../config/index.ts';
import type { Look } from '../customers/audit.ts';
import type { Complaint } from '../effects/index.ts';
import type { Cure, Outage } from '../verdict/index.ts';
import type { Bench, Repeat } from './bench.ts';
import { Cures } from './cures.ts';
import { checkForPartialOutage } from './partial-outage.ts';

/** With fewer, bad luck could decide. */
const triesLeast = 5;
const suspectsMax = 12;
const roundsMax = 3;
const expiriesMax = 4;
const betweenTriesMs = 1000;

interface Down extends Pick<Outage, 'journey' | 'victims' | 'symptom' | 'lacks'> {
  /** When the last customer came who was well. */
  readonly wellAt: number;
  readonly told: Complaint['told'];
}

export class Recovery {
  readonly #bench: Bench;
  readonly #cures: Cures;
  /** Once a lock is known to outlast the time to recover, the run need not wait for it again. */
  #isLockLasting = false;
  #incurable: Down | undefined;
  #curedAt = 0;

  constructor(bench: Bench) {
    this.#bench = bench;
    this.#cures = new Cures(bench.parts);
  }

  /** Resolves with whether customers are served, so that the plan can go on. */
  async check(repeat: Repeat): Promise<boolean> {
    const down = this.#incurable ? undefined : await this.#down();
    if (down !== undefined) await this.#explain(down, repeat);
    return this.#incurable === undefined || this.#incurable.lacks !== undefined;
  }

  /** Call it after `check`, before anything restarts the services. */
  async checkShare(): Promise<void> {
    if (this.#incurable === undefined) await checkForPartialOutage(this.#bench);
  }

  /** Once a fault has leaked a lock, others will too. Behind it, the next fault would wait in vain. */
  async hasLeakedAgain(): Promise<boolean> {
    return this.#isLeakConfirmed && (await this.#cures.leftLocks()).length > 0;
  }

  get #isLeakConfirmed(): boolean {
    return this.#bench.parts.audit.recorder.outages.some(({ cure, confirmedBy }) => cure === 'expiry' && confirmedBy);
  }

  async #explain(down: Down, repeat: Repeat): Promise<void> {
    const { audit, run } = this.#bench.parts;
    const { faults, outages, doubts } = audit.recorder;
    if (down.told === 'nothing sent') {
      this.#incurable = down;
      return void doubts.add(`the command has stopped working, and sends no request: ${down.symptom}`);
    }
    const since = faults.records.filter(({ healedAt = down.wellAt }) => healedAt >= down.wellAt);
    const suspects = (since.length > 0 ? since : faults.records.slice(-1)).slice(0, suspectsMax).map(({ id }) => id);
    run.observer.note(`no recovery after ${suspects.join(', ')}: ${down.symptom}`);
    const first = await this.#cure(down, suspects);
    // No quota makes a service fail every request until it is restarted.
    const isEvident = first.cure !== undefined && down.told === 'no answer';
    const at =
      outages.push({ ...first, ...(isEvident && { confirmedBy: 'no customer got an answer until then' }) }) - 1;
    const isConfirmed = outages.some(
      ({ confirmedBy, cure, symptom }) => confirmedBy && cure === first.cure && symptom === first.symptom,
    );
    if (isConfirmed && suspects.length === 1) return;
    // Since then, each fault has been followed by a look at the locks, so this outage has hidden none.
    if (first.cure === 'expiry' && this.#isLeakConfirmed) return;

    // A hang may need the fault at the right moment.
    const rounds = isConfirmed ? 1 : Math.min(roundsMax, Math.floor(suspectsMax / suspects.length));
    for (let round = 0; round < rounds && outages.length === at + 1; round += 1)
      // All of them, since the outage has hidden what the later ones do.
      for (const suspect of suspects) {
        if (this.#incurable !== undefined) return;
        run.observer.note(`repeating ${suspect}, to see whether the outage comes back`);
        const fault = await repeat(suspect);
        const again = fault && (await this.#down());
        if (fault === undefined || again === undefined) continue;
        if (!(await this.#confirm(again, fault))) return;
        if (outages[at]?.faults === suspects) outages[at] = { ...first, faults: [suspect] };
      }
  }

  /** Cures an outage that has come back with a repeat. Resolves with `false` if it also comes without a fault. */
  async #confirm(again: Down, { id: fault, healedAt = 0 }: FaultRecord): Promise<boolean> {
    const { audit, crowd } = this.#bench.parts;
    const { outages } = audit.recorder;
    const downAt = Math.max(again.wellAt, healedAt);
    const lastedFor = crowd.customers.filter(({ from }) => from > this.#curedAt && from <= downAt).length;
    const second = await this.#cure(again, [fault]);
    const at = outages.push(second) - 1;
    if (second.cure === 'restart') {
      await this.#bench.admitControls(lastedFor);
      const without = await this.#down();
      if (without !== undefined) {
        outages.push(await this.#cure(without, [fault]));
        return false;
      }
    }
    if (second.cure)
      outages[at] = { ...second, confirmedBy: 'customers were well again, until that fault was repeated' };
    return true;
  }

  async #cure(down: Down, faults: readonly string[]): Promise<Outage> {
    const { audit } = this.#bench.parts;
    const { wellAt, told: _, ...outage } = down;
    for (const cure of ['expiry', 'restart'] as const) {
      if (cure === 'restart') this.#bench.keepBeforeRestart(await audit.look());
      if (!(await this.#cures.apply(cure))) continue;
      this.#curedAt = this.#bench.parts.run.clock.now();
      audit.giveUp(down.victims);
      const look = await this.#afterCure(cure);
      const victims = look.customers.flatMap(({ key, from }) => (from > wellAt && look.unwell.has(key) ? key : []));
      if (this.#downIn(look, 3) === undefined)
        return { ...outage, victims: [...new Set([...down.victims, ...victims])], faults, cure };
    }
    this.#incurable = down;
    return { ...outage, faults };
  }

  /** A worker has no port that would tell when it has started, and then it has a backlog. */
  async #afterCure(cure: Cure): Promise<Look> {
    const hasTime = this.#timeToRecover();
    for (let rounds = 1; ; rounds += 1) {
      const look = await this.#bench.sendControls(3);
      if (this.#downIn(look, 3) === undefined) return look;
      // The blocked jobs rush for the lock, and one that gives up in mid-request leaks it again.
      const isCuredAgain = cure === 'expiry' && rounds < expiriesMax && (await this.#cures.apply(cure));
      if (!isCuredAgain && rounds > 1 && !hasTime()) return look;
      await this.#bench.parts.run.clock.sleep(betweenTriesMs, this.#bench.parts.run.signal);
    }
  }

  /** From now on. Stalls of the harness don't count. */
  #timeToRecover(): () => boolean {
    const { clock, stalls, config } = this.#bench.parts.run;
    const { recoverWithinMs = defaults.recoverWithinMs } = config;
    const [beganAt, stalledNs] = [clock.now(), stalls.totalNs()];
    return () => msOf(clock.now() - beganAt - (stalls.totalNs() - stalledNs)) < recoverWithinMs;
  }

  /** Blocked jobs keep retrying, so the system would not come to rest. */
  async #behindLock(): Promise<Down | undefined> {
    const { run, audit } = this.#bench.parts;
    if ((await this.#cures.leftLocks()).length === 0) return undefined;
    await this.#bench.admitControls(1);
    const { recoverWithinMs = defaults.recoverWithinMs } = run.config;
    const isFree = async (): Promise<true | undefined> => (await this.#cures.leftLocks()).length === 0 || undefined;
    if (await waitFor(run.clock, isFree, this.#isLockLasting ? audit.recorder.workMs : recoverWithinMs, run.signal))
      return undefined;
    this.#isLockLasting = true;
    return this.#downIn(await audit.look(), 1);
  }

  async #down(): Promise<Down | undefined> {
    const { run, audit } = this.#bench.parts;
    const blocked = await this.#behindLock();
    if (blocked !== undefined) return blocked;

    const hasTime = this.#timeToRecover();
    let down = this.#downIn(await this.#bench.rest(), 1);
    for (let tries = 0; down !== undefined && (tries < triesLeast || (hasTime() && down.told !== 'nothing sent')); ) {
      const count = tries === 0 ? 1 : triesLeast - 1;
      if (tries === 1) run.observer.note(`${down.symptom}; more customers will show whether that lasts`);
      if (tries > 0) await run.clock.sleep(betweenTriesMs, run.signal);
      const look = await this.#bench.sendControls(count);
      down = this.#downIn(look, count);
      tries += count;
      // Those who came while the system was still recovering are no controls.
      if (down === undefined)
        for (const { key } of look.customers.slice(
          -tries * look.judged.journeys.length,
          -count * look.judged.journeys.length,
        ))
          audit.recorder.controls.delete(key);
    }
    return down;
  }

  /** `undefined`: of the last `count` customers of each journey, one has come after all faults, and is well. */
  #downIn({ customers, unwell, findings }: Look, count: number): Down | undefined {
    const { baselines, audit, crowd } = this.#bench.parts;
    const healedAt = Math.max(0, ...audit.recorder.faults.records.map((fault) => fault.healedAt ?? fault.startedAt));
    for (const { name: journey } of baselines.journeys) {
      const own = customers.filter((one) => one.journey === journey).sort((a, b) => a.from - b.from);
      if (own.slice(-count).some(({ key, from }) => from > healedAt && !unwell.has(key))) continue;
      const wellAt = own.findLast(({ key }) => !unwell.has(key))?.from ?? 0;
      const victims = customers.flatMap(({ key, from }) =>
        from >= wellAt - nsOf(audit.recorder.workMs) && unwell.has(key) ? key : [],
      );
      const last = crowd.customers.find(({ key }) => key === own.at(-1)?.key);
      const place = { journey, wellAt, victims };
      if (last?.complaint !== undefined) return { ...place, symptom: last.complaint.text, told: last.complaint.told };
      const lacks = (
        findings.find(({ customer }) => customer === last?.key) ?? findings.find(({ customer }) => !customer)
      )?.table;
      return { ...place, ...defined({ lacks }), symptom: `the work on ${lacks} is not done`, told: 'an answer' };
    }
    return undefined;
  }
}
