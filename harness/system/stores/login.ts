/** Finds out what a store speaks and how to log in: from a URL, or from the variables of the official images. */
import type { StoreQuery } from '../../workloads/index.ts';
import type { Login, StoreKind, StoreService } from './kind.ts';
import { storeKinds } from './kinds.ts';

export interface Access {
  readonly kind: StoreKind;
  readonly login: Login;
}

const queriedBy = (query: StoreQuery['kind']): readonly StoreKind[] =>
  storeKinds.filter((kind) => kind.queriedBy === query);

export const kindAtPort = (
  { port, protocol }: Partial<Pick<StoreService, 'port' | 'protocol'>>,
  among = storeKinds,
): StoreKind | undefined => among.find(({ name, usualPort }) => name === protocol || usualPort === port);

export function accessIn(query: StoreQuery['kind'], url: URL): Access {
  const possible = queriedBy(query);
  const kind = possible.find(({ schemes }) => schemes.includes(url.protocol));
  if (kind === undefined)
    throw new Error(`got ${url.protocol}; expected ${possible.flatMap(({ schemes }) => schemes).join(' or ')}`);
  const [user, password, database] = [url.username, url.password, url.pathname.slice(1)].map(
    (part) => decodeURIComponent(part) || undefined,
  );
  return { kind, login: { user, password, database, authSource: url.searchParams.get('authSource') ?? database } };
}

export function accessTo(query: StoreQuery['kind'], name: string, service: StoreService, asRoot = false): Access {
  const possible = queriedBy(query);
  const hasVariablesOf = ({ variables }: StoreKind): boolean =>
    Object.keys(service.environment).some((variable) => variables?.test(variable));
  // The port comes first, because services often share one `env_file`.
  const kind = possible.length === 1 ? possible[0] : (kindAtPort(service, possible) ?? possible.find(hasVariablesOf));
  if (kind === undefined)
    throw new Error(`nothing says which database ${name} is; give a URL, such as postgres://user:secret@${name}/shop`);
  return { kind, login: kind.loginOf(service, asRoot) };
}
