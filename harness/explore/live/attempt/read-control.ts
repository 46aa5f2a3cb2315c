/**
 * A read may show what other trials have left, or what a restart changes, such as a session in memory. That is no
 * ending of this trial. A control finds it out: a customer without faults reads too, after the same restarts.
 */
import type { Question } from '../../../../core/evidence/exploration.ts';
import type { Learned, NodeEnd } from '../../../baseline/index.ts';
import { type OddRead, statusField, tableOfRead } from '../../../baseline/index.ts';
import { readLateChanges, recordLate } from './late.ts';
import { assessWith, readBack, withAssessment } from './read-back.ts';
import type { AttemptContext, Outcome } from './types.ts';

export class ReadControl {
  /** By journey and role. Each restart is tried once. */
  readonly #restarted = new Set<string>();

  /** `served`: a customer without faults after the trial. Resolves with the trial's outcome, without what both read. */
  async compare(context: AttemptContext, learned: Learned, outcome: Outcome, served: Outcome): Promise<Outcome> {
    const usual = learned.reads?.usual;
    if (usual === undefined || outcome.oddReadings === undefined) return outcome;
    const attempt = { purpose: 'control', learned, retries: false } as const;
    if (served.compared.told !== 'success') return outcome;
    const hasRestarted = await this.#restart(context, learned.name, outcome.ends);
    const { oddReadings = [], oddReads = [], late } = await readBack(context, attempt, { ...served, late: [] });
    recordLate(context, late);
    // A read that fails for everybody is harm.
    usual.learn(new Map([...oddReadings].filter(([, { status }]) => status > 0 && status < 500)));
    if (!hasRestarted) context.recorder.ask(oddReads.flatMap(questionsOn));
    return withAssessment(outcome, assessWith(context, outcome, usual, outcome.oddReadings));
  }

  /** Resolves with whether there was a node to restart. */
  async #restart(context: AttemptContext, journey: string, ends: readonly NodeEnd[]): Promise<boolean> {
    const { instance } = context;
    const keyOf = (node: string): string => `${journey} ${instance.roleOf(node)}`;
    const killed = new Set(ends.flatMap(({ node, how }) => (how === 'killed' ? node : [])));
    const nodes = [...killed].filter((node) => !this.#restarted.has(keyOf(node)));
    if (nodes.length === 0) return false;
    for (const node of nodes) {
      this.#restarted.add(keyOf(node));
      await instance.system.stop(node);
    }
    await instance.settle();
    await readLateChanges(context);
    return true;
  }
}

/** The fault may also have spoilt the read for all later customers, and only a person can tell. */
function questionsOn({ name, is, fields }: OddRead): readonly Question[] {
  if (is === 'failing') return [];
  const [first, second] = fields.map(({ field }) => field);
  const isOneField = is === 'other' && first !== undefined && first !== statusField && second === undefined;
  const key = isOneField ? `${tableOfRead(name)}.${first}` : tableOfRead(name);
  const shown = is === 'stale' ? 'an earlier state' : `another ${first ?? 'response'}`;
  const text = `after a trial, ${name} shows ${shown} to customers without faults too; if it shows what others have left, ignore ${key}`;
  return [{ name: key, text }];
}
