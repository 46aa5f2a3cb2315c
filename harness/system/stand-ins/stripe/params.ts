/** The parameters of a request to Stripe, which nests them in a form: `items[0][price]=…`. */

export interface Params {
  readonly [name: string]: string | Params | undefined;
}

/** An error in Stripe's form, which its SDKs turn into their own. */
export class StripeError extends Error {
  readonly status: number;
  readonly details: object;

  constructor(status: number, message: string, details: object = {}) {
    super(message);
    this.status = status;
    this.details = { type: 'invalid_request_error', message, ...details };
  }
}

/** A list becomes an object with the keys 0, 1 and so on. */
export function paramsIn(form: string): Params {
  const root: Record<string, unknown> = Object.create(null);
  for (const [name, value] of new URLSearchParams(form)) {
    const keys = name.split('[').map((key) => key.replace(/\]$/, ''));
    let parent = root;
    for (const [at, given] of keys.entries()) {
      const key = given === '' ? String(Object.keys(parent).length) : given;
      if (at === keys.length - 1) parent[key] = value;
      else if (typeof parent[key] !== 'object') parent[key] = Object.create(null);
      parent = parent[key] as typeof root;
    }
  }
  return root as Params;
}

export const textOf = (value: Params[string]): string | undefined =>
  typeof value === 'string' && value !== '' ? value : undefined;

export const objectOf = (value: Params[string]): Params => (typeof value === 'object' ? value : {});

export const listOf = (value: Params[string]): readonly Params[string][] => Object.values(objectOf(value));

/** The SDK for Python writes `True`. */
export const isTrue = (value: Params[string]): boolean => textOf(value)?.toLowerCase() === 'true';

export function required(params: Params, name: string): string {
  const value = textOf(params[name]);
  if (value === undefined)
    throw new StripeError(400, `the parameter ${name} is missing`, { code: 'parameter_missing', param: name });
  return value;
}

/** Without `usual`, it is required. */
export function wholeNumber(params: Params, name: string, usual?: number): number {
  if (usual !== undefined && !params[name]) return usual;
  const value = required(params, name);
  if (!/^\d+$/.test(value))
    throw new StripeError(400, `${name} is no whole number: ${value}`, {
      code: 'parameter_invalid_integer',
      param: name,
    });
  return Number(value);
}
