/** Appends to the log of an exploration, and tells the user at once of what matters. It judges nothing. */

import type { Assessment, JudgedEnding } from '../../../../checkers/effects/index.ts';
import { breaksPromise, type Question } from '../../../../core/evidence/exploration.ts';
import { type Crash, crashOf, LearningProgress } from '../../../learn/index.ts';
import type { PlannedTrial } from '../../../plan/index.ts';
import type { Remark } from '../../../runs/index.ts';
import { assertFollows, type Entry, entriesOf, type Fact, type Log } from '../../verdict/index.ts';
import { Timesheet } from './timesheet.ts';

export interface RecorderOptions {
  nowMs(): number;
  note(text: string): void;
  noteFinding(text: string): void;
  onEntry(entry: Entry, log: Log): void;
}

export class Recorder {
  readonly timesheet: Timesheet;
  readonly learning = new LearningProgress();
  readonly #options: RecorderOptions;
  readonly #log: Entry[] = [];
  readonly #announced = new Set<string>();

  constructor(options: RecorderOptions) {
    this.#options = options;
    this.timesheet = new Timesheet(options.nowMs);
  }

  get log(): Log {
    return this.#log;
  }

  get nowMs(): number {
    return this.#options.nowMs();
  }

  /** For attempts that are no evidence of the run. Nothing that it gets is stored or shown. */
  aside(): Recorder {
    const nothing = (): void => undefined;
    const aside = new Recorder({ nowMs: this.#options.nowMs, note: nothing, noteFinding: nothing, onEntry: nothing });
    aside.#log.push(...this.#log.filter(({ is }) => is === 'began' || is === 'learned'));
    return aside;
  }

  add(fact: Fact): void {
    assertFollows(this.#log, fact);
    const entry = { ...fact, atMs: this.nowMs };
    this.#log.push(entry);
    this.#options.onEntry(entry, this.#log);
  }

  doubt(text: string, causes?: Fact<'doubt'>['causes']): void {
    this.add({ is: 'doubt', text, ...(causes && { causes }) });
  }

  doubtAtOnce(text: string): void {
    this.announce({ name: text, text });
    this.doubt(text);
  }

  notice(text: string): void {
    // A precaution has the same notice for hundreds of trials.
    if (!entriesOf(this.#log, 'notice').some((one) => one.text === text)) this.add({ is: 'notice', text });
  }

  /** They need no question, but the user should know that they were set aside. */
  noticeTraces({ traces = [] }: Pick<Assessment, 'traces'>): void {
    for (const name of traces) this.notice(`${name} differs after a fault, but is only the trace of a retry`);
  }

  remark(remarks: readonly Remark[]): void {
    for (const { text, preventsValid } of remarks) this.add({ is: preventsValid ? 'doubt' : 'notice', text });
  }

  ask(questions: readonly Question[]): void {
    for (const question of questions) {
      this.announce(question);
      // Hundreds of trials may have the same one.
      if (!entriesOf(this.#log, 'question').some(({ name }) => name === question.name))
        this.add({ is: 'question', ...question });
    }
  }

  /** Shows it at once, although it may yet settle itself. */
  announce({ name, text }: Question): void {
    if (!this.#announced.has(name)) this.#options.note(text);
    this.#announced.add(name);
  }

  /**
   * Shows a new ending. Returns how long after the first trial it was first shown. `isEarly`: its horizon still runs.
   */
  sight(finding: JudgedEnding, trial: PlannedTrial, isEarly = false): number {
    if (finding.ruling?.is === 'accepted') return 0;
    const earlier = entriesOf(this.#log, 'sighted').find(({ id }) => id === finding.id);
    if (earlier === undefined) {
      const text = `when ${trial.failures.map(({ inWords }) => inWords).join(', and ')}, ${finding.summary}`;
      this.add({ is: 'sighted', id: finding.id, text });
      const label = breaksPromise(finding) ? 'found, unconfirmed' : 'to review, so far';
      this.#options.noteFinding(`${label}: ${text}${isEarly && !finding.isFinal ? '; it may still come right' : ''}`);
    }
    return (earlier?.atMs ?? this.nowMs) - (entriesOf(this.#log, 'planned')[0]?.atMs ?? 0);
  }

  /** Shows an ending that is not recorded yet, because the wait for its repair has only begun. */
  suspect({ id, summary }: JudgedEnding, trial?: PlannedTrial): void {
    const cause = trial
      ? `when ${trial.failures.map(({ inWords }) => inWords).join(', and ')}`
      : 'among several customers';
    if (!entriesOf(this.#log, 'sighted').some((one) => one.id === id))
      this.announce({ name: id, text: `suspect: ${cause}, ${summary}; it may still come right` });
  }

  async crash({ node, role, exit, output, lifeMs, journeys }: Crash, trial: string | undefined): Promise<void> {
    const crash = crashOf(role, exit, await output);
    const visits = Object.fromEntries([...Map.groupBy(journeys, String)].map(([name, { length }]) => [name, length]));
    this.add({ is: 'crashed', crash, ...(trial && { trial }), node, lifeMs, visits });
  }
}
