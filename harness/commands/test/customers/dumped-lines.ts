/**
 * The lines of findings in the JVM and Go. They are looked for once the verdict stands, on one more copy of the system,
 * so a run without findings pays nothing, and no dump can change a verdict.
 */
import type { Runtime } from '../../../../core/contracts/stacks.ts';
import type { Exploration } from '../../../../core/evidence/exploration.ts';
import { messageOf } from '../../../../core/util/message-of.ts';
import { findingsOf, seamsOf } from '../../../../reports/findings/index.ts';
import {
  canBeHeld,
  type FoundLines,
  HeldRequests,
  hasSourcesToDump,
  type Instance,
  type Learned,
  type Lessons,
  ProjectFiles,
  type WantedLines,
} from '../../../learn/index.ts';
import { seamName } from '../../../plan/index.ts';
import type { Run } from '../../../runs/index.ts';
import type { Copies } from './copies.ts';

/** After the start of the copy. The worst findings come first. */
const visitsMs = 120_000;

export class DumpedLines {
  readonly #run: Run;
  readonly #copies: Copies;
  readonly #project = new ProjectFiles(process.cwd());
  /** By role. */
  readonly #runtimes = new Map<string, Runtime>();
  #startMs = 0;

  constructor(run: Run, copies: Copies) {
    this.#run = run;
    this.#copies = copies;
  }

  /** Call it before the first fault. It only reads `/proc`, so that no copy is started in vain. */
  async survey({ system: { nodes, state, openStacks, clock, startedAt } }: Instance): Promise<void> {
    this.#startMs = (clock.now() - startedAt) / 1e6;
    if (openStacks === undefined || !hasSourcesToDump(this.#project)) return;
    const services = nodes.filter(({ role }) => !state.stores.includes(role));
    await Promise.allSettled(
      [...new Map(services.map(({ name, role }) => [role, name]))].map(async ([role, node]) => {
        const reader = await openStacks(node);
        if (reader !== undefined) this.#runtimes.set(role, reader.runtime);
        await reader?.close();
      }),
    );
  }

  /** `leftMs`: of the budget. It never rejects, since lines are only shown. */
  async find(
    judged: Exploration,
    lessons: Lessons,
    signal: AbortSignal,
    leftMs: number,
  ): Promise<readonly FoundLines[]> {
    const { observer, secrets } = this.#run;
    const wanted = this.#wantedIn(judged, lessons);
    if (wanted.length === 0 || signal.aborted) return [];
    if (leftMs < 2 * this.#startMs) {
      observer.note('the budget has no time left to find the lines of the findings');
      return [];
    }
    observer.note('the system starts once more, for the lines of the findings; --no-lines skips that');
    observer.phase('lines', () => []);
    const late = new AbortController();
    const stopIn = (ms: number) =>
      setTimeout(() => late.abort(new Error('it took too long')), Math.min(ms, 2 ** 31 - 1));
    const timers = [stopIn(leftMs)];
    let held: HeldRequests | undefined;
    try {
      await this.#copies.aside(this.#run, AbortSignal.any([signal, late.signal]), async (instance) => {
        timers.push(stopIn(visitsMs));
        instance.system.settler.activity.background.adopt(lessons.background);
        instance.names.adopt(lessons.names);
        instance.declines.payments = new Map(lessons.payments);
        const mask = (text: string): string => secrets.shown(text, 'strict');
        held = new HeldRequests(instance, { runtimes: this.#runtimes, project: this.#project, mask });
        for (const one of wanted) await held.find(one);
      });
    } catch (error) {
      observer.note(`the search for lines has ended early: ${messageOf(error)}`);
    } finally {
      for (const timer of timers) clearTimeout(timer);
    }
    return (await held?.lines()) ?? [];
  }

  #wantedIn(judged: Exploration, { journeys }: Lessons): readonly WantedLines[] {
    const open = findingsOf(judged).filter(({ isSettled }) => !isSettled);
    const shown = [...new Set(open.flatMap((finding) => seamsOf(finding, judged)))];
    const byJourney = Map.groupBy(shown, (seam) => judged.journeys.find(({ seams }) => seams.includes(seam))?.name);
    return [...byJourney].flatMap(([name, some]) => {
      const journey: Omit<Learned, 'reads'> | undefined = journeys.find(
        ({ learned }) => learned.name === name,
      )?.learned;
      const seams = some
        .flatMap((seam) => journey?.seams.find((one) => seamName(one) === seamName(seam)) ?? [])
        .filter((seam) => seam.sites === undefined && this.#runtimes.has(seam.from) && canBeHeld(seam));
      return journey !== undefined && seams.length > 0 ? { journey, seams } : [];
    });
  }
}
