/**
 * The signs that a service has a handler for the webhooks of a stand-in. They lead to a question, and to no verdict.
 */
import type { Services } from '../services.ts';
import type { StandIn } from './definition.ts';

export interface AwaitedWebhooks {
  readonly standIn: string;
  /** A clause, which never has the value of a variable. */
  readonly sign: string;
  readonly advice: string;
}

const ofSecret = /(?:HOOKS?|SIGNING|ENDPOINT|_WH)_?(?:\w+_)?(?:SECRET|KEY|TOKEN)/i;

export function awaitedWebhooks(
  standIns: Readonly<Record<string, StandIn>>,
  settings: Services['settings'] = new Map(),
): readonly AwaitedWebhooks[] {
  const variables = [...settings].flatMap(([role, { environment }]) =>
    Object.entries(environment).flatMap(([name, value]) => (value === '' ? [] : { role, name, value })),
  );
  return Object.entries(standIns).flatMap(([standIn, { dialect, protocol }]): AwaitedWebhooks | [] => {
    if (dialect?.webhooksTo !== undefined)
      return {
        standIn,
        sign: `the target names a handler at ${dialect.webhooksTo}`,
        advice: 'let a journey cause one of its `events`',
      };
    const isStripe = dialect !== undefined;
    // In `hooks.example` and the like, the secret signs what the service sends.
    const words = standIn.split(/[.-]/).filter((word) => !/^(?:api|.*hooks?)$/.test(word));
    const found = variables.find(
      ({ name, value }) =>
        (isStripe && (value.startsWith('whsec_') || name === 'WEBHOOK_SECRET')) ||
        (ofSecret.test(name) &&
          name
            .toLowerCase()
            .split('_')
            .some((word) => words.includes(word))),
    );
    const advice = isStripe ? 'give stripeStandIn its `webhooks` in the target' : 'call `webhook` in one of its routes';
    return found === undefined || protocol === 'smtp'
      ? []
      : { standIn, sign: `${found.role} has ${found.name}`, advice };
  });
}
