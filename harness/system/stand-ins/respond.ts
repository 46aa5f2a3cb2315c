/** Runs the user's code for each request to one stand-in, and records what came of it. */

import { randomBytes } from 'node:crypto';
import { validateHeaderValue } from 'node:http';
import type { StandInCall } from '../../../core/contracts/stand-ins.ts';
import type { MailBody } from '../../../core/evidence/mails.ts';
import { defined } from '../../../core/util/defined.ts';
import { messageOf } from '../../../core/util/message-of.ts';
import { answerIn, graphqlIn, masked } from '../../../proxy/index.ts';
import type { ProviderContext, StandIn, StandInContext } from './definition.ts';
import { type Firsts, keyHeaderIn, oncePerKey } from './idempotency.ts';
import { type RouteMatch, routerOf } from './routes.ts';
import type { ServerOptions, WholeRequest, WholeResponse } from './server.ts';

export interface RespondOptions extends Pick<ServerOptions, 'mistake'> {
  readonly forProvider: Omit<ProviderContext, keyof StandInContext | 'sendMail'>;
  readonly name: string;
  readonly firsts: Firsts<Handled>;
  /** Calls the user's code in a later microtask, and rejects if it takes too long. */
  limited<Result>(run: () => Result | Promise<Result>): Promise<Result>;
  /** Webhooks wait for `handled`. */
  webhookAfter(handled: Promise<unknown>): StandInContext['webhook'];
  now(): number;
  record(call: StandInCall): void;
}

/** `id`: what the handler got that made this response. Absent: no handler made it. */
export type Handled = WholeResponse & {
  readonly id?: string;
  readonly countsAs?: StandInCall['countsAs'] | null;
  readonly mails?: readonly MailBody[];
};

const reusedKey = { status: 422, body: { error: 'this idempotency key was used with another body' } };

const isRead = ({ method }: WholeRequest): boolean => method === 'GET' || method === 'HEAD';

/** A query of GraphQL is a POST too, and a mutation that fails gets 200 too. */
function isWrite(request: WholeRequest, response: WholeResponse): boolean {
  const graphql = graphqlIn(request, request.body);
  if (graphql === undefined) return !isRead(request);
  return graphql.mayWrite && (answerIn(response.body, graphql)?.outcome ?? 'ok') === 'ok';
}

/** The letter keeps it from being read as a number. The digit lets the names of requests mask it as an id. */
export const freshId = (): string => `s0${randomBytes(7).toString('hex')}`;

export function responderOf(
  { idempotency, routes, dialect }: StandIn,
  options: RespondOptions,
): ServerOptions['respond'] {
  const { name, limited, webhookAfter, now, record, forProvider } = options;
  const router = routerOf(routes);
  const once = oncePerKey(options.firsts, dialect);

  const mistake = (status: number, text: string): Handled => {
    options.mistake(text);
    const error = `the stand-in ${name} ${text}`;
    return jsonResponse({ status, body: dialect?.errorOf(status, error) ?? { error } });
  };

  const handle = (request: WholeRequest, { route, handler, params }: RouteMatch, id: string): Promise<Handled> => {
    const run = async (): Promise<Handled> => {
      let countsAs: Handled['countsAs'];
      const countAs: StandInContext['countAs'] = (effect) => {
        countsAs = effect && JSON.parse(JSON.stringify({ name: String(effect.name), values: effect.values }));
      };
      const mails: MailBody[] = [];
      const sendMail = (mail: MailBody): void => {
        mails.push(mail);
        countAs({ name: 'mails', values: {} });
      };
      const ofProvider = dialect && { ...forProvider, sendMail };
      const context = { id, params, countAs, webhook: webhookAfter(handled), ...ofProvider };
      return { ...(await readWhole(await handler(standardRequest(name, request), context))), id, countsAs, mails };
    };
    const handled: Promise<Handled> = limited(run).catch((error: unknown) =>
      mistake(500, `failed in its handler of ${route}: ${messageOf(error)}`),
    );
    return handled;
  };

  const keyOf = async (request: WholeRequest): Promise<string> => {
    if (idempotency === undefined || isRead(request)) return '';
    if (typeof idempotency === 'string') return request.headers[idempotency.toLowerCase()] ?? '';
    const key: unknown = (await limited(() => idempotency(standardRequest(name, request)))) ?? '';
    if (typeof key === 'string' || typeof key === 'number') return String(key);
    throw new TypeError('it must return a string, or undefined for a request without a key');
  };

  const respond = async (request: WholeRequest, id: string): Promise<Handled> => {
    const [pathname = ''] = request.path.split('?');
    const match = router(request.method, pathname);
    if (match === undefined) {
      const route = `${request.method} ${masked(pathname, '/').text}`;
      const line = `routes: { '${route}': (_request, { id }) => Response.json({ id }) }`;
      const otherwise =
        dialect === undefined || dialect.takesMoney ? '' : `; or, without a target file, --without ${name}`;
      const refusal = mistake(404, `has no route for ${route}; add ${line}${otherwise}`);
      return dialect?.guess === undefined ? refusal : jsonResponse({ status: 200, body: dialect.guess() });
    }
    const key = await keyOf(request).catch((error: unknown) =>
      mistake(500, `failed in \`idempotency\` for ${match.route}: ${messageOf(error)}`),
    );
    if (typeof key !== 'string') return key;
    if (key === '') return handle(request, match, id);
    const response = await once(key, request, () => handle(request, match, id));
    if (response === undefined) return jsonResponse(dialect?.reusedKey ?? reusedKey);
    return response.id === id || dialect?.replayHeader === undefined
      ? response
      : { ...response, headers: new Headers([...response.headers, [dialect.replayHeader, 'true']]) };
  };

  return async (request) => {
    const at = now();
    const id = freshId();
    const response = await respond(request, id);
    const { method, path, headers } = request;
    const { countsAs, mails = [] } = response;
    record({
      standIn: name,
      method,
      path,
      headers,
      body: request.body.toString(),
      id: response.id ?? id,
      status: response.status,
      responseBody: response.body.toString(),
      isEffect:
        response.id === id &&
        // A provider's page redirects once it is paid.
        response.status < (dialect && countsAs ? 400 : 300) &&
        (countsAs === undefined ? isWrite(request, response) : countsAs !== null),
      ...(countsAs && { countsAs }),
      ...(mails.length > 0 && { mails }),
      ...defined({ ignoredKeyHeader: (idempotency ?? dialect) === undefined ? keyHeaderIn(request) : undefined }),
      at,
    });
    return response;
  };
}

function standardRequest(name: string, request: WholeRequest): Request {
  const { scheme, method, path, headers, body } = request;
  return new Request(`${scheme}://${name}${path}`, {
    method,
    headers,
    body: isRead(request) ? null : new Uint8Array(body),
  });
}

/** Not by `instanceof`: a library may bring a `Response` of its own. */
async function readWhole(response: Response | undefined): Promise<WholeResponse> {
  if (typeof response?.arrayBuffer !== 'function' || !(response.status >= 200))
    throw new TypeError('it must return a Response, such as Response.json({ id })');
  const { status, headers } = response;
  // `Headers` accepts control characters at which the server would throw.
  for (const [name, value] of headers) validateHeaderValue(name, value);
  return { status, headers, body: Buffer.from(await response.arrayBuffer()) };
}

function jsonResponse({ status, body }: { readonly status: number; readonly body: object }): WholeResponse {
  const headers = new Headers({ 'content-type': 'application/json' });
  return { status, headers, body: Buffer.from(JSON.stringify(body)) };
}
