/** What the variables of an application say about its account. */
import type { Variable } from '../definition.ts';

export const isWebhookSecret = ({ name, value }: Omit<Variable, 'role'>): boolean =>
  value.startsWith('whsec_') ||
  /^(?:WEBHOOK|ENDPOINT)_SECRET$|STRIPE\w*(?:HOOKS?|SIGNING|ENDPOINT|_WH)\w*(?:SECRET|KEY|TOKEN)/i.test(name);

/** All that the role may check a signature with. An event can have several, as while a secret is rolled. */
export function secretsOf(role: string, variables: readonly Variable[]): readonly string[] {
  const found = variables.filter((one) => one.role === role && isWebhookSecret(one));
  return [...new Set(found.map(({ value }) => value))];
}

export const isPriceId = ({ name, value }: Variable): boolean =>
  /^price_\w+$/.test(value) || (/STRIPE\w*_(?:PRICE|PLAN)(?:_|$)/i.test(name) && /^(?!prod_)[a-z][\w-]+$/i.test(value));
