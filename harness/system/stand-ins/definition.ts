/** A stand-in as a user writes it. */
import { isIP } from 'node:net';
import { z } from 'zod';
import type { MailBody } from '../../../core/evidence/mails.ts';
import { functionSchema, requireShape } from '../../user-code/index.ts';

/** The request with which a stand-in calls one of your services back. */
export interface WebhookInit extends Pick<RequestInit, 'headers' | 'body'> {
  /** Default: POST. */
  readonly method?: string;
  /** The body, as JSON. */
  readonly json?: unknown;
  /** Delays the first attempt. Unlike a timer of your own, this keeps the system from counting as quiet. */
  readonly delayMs?: number;
  /** It follows the handler's previous webhook, and waits while a service works on another of this stand-in. */
  readonly inTurn?: boolean;
}

/** What a route of a stand-in gets beside the request. */
export interface StandInContext<Param extends string = string> {
  /** A fresh id for what this request creates, such as a charge. */
  readonly id: string;
  /** The segments of the path that the route names, as in `/charges/:charge`. */
  readonly params: Readonly<Record<Param, string>>;
  /** Calls a node of this role once the handler has returned, and repeats that until it answers 2xx. */
  readonly webhook: (role: string, path: string, init?: WebhookInit) => void;
  /**
   * Says what the request has done, if it gets a 2xx. `null`: it is no effect, as a draft is none. Otherwise
   * `harness explore` compares `values` in the table `name`, in place of the body in that of the path.
   */
  readonly countAs: (effect: { readonly name: string; readonly values: object } | null) => void;
}

/** Answers one route of a stand-in, with the standard `Request` and `Response`. */
export type StandInHandler<Param extends string = string> = (
  request: Request,
  context: StandInContext<Param>,
) => Response | Promise<Response>;

type ParamsOf<Route extends string> = string extends Route
  ? string
  : Route extends `${string}/:${infer Rest}`
    ? Rest extends `${infer Param}/${infer Tail}`
      ? Param | ParamsOf<`/${Tail}`>
      : Rest
    : never;

type Key = string | null | undefined;

/** A variable of a service. Its value is not empty. */
export interface Variable {
  readonly role: string;
  readonly name: string;
  readonly value: string;
}

/** What the routes of ready-made stand-ins get besides. */
export interface ProviderContext extends StandInContext {
  readonly variables: readonly Variable[];
  /** The same object until the system is deployed anew. `origins`: where commands reach stand-ins, by their names. */
  readonly deployment: { readonly origins: ReadonlyMap<string, string> };
  /** Waits some seconds at most until all webhooks have a 2xx. */
  readonly untilDelivered: () => Promise<void>;
  /** Makes a mail the effect of the request. */
  readonly sendMail: (mail: MailBody) => void;
  /** Is asked at each attempt to take money. True once after `declineNext`. */
  readonly mustDecline: () => boolean;
  /** Each gets what follows "the stand-in api.stripe.com". A mistake keeps the run from being valid. */
  readonly mistake: (text: string) => void;
  readonly remark: (text: string) => void;
}

/** Where the ready-made stand-in for a provider differs from a plain one. */
export interface Dialect {
  /** Its name in the registry. */
  readonly provider: string;
  /** The body of an error, as its SDKs parse it. */
  readonly errorOf: (status: number, message: string) => object;
  /** A key that was used for one path can't be used for another. */
  readonly hasOneScope?: boolean;
  /** Does a first response with this status stay that of its key? */
  readonly keeps?: (status: number) => boolean;
  readonly reusedKey?: { readonly status: number; readonly body: object };
  readonly replayHeader?: string;
  /** The role to which it sends its events. */
  readonly webhooksTo?: string | undefined;
  /** The body for a route that it lacks. Unlike a 404, this lets the caller go on to the next that it lacks. */
  readonly guess?: () => object;
  readonly takesMoney?: boolean;
}

/** The routes of an outside service, and how it recognises a repeated request. */
export interface StandIn<Route extends string = string> {
  /** The header that carries the idempotency key, or a function that finds the key. Absent: every call counts. */
  readonly idempotency?: string | ((request: Request) => Key | Promise<Key>);
  /** By method and path, such as `POST /charges/:charge/refunds`. A last segment `*` matches the rest of a path. */
  readonly routes: { readonly [One in Route]: StandInHandler<ParamsOf<One>> };
  /** Set by `mailStandIn`. Absent: HTTP. */
  readonly protocol?: 'smtp';
  /** Set by `stripeStandIn` and `providerStandIn`. */
  readonly dialect?: Dialect;
}

const example =
  "standIn({ idempotency: 'Idempotency-Key', routes: { 'POST /charges': (request, { id }) => Response.json({ id }) } })";
const isRoute = /^(?:GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS) (?=\/)(?:\/(?::\w+|(?!:)[^\s/?#*{}]*))*(?:\/\*)?$/;
const expectedRoute = "expected a method and a path without a query, such as 'GET /charges/:id'";
const expectedKey = 'expected the name of a header, or a function of the request';

const schema = z
  .strictObject(
    {
      idempotency: z.union([z.string().regex(/^[\w-]+$/, expectedKey), functionSchema], expectedKey).optional(),
      routes: z.record(z.string().regex(isRoute), functionSchema, expectedRoute),
      protocol: z.literal('smtp').optional(),
      dialect: z.looseObject({ errorOf: functionSchema }).optional(),
    },
    {
      error: ({ code }) =>
        code === 'invalid_type' ? 'expected a stand-in with `routes`, or mailStandIn()' : undefined,
    },
  )
  .refine(({ routes, protocol }) => protocol === 'smtp' || Object.keys(routes).length > 0, {
    path: ['routes'],
    error: 'expected at least one route',
  })
  .refine(({ routes, protocol }) => protocol !== 'smtp' || Object.keys(routes).length === 0, {
    path: ['routes'],
    error: 'a stand-in for mail has none',
  });

/** Resolvers answer for addresses and for `localhost` themselves, so a call of these would never reach a stand-in. */
export function isOutsideName(name: string): boolean {
  return /^[a-z\d][a-z\d_-]*(?:\.[a-z\d_-]+)*$/.test(name) && isIP(name) === 0 && !/(?:^|\.)localhost$/.test(name);
}

export const standInsSchema = z.record(
  z.string().refine(isOutsideName),
  schema,
  `expected stand-ins by host name, in lower case, without scheme or port: { 'pay.example': ${example} }`,
);

/** A small server in place of an outside service, for `standIns` of a target. See docs/guides/stand-ins.md. */
export function standIn<Route extends string>(definition: StandIn<Route>): StandIn {
  requireShape('standIn', schema, definition, example);
  return definition as StandIn;
}

/** An SMTP server in place of a mail provider, for `standIns` of a target. It accepts every login and every mail. */
export function mailStandIn(...none: readonly []): StandIn {
  requireShape('mailStandIn', z.tuple([], 'expected no options'), none, "standIns: { 'smtp.example': mailStandIn() }");
  return { protocol: 'smtp', routes: {} };
}
