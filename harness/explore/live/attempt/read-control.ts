/**
 * A read may show what other trials have left, or what a restart changes, such as a session in memory. That is no
 * ending of this trial. A control finds it out: a customer without faults reads too, after the same restarts.
 */
import type { Question } from '../../../../core/evidence/exploration.ts';
import { type OddRead, statusField, tableOfRead } from '../../logic/index.ts';
import type { NodeEnd } from '../system/index.ts';
import { recordLate } from './late.ts';
import { assessWith, readBack, type WithReads, withAssessment } from './read-back.ts';
import type { Attempt, AttemptContext, Outcome } from './types.ts';

export class ReadControl {
  /** By journey and role. Each restart is tried once. */
  readonly #restarted = new Set<string>();

  /** `ends`: those during the trial. Resolves with its outcome, without what the control's reads show too. */
  async run(
    context: AttemptContext,
    { learned }: Attempt,
    outcome: WithReads,
    ends: readonly NodeEnd[],
    make: (attempt: Attempt) => Promise<Outcome>,
  ): Promise<Outcome> {
    const usual = learned.reads?.usual;
    if (usual === undefined || outcome.oddReadings === undefined) return outcome;
    const attempt = { learned, retries: false };
    const served = await make(attempt);
    if (served.compared.told !== 'success') return outcome;
    const hasRestarted = await this.#restart(context, learned.name, ends);
    const { oddReadings = [], oddReads = [], late } = await readBack(context, attempt, { ...served, late: [] });
    recordLate(context, late);
    // A read that fails for everybody is harm.
    usual.learn(new Map([...oddReadings].filter(([, { status }]) => status > 0 && status < 500)));
    if (!hasRestarted) context.recorder.ask(oddReads.flatMap(questionsOn));
    return withAssessment(outcome, assessWith(context, outcome, usual, outcome.oddReadings));
  }

  /** Resolves with whether there was a node to restart. */
  async #restart(context: AttemptContext, journey: string, ends: readonly NodeEnd[]): Promise<boolean> {
    const { instance, changeLog } = context;
    const keyOf = (node: string): string => `${journey} ${instance.roleOf(node)}`;
    const killed = new Set(ends.flatMap(({ node, how }) => (how === 'killed' ? node : [])));
    const nodes = [...killed].filter((node) => !this.#restarted.has(keyOf(node)));
    if (nodes.length === 0) return false;
    for (const node of nodes) {
      this.#restarted.add(keyOf(node));
      await instance.system.stop(node);
    }
    await instance.settle();
    recordLate(context, changeLog.asLate(await changeLog.read()));
    changeLog.close();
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
