/** One journey while it runs: its steps, each an operation of the history. */

import type { JourneyRecord } from '../../../../core/evidence/journeys.ts';
import type { StepOutcome } from '../../../../core/evidence/steps.ts';
import { isRead, type ToldStep } from '../../../../core/evidence/steps.ts';
import { isDefinite, type Recorder } from '../../../../core/history/index.ts';
import { defined } from '../../../../core/util/defined.ts';
import type { Draft } from '../../../../core/util/draft.ts';
import { messageOf } from '../../../../core/util/message-of.ts';
import type { JourneyOutline } from '../messages.ts';
import type { Attempts, Trying } from './attempts.ts';
import { gistOf, type Session, saidBy } from './http.ts';
import type { KeptRead } from './kept-reads.ts';

export interface Browser extends Session {
  /** Which of the nodes that clients call it talks to. It moves on when that one refuses connections. */
  position: number;
}

export interface Performance extends Browser {
  readonly outline: JourneyOutline;
  readonly record: Draft<JourneyRecord>;
  readonly beganAt: number;
  /** In the order in which they began. */
  readonly steps: StepOutcome[];
  /** By position in `steps`: see `saidBy`. */
  readonly said: Map<number, Pick<ToldStep, 'said' | 'gist'>>;
  /** The names of the steps that may be repeated. */
  readonly repeatable: Set<string>;
  /** A step that may be repeated has ended without an answer. */
  mayRetry?: true;
  /** Two of its steps were open at once, outside a race. */
  hasOverlap?: true;
  /** The browsers of the actors of its race, by their names. */
  actors?: ReadonlyMap<string, Browser>;
  /** Only in an exploration. */
  readonly reads?: KeptRead[] | undefined;
  /** By their numbers. */
  readonly open: Map<number, Trying>;
  /** How deep it is in `withoutFaults`. */
  spared: number;
  /** The longest time that one of its steps was allowed for retries. */
  retryMs: number;
}

export const toldIn = ({ steps, said }: Performance): readonly ToldStep[] =>
  steps.map((step, at) => ({ ...step, ...said.get(at) }));

export type RecordStep = (
  journey: Performance,
  step: { name: string; f: string; actor?: string | undefined },
  begin: () => Promise<Attempts>,
) => Promise<Attempts>;

/** Steps of one journey may overlap, so each takes any process that is free. */
export function stepRecorder(recorder: Pick<Recorder, 'append'>): RecordStep {
  const free: number[] = [];
  let processes = 0;
  return async ({ record: { key }, steps, said }, { name, f, actor }, begin) => {
    const process = free.pop() ?? processes++;
    const at = steps.push({ name, outcome: 'no answer', attempts: 1 }) - 1;
    recorder.append({ process, type: 'invoke', f, key, value: null });
    const ended = await begin().catch((thrown: unknown) => {
      const error = { code: 'client-failed', message: messageOf(thrown) };
      recorder.append({ process, type: 'info', f, key, value: { attempts: 1 }, error });
      throw thrown;
    });
    const { outcome, error, attempts, response, result } = ended;
    const value = response === undefined ? { attempts } : { status: response.status, attempts };
    const type = error === undefined ? 'ok' : isDefinite(error.code) ? 'fail' : 'info';
    recorder.append({ process, type, f, key, value, ...defined({ error }) });
    if (type !== 'info') free.push(process);
    steps[at] = result ? { name, outcome, result, ...value } : { name, outcome, ...value };
    if (actor !== undefined) Object.assign(steps[at], { actor });
    if (response !== undefined)
      said.set(at, { said: saidBy(response), ...(!isRead(name) && { gist: gistOf(response) }) });
    return ended;
  };
}
