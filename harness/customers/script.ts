/** Explores the journeys that a workload brings. The target's client performs their steps, and checkers judge them. */

import { idLengths } from '../../core/evidence/journeys.ts';
import type { ToldStep } from '../../core/evidence/steps.ts';
import { type ErrorCode, isDefinite } from '../../core/history/index.ts';
import { withDeadline } from '../../core/util/deadline.ts';
import { defined } from '../../core/util/defined.ts';
import { messageOf } from '../../core/util/message-of.ts';
import { type Deployment, openClient, openStage, type Run, runOnce, type Stage } from '../runs/index.ts';
import {
  type Attempted,
  Calls,
  type Endpoint,
  keepTrying,
  type Outcome,
  type ScriptStep,
  type Scripts,
  type Workload,
} from '../workloads/index.ts';
import { openChecks } from './script-checks.ts';
import type { JourneySource, Visit } from './source.ts';

const retryMs = 15_000;
const askMs = 2000;
/** Nothing has happened after these, but they are no answer to what was asked. */
const transient: ReadonlySet<string> = new Set(['not-leader', 'unavailable', 'overloaded', 'connection-refused']);

export function scriptSource(workload: Workload, scripts: Scripts, target: object): JourneySource {
  const all = scripts.of(target, Object.keys(workload.functions));
  return {
    journeys: Object.keys(all),
    checksEverything: true,
    async open(run, deployment) {
      const deadlineMs = run.config.opDeadlineMs ?? workload.defaults.opDeadlineMs;
      const send = await openSender(run, deployment, deadlineMs);
      const stage = await openStage(run, deployment, () => Promise.reject(new Error('a script has no performer')));
      const check = await openChecks(run, deployment, stage, scripts.checkers);
      let visits = 0;
      let isSparing = false;
      return {
        stage,
        isSparing: () => isSparing,
        async visit(name, { retries, beforeStep, onNoAnswer, afterSpared }): Promise<Visit> {
          await awaitLeader(run, deployment, stage);
          const key = run.idPrefix + (visits++).toString(36).padStart(idLengths.key - idLengths.prefix, '0');
          const id = key.padEnd(idLengths.id, '0');
          const steps: ToldStep[] = [];
          const words = new Set([id]);
          let mayRetry = false;
          await all[name]?.(id, async (step) => {
            await beforeStep?.(step.f);
            isSparing = step.isSpared === true;
            let last = undefined as Outcome | undefined;
            const attempt = async (): Promise<Attempted> => {
              last = await send(step);
              return attemptedOf(last);
            };
            const { outcome, attempts } = await keepTrying(attempt, {
              retryMs: step.mayRepeat && (retries || isSparing) ? retryMs : 0,
              // The sender keeps the deadline, because it must record the completion.
              deadlineMs: deadlineMs + retryMs,
              onNoAnswer: isSparing ? undefined : onNoAnswer,
            }).result;
            stage.activity.markChanged();
            mayRetry = step.mayRepeat && last !== undefined && attemptedOf(last).outcome === 'no answer';
            const result = last?.type === 'ok' ? last.value : undefined;
            const told = result === undefined ? undefined : scripts.describe(result);
            if (told !== undefined) words.add(told.id);
            const said = last?.type === 'ok' ? told?.said : last?.error.code;
            steps.push({ name: step.f, outcome, attempts, ...defined({ said }) });
            if (isSparing) await afterSpared();
            isSparing = false;
            return result;
          });
          const subject = { title: name, journey: key, words: [...words] };
          return { steps, mayRetry, subject, ids: new Map([['id', id]]), check };
        },
      };
    },
  };
}

function leaderOf({ target, signal }: Run, { addresses }: Deployment): Promise<string | undefined> {
  const ask = async (deadline: AbortSignal): Promise<string | undefined> =>
    (await target.leader?.(addresses, deadline))?.node;
  return withDeadline(signal, askMs, ask).catch(() => undefined);
}

/** After a kill, a system can be quiet before it has a new leader. The next customer would reach no seam then. */
async function awaitLeader(run: Run, deployment: Deployment, { activity, horizonMs }: Stage): Promise<void> {
  const { target, clock, signal } = run;
  const until = clock.now() + horizonMs * 1e6;
  while (target.leader && !signal.aborted && clock.now() < until && (await leaderOf(run, deployment)) === undefined) {
    activity.markChanged();
    await activity.untilQuiet(horizonMs, signal);
  }
}

function attemptedOf(outcome: Outcome): Attempted {
  if (outcome.type === 'ok') return { outcome: 'ok' };
  const error = { ...outcome.error, code: outcome.error.code as ErrorCode };
  return { outcome: isDefinite(error.code) && !transient.has(error.code) ? 'refused' : 'no answer', error };
}

/** The function that it returns performs one operation once, and records it in the history. */
async function openSender(
  run: Run,
  deployment: Deployment,
  deadlineMs: number,
): Promise<(step: ScriptStep) => Promise<Outcome>> {
  const { target, recorder, signal } = run;
  let process = 0;
  let leader = undefined as string | undefined;
  // A follower may forward to the leader. Always asking a follower gives every visit the same seams, and most of them.
  const entrance = (): Endpoint => {
    const followers = deployment.clientUrls.filter(({ node }) => node !== leader);
    return (followers[process % followers.length] ?? deployment.clientUrls[0]) as Endpoint;
  };
  const client = await openClient(run, deployment, 'explore', { of: entrance, after: () => undefined });
  run.atEnd(() => client.close());
  if (target.setup !== undefined) await runOnce('setup', client, run, deployment);
  if (target.teardown !== undefined)
    run.atEnd(() => runOnce('teardown', client, run, deployment).catch((error) => run.doubt(messageOf(error))));
  const calls = new Calls(client, deadlineMs);
  run.atEnd(() => calls.abandon());
  return async ({ f, key, value }) => {
    signal.throwIfAborted();
    leader = await leaderOf(run, deployment);
    const operation = { process, f, value, ...defined({ key }) };
    recorder.append({ ...operation, type: 'invoke' });
    const outcome = await new Promise<Outcome>((resolve) => calls.start(operation, resolve));
    recorder.append({ ...operation, ...outcome, value: outcome.value ?? value });
    if (outcome.type !== 'ok') process += 1;
    return outcome;
  };
}
