/** The verbs with which a test aims failures. */
import { z } from 'zod';
import type { NamedRequest } from '../../../nemesis/aimed/by-name.ts';
import { type Failure, failureSchema } from '../../../nemesis/aimed/failures.ts';
import { parseDurationMs } from '../../config/index.ts';
import { requireShape } from '../../user-code/index.ts';
import { durationSchema } from '../../workloads/index.ts';
import type { Harness } from './launch.ts';
import { throwIfWrong } from './problem.ts';
import type { HeldRequest, Link, RequestFailures } from './types.ts';

const example = "system.link('api', 'db').on('INSERT orders', { nth: 2 }).loseResponse({ how: 'close' })";
const nameSchema = z.union([z.string().min(1), z.instanceof(RegExp)], "expected a request's name, or a pattern");
const whichSchema = z.strictObject({
  nth: z.int().min(1).optional(),
  times: z.union([z.int().min(1), z.literal('all')], "expected a number from 1, or 'all'").optional(),
});
const crashSchema = z.strictObject({ for: durationSchema.optional(), wholeRole: z.boolean().optional() });
const usualMs = { kill: 0, pause: 2000, deploy: 0 };

export function linkOf(harness: Harness, from: string, to: string): Link {
  return {
    down: () => aim(harness, { from, to, times: 'all' }, { name: 'link-down' }),
    closeIdle: async () => throwIfWrong(await harness('closeIdle', { from, to })),
    on(name, which = {}) {
      requireShape('on', nameSchema, name, example);
      requireShape('on', whichSchema, which, example);
      return verbsOf((failure) => aim(harness, { ...which, from, to, name }, failure));
    },
  };
}

function verbsOf(arm: (failure: Failure) => Promise<HeldRequest>): RequestFailures {
  const crash =
    (does: keyof typeof usualMs, when: 'before' | 'after'): RequestFailures['thenKill'] =>
    (node, options = {}) => {
      requireShape(does, crashSchema, options, "thenPause('caller', { for: '5s' })");
      const durationMs = parseDurationMs(options.for ?? '') ?? usualMs[does];
      return arm({ name: 'crash-point', does, when, node, durationMs, wholeRole: options.wholeRole });
    };
  return {
    loseRequest: (options) => arm({ ...options, name: 'lost-request' }),
    loseResponse: (options) => arm({ ...options, name: 'lost-response' }),
    answerWithError: (status) => arm({ name: 'error', status }),
    deadlock: () => arm({ name: 'deadlock' }),
    deliverTwice: () => arm({ name: 'duplicate' }),
    hold: (options) => arm({ ...options, name: 'hold' }),
    thenKill: crash('kill', 'after'),
    thenPause: crash('pause', 'after'),
    thenDeploy: crash('deploy', 'after'),
    killBefore: crash('kill', 'before'),
    pauseBefore: crash('pause', 'before'),
    deployBefore: crash('deploy', 'before'),
  };
}

async function aim(harness: Harness, request: NamedRequest, failure: Failure): Promise<HeldRequest> {
  requireShape(failure.name, failureSchema, failure, example);
  const id = await harness('aim', request, failure);
  const reached = async (): Promise<void> => throwIfWrong(await harness('reached', id));
  const heal = async (): Promise<void> => throwIfWrong(await harness('heal', id));
  return { reached, heal, release: () => reached().then(heal) };
}
