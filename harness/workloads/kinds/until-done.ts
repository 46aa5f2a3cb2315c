import { assign, type Generator, nothing, nsPerMs, type OperationTemplate, pending } from '../generator/index.ts';
import type { LastOperation, NextOperation } from './next-operation.ts';

const pauseMs = 100;

/**
 * Repeats an operation until it has succeeded, then goes on with the one that follows from its result. After a failure
 * it pauses. For one client.
 */
export function untilDone(
  operation: LastOperation,
  template: (operation: NextOperation) => OperationTemplate,
  notBefore = 0,
): Generator {
  const self: Generator = {
    op: (context) => {
      if (context.time < notBefore) return { kind: 'pending', until: notBefore, waiting: 0, next: self };
      const invocation = assign(template(operation), context);
      return invocation === undefined ? pending(self) : { kind: 'invoke', invocation, next: waiting };
    },
    update: () => self,
  };
  const waiting: Generator = {
    op: () => pending(waiting),
    update: (_, { type, value, time }) => {
      if (type === 'invoke') return waiting;
      if (type !== 'ok') return untilDone(operation, template, time + pauseMs * nsPerMs);
      const following = operation.followedBy?.(value);
      return following === undefined ? nothing : untilDone(following, template);
    },
  };
  return self;
}
