/**
 * The signs that a service has a handler for the webhooks of a stand-in. They lead to a question, and to no verdict.
 */
import type { Services } from '../services.ts';
import type { StandIn, Variable } from './definition.ts';
import { isWebhookSecret } from './stripe/variables.ts';

export interface AwaitedWebhooks {
  readonly standIn: string;
  /** A clause, which never has the value of a variable. */
  readonly sign: string;
  readonly advice: string;
}

const ofSecret = /(?:HOOKS?|SIGNING|ENDPOINT|_WH)_?(?:\w+_)?(?:SECRET|KEY|TOKEN)/i;

/** `inherited`: what the services get from the harness's own environment besides. */
export const variablesIn = (settings: Services['settings'], inherited: NodeJS.ProcessEnv = {}): readonly Variable[] =>
  [...(settings ?? [])].flatMap(([role, { environment }]) =>
    [environment, inherited]
      .flatMap((set) => Object.entries(set))
      .flatMap(([name, value]) => (value ? { role, name, value } : [])),
  );

export function awaitedWebhooks(
  standIns: Readonly<Record<string, StandIn>>,
  settings: Services['settings'] = new Map(),
): readonly AwaitedWebhooks[] {
  const variables = variablesIn(settings);
  return Object.entries(standIns).flatMap(([standIn, { dialect, protocol }]): AwaitedWebhooks | [] => {
    if (dialect?.webhooksTo !== undefined)
      return {
        standIn,
        sign: `the target names a handler at ${dialect.webhooksTo}`,
        advice: 'let a journey cause one of its `events`',
      };
    const isStripe = dialect?.provider === 'stripe';
    // In `hooks.example` and the like, the secret signs what the service sends.
    const words = standIn.split(/[.-]/).filter((word) => !/^(?:api|.*hooks?)$/.test(word));
    const found = variables.find(
      ({ name, value }) =>
        (isStripe && isWebhookSecret({ name, value })) ||
        (ofSecret.test(name) &&
          name
            .toLowerCase()
            .split('_')
            .some((word) => words.includes(word))),
    );
    const advice = isStripe
      ? 'name its path with --stripe-webhook, or in a target give stripeStandIn its `webhooks`'
      : 'call `webhook` in one of its routes';
    return found === undefined || protocol === 'smtp'
      ? []
      : { standIn, sign: `${found.role} has ${found.name}`, advice };
  });
}
