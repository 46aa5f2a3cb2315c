/** What checks and tests read of the system. */

import type { StandInCall } from '../../../../core/contracts/stand-ins.ts';
import { matchRoute } from '../../../../core/util/match-route.ts';
import type { ServiceAddress, StandInEffect, StoreReads } from '../definition.ts';
import type { StoreQuery, Surroundings } from '../messages.ts';

export function storeReads(send: (query: StoreQuery) => Promise<unknown>): StoreReads {
  const query = async <Result>(asked: StoreQuery): Promise<Result> => {
    try {
      return (await send(asked)) as Result;
    } catch (error) {
      // A new error, so that its stack leads to the caller.
      throw new Error(`${asked.kind}: ${(error as Error).message}`);
    }
  };
  return {
    sql: (store, text, values = []) => query({ kind: 'sql', store, text, values }),
    redis: (store, text, ...values) => query({ kind: 'redis', store, text, values }),
    mongo: (store, text, filter = {}) => query({ kind: 'mongo', store, text, values: [filter] }),
  };
}

export function addressIn({ addresses }: Surroundings, role: string): ServiceAddress {
  const address = addresses.get(role);
  if (address === undefined)
    throw new Error(`there is no role or node ${role}, only ${[...addresses.keys()].join(', ')}`);
  return address;
}

/** Throws for a misspelt name, which would look like a stand-in that got no call. */
export function effectFilter({ standIns }: Surroundings, name: string, route?: string): (call: StandInCall) => boolean {
  const routes = standIns.get(name);
  if (routes === undefined)
    throw new Error(
      `there is no stand-in ${name}; \`standIns\` of the target has ${[...standIns.keys()].join(', ') || 'none'}`,
    );
  const covers = (pattern: string, request: string): boolean =>
    matchRoute(pattern.split('/'), request.split('/')) !== undefined;
  if (route !== undefined && !routes.some((one) => covers(one, route) || covers(route, one)))
    throw new Error(`${name} has no route ${route}, only ${routes.join(', ')}`);
  return ({ standIn, isEffect, method, path }) =>
    isEffect && standIn === name && (route === undefined || covers(route, `${method} ${path.split('?')[0]}`));
}

export function effectOf(call: StandInCall): StandInEffect {
  try {
    return { ...call, json: JSON.parse(call.body) };
  } catch {
    return { ...call, json: undefined };
  }
}
