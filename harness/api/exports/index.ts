/**
 * `seamproof`: defines targets, journeys, workloads, checkers and faults, and runs them. A file given as `--target` or
 * `--use` exports what these functions return; its default export is the target. Released names must not change.
 */

import { z } from 'zod';
import { type CheckerDefinition, checkerFrom } from '../../../checkers/define.ts';
import type { Checker } from '../../../checkers/index.ts';
import type { FencingTarget } from '../../../core/contracts/fencing.ts';
import type { OrdersTarget } from '../../../core/contracts/orders.ts';
import type { RetriesTarget } from '../../../core/contracts/retries.ts';
import { type NemesisDefinition, nemesisFrom } from '../../../nemesis/define.ts';
import type { Nemesis } from '../../../nemesis/index.ts';
import type { TargetDefinition as CoreDefinition } from '../../system/definition.ts';
import { type ShopDescription as ShopWith, shop as shopWith } from '../../system/orders/shop.ts';
import { functionSchema, nameSchema, requireShape, sentenceSchema } from '../../user-code/definition-problem.ts';
import { marked } from '../../user-code/definitions.ts';
import type { Request, Requests } from '../../workloads/client/http1/index.ts';
import type { ClientPlace, OwnClient } from '../../workloads/client/index.ts';
import type { Journey } from '../../workloads/journeys/definition.ts';
import { refuseWrongJourney } from '../../workloads/journeys/problem-in.ts';
import { type WorkloadDefinition, workloadFrom } from '../../workloads/kinds/define.ts';
import type { Workload } from '../../workloads/kinds/index.ts';
import { refuseWrongWorkload } from '../../workloads/kinds/problem-in.ts';
import type { Naming } from '../caller/types.ts';
import type { TargetDefinition as ReleasedDefinition } from './target.ts';

export type { CheckedEvidence, CheckerDefinition, Judged, Violation } from '../../../checkers/define.ts';
export type { Mail } from '../../../core/evidence/mails.ts';
export type { StepOutcome } from '../../../core/evidence/steps.ts';
export type { InjectContext, NemesisDefinition } from '../../../nemesis/define.ts';
export { defineConfig } from '../../config/define-config.ts';
export { type ApplicationOptions, application } from '../../system/application/index.ts';
export { type ComposeOptions, compose } from '../../system/compose/index.ts';
export { type KubernetesOptions, kubernetes } from '../../system/kubernetes.ts';
export type { Rows } from '../../system/orders/records.ts';
export {
  mailStandIn,
  type StandIn,
  type StandInContext,
  type StandInHandler,
  standIn,
  type WebhookInit,
} from '../../system/stand-ins/definition.ts';
export type {
  CallContext,
  ClientPlace,
  InitialState,
  OwnClient,
  OwnOperation,
  OwnOperations,
  PerformOperation,
  WorkloadCalls,
} from '../../workloads/client/index.ts';
export {
  type Isolation,
  type Postgres,
  type PostgresOptions,
  postgres,
} from '../../workloads/client/postgres/index.ts';
export { postgresRows } from '../../workloads/client/postgres/rows.ts';
export { type Redis, type RedisOptions, redis } from '../../workloads/client/redis/index.ts';
export { refused } from '../../workloads/client/refusal.ts';
export type {
  CheckAllContext,
  CheckContext,
  FetchOptions,
  Journey,
  JourneyOutcome,
  PreparedActor,
  PublishedMessage,
  RunContext,
  StandInEffect,
} from '../../workloads/journeys/definition.ts';
export type { LastOutcome, NextContext, OperationRules, WorkloadDefinition } from '../../workloads/kinds/define.ts';
export type { LastOperation, NextOperation } from '../../workloads/kinds/next-operation.ts';
export { explore, run, start } from '../caller/index.ts';
export type { RunReport } from '../caller/messages.ts';
export type {
  CommandOptions,
  ExploreOptions,
  Fault,
  HeldRequest,
  Link,
  RaceOptions,
  RunOptions,
  StartOptions,
  System,
  SystemUnderTest,
} from '../caller/types.ts';
export { always, sometimes } from './assertions.ts';

const checkerSchema = z.strictObject({
  name: nameSchema,
  question: sentenceSchema,
  workloads: z.array(z.string()).optional(),
  check: functionSchema,
});
const checkerExample =
  "defineChecker({ name: 'seats', question: 'Was every seat sold once?', check: ({ calls }) => ({ examined: calls.length, violations: [] }) })";

const nemesisSchema = z.strictObject({
  name: nameSchema,
  description: sentenceSchema,
  provenBy: sentenceSchema,
  options: z
    .record(
      z.string(),
      z.strictObject(
        { default: z.union([z.string(), z.number(), z.boolean()]), description: sentenceSchema },
        "expected { default: 1000, description: 'how long, in milliseconds' }",
      ),
    )
    .optional(),
  typicalDurationMs: z.number().positive().optional(),
  once: z.literal(true).optional(),
  inject: functionSchema,
});
const nemesisExample =
  "defineNemesis({ name: 'flush', description: 'Empties the cache.', provenBy: 'its size', inject: async ({ hit, prove }) => { … } })";

/**
 * The system under test. Most properties are optional. A run that needs a missing one is refused before anything
 * starts.
 */
export interface TargetDefinition<Session = ClientPlace>
  extends Omit<CoreDefinition<Session>, 'requests' | 'finalReads'>,
    FencingTarget,
    OrdersTarget,
    RetriesTarget {
  /**
   * Converts the operations of a workload to HTTP requests. For other protocols, and for more than one request, see
   * `operations`.
   */
  readonly requests?: Requests;
  /** Reads the final state once the target is quiet. See docs/reference/target.md. */
  readonly finalReads?: ReleasedDefinition['finalReads'];
}

/**
 * Describes the system under test. `Session` is what its `client` opens; without one, operations get the address of a
 * node.
 */
export function defineTarget<Session = ClientPlace, Nodes = unknown, StandIns = unknown>(
  definition: TargetDefinition<Session> & { readonly nodes: Nodes; readonly standIns?: StandIns },
): TargetDefinition<Session> &
  Naming<
    [keyof Nodes] extends [never] ? string : keyof Nodes & string,
    unknown extends Nodes ? string : keyof StandIns & string
  > {
  return definition;
}

/** The argument of `shop`: how your API places and reads orders, and where their records are. */
export type ShopDescription = ShopWith<Request>;

/**
 * The parts of a target that the workload `orders` and its checkers need, from a description of your shop. See
 * docs/reference/target.md.
 */
export function shop(
  description: ShopDescription,
): Required<Pick<TargetDefinition, 'requests' | 'classify' | 'preflight' | 'unrest' | 'finalReads' | 'orders'>> {
  return shopWith(description);
}

/** A client for any protocol, which several targets can use. */
export function defineClient<Session>(client: OwnClient<Session>): OwnClient<Session> {
  return client;
}

/**
 * What one customer does, and what must be true afterwards. Export it beside the target. See docs/guides/journeys.md.
 */
export function defineJourney<Result = void>(definition: Journey<Result>): Journey<Result> {
  refuseWrongJourney(definition);
  return marked('journey', { ...definition });
}

/** Which operations clients perform, and how often. */
export function defineWorkload(definition: WorkloadDefinition): Workload {
  refuseWrongWorkload(definition);
  return marked('workload', workloadFrom(definition));
}

/** A promise of your own, and how to find out whether it was kept. */
export function defineChecker(definition: CheckerDefinition): Checker {
  requireShape('defineChecker', checkerSchema, definition, checkerExample);
  return marked('checker', checkerFrom(definition));
}

/** A fault of your own. */
export function defineNemesis(definition: NemesisDefinition): Nemesis {
  requireShape('defineNemesis', nemesisSchema, definition, nemesisExample);
  return marked('nemesis', nemesisFrom(definition));
}
export { providerStandIn } from '../../system/stand-ins/providers/index.ts';
export { type StripeOptions, stripeStandIn } from '../../system/stand-ins/stripe/index.ts';
