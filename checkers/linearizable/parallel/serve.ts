/**
 * Runs in each thread: splits the shard it receives into partitions, reports their counts, and judges them on request.
 */
import { modelNamed } from '../../models/index.ts';
import { sharedBudget } from '../budget.ts';
import { judge, prepare } from '../judge.ts';
import type { LinearizabilityOptions, LinearizabilityResult } from '../result.ts';
import { count, vacuous } from '../verdicts.ts';
import type { FromWorker, ShardRequest, ToWorker } from './protocol.ts';
import { operationsOf } from './shards.ts';

/** Returns the handler for messages from the main thread. */
export function serveShard(send: (message: FromWorker) => void): (message: ToWorker) => void {
  let judgeNow: (() => FromWorker) | undefined;
  return (message) => {
    if (message.kind === 'shard') {
      const cut = cutShard(message, (found) => send({ kind: 'violation', found }));
      judgeNow = cut.judge;
      send(cut.answer);
    } else if (judgeNow !== undefined) send(judgeNow());
  };
}

function cutShard(
  { shard, question, shared, slot }: ShardRequest,
  onViolation: (found: LinearizabilityResult) => void,
): { readonly answer: FromWorker; readonly judge?: () => FromWorker } {
  const model = modelNamed(question.model);
  if (model === undefined) throw new Error(`no model is called ${question.model}`);
  const options: LinearizabilityOptions<unknown> = { ...question, model, onViolation };
  const history = prepare([...operationsOf(shard)], options);
  if ('problem' in history) {
    const { problem } = history;
    return {
      answer: { kind: 'problem', problem: { ...problem, position: shard.positions[problem.position] as number } },
    };
  }
  const examined = count(history);
  return {
    answer: { kind: 'cut', examined },
    judge: () => ({
      kind: 'judged',
      result: examined.constraining === 0 ? vacuous(examined) : judge(history, options, sharedBudget(shared, slot)),
    }),
  };
}
