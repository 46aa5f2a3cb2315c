/** Validates a user's target definition without calling its functions. */

import { z } from 'zod';
import { levels } from '../../checkers/isolation/levels.ts';
import { pipelineSettings } from '../config/index.ts';
import { functionSchema as fn } from '../user-code/index.ts';
import { durationSchema, type Workload } from '../workloads/index.ts';
import type { TargetDefinition } from './definition.ts';
import type { Known } from './known.ts';
import { type Ports, portsByName, portsSchema } from './ports.ts';
import { standInsSchema } from './stand-ins/definition.ts';

const text = z.string().min(1);
const path = z.string().regex(/^\//, "expected a path such as '/health'");
const ready = z.union([path, z.enum(['tcp', 'exit']), z.instanceof(RegExp), fn]);
const optionValue = z.union([z.string(), z.number(), z.boolean()]);
/** Also used for roles. The name of a node is part of the names of its log file and its container. */
export const nodeName = z.string().regex(/^[A-Za-z0-9][\w.-]*$/, 'expected letters, digits and . _ -');

const coreFields = {
  name: text,
  description: text.optional(),
  files: z.array(text).optional(),
  project: z.looseObject({ files: z.array(text), variablesOf: fn }, 'expected what compose() returns').optional(),
  cluster: z.strictObject({ without: z.array(text) }, 'expected what kubernetes() returns').optional(),
  services: fn.optional(),
  standIns: standInsSchema.optional(),
  options: z
    .record(
      z.string(),
      z.strictObject({
        default: optionValue,
        description: z.string(),
        values: z.array(text).min(1).optional(),
        under: z.record(z.string(), optionValue).optional(),
      }),
    )
    .optional(),
  settings: z.array(z.enum(pipelineSettings)).optional(),
  nodes: z.union(
    [z.record(nodeName, z.int().min(1)), fn],
    'expected a function, or the number of nodes of each role: { store: 3 }',
  ),
  calls: z
    .union([z.record(text, z.array(text)), fn], "expected a function, or roles by role: { api: ['store'] }")
    .optional(),
  clientRole: text.optional(),
  requests: z.record(text, fn).optional(),
  client: z
    .looseObject(
      { connect: fn, close: fn.optional() },
      'expected a client such as postgres({ … }), or { connect, close } of your own',
    )
    .optional(),
  operations: z.record(text, fn).optional(),
  setup: fn.optional(),
  teardown: fn.optional(),
  ports: portsSchema.optional(),
  prepare: fn.optional(),
  versions: z.array(text).min(2, 'expected at least two versions').optional(),
  membership: z
    .strictObject(
      { members: fn, leave: fn, join: fn },
      'expected three functions: { members(others), leave(node, others), join(node, others) }',
    )
    .optional(),
  start: fn,
  ready: z
    .union(
      [ready, z.record(text, ready)],
      "expected a path such as '/health', 'tcp', a pattern of the log, or a function; or one of these for each role",
    )
    .optional(),
  readyWithinMs: z.int().min(1).max(3_600_000).optional(),
  work: z.record(text, fn).optional(),
  classify: fn.optional(),
  headerNames: z.record(z.string(), text).optional(),
  parseLog: fn.optional(),
  metricsPath: path.optional(),
  clock: fn.optional(),
  nodeFaults: fn.optional(),
  replicaRole: text.optional(),
  sometimes: z.array(text).optional(),
  isolation: z.enum(levels).optional(),
  delivers: z.enum(['exactly-once', 'at-least-once']).optional(),
  readsMayLag: z.boolean().optional(),
  horizon: durationSchema.optional(),
  background: z.array(text).optional(),
  leader: fn.optional(),
  preflight: fn.optional(),
  unrest: fn.optional(),
  keysOfInterest: fn.optional(),
  finalReads: fn.optional(),
} satisfies Record<keyof TargetDefinition, z.ZodType>;

const coreSchema = z.object(coreFields);
type Read = z.infer<typeof coreSchema>;

/** Returns the first problem in one line; `undefined` when the definition is valid. */
export function problemIn(
  definition: unknown,
  { workloads, targetFields, protocols }: Pick<Known, 'workloads' | 'targetFields' | 'protocols'>,
): string | undefined {
  const { data, error } = z.strictObject({ ...coreFields, ...targetFields }).safeParse(definition);
  const issue = error?.issues[0];
  if (issue !== undefined)
    return [...(issue.path.length === 0 ? [] : [issue.path.join('.')]), issue.message].join(': ');
  return data === undefined
    ? undefined
    : (unknownRoleIn(data as Read) ??
        jobWithoutServicesIn(data as Read) ??
        unknownProtocolIn(data as Read, protocols) ??
        unknownOperationIn(data as Read, workloads));
}

/**
 * Finds a role without nodes: requests to it would have no receiver. Roles that functions return are not checked here.
 */
function unknownRoleIn({
  nodes,
  calls = {},
  ports = {},
  standIns = {},
  ready: readiness,
  clientRole,
  replicaRole,
}: Read): string | undefined {
  const several = typeof nodes === 'function' || Object.keys(nodes).length > 1;
  if (several && clientRole === undefined) return 'clientRole is missing: which role do clients call?';
  if (typeof nodes === 'function') return undefined;
  const called =
    typeof calls === 'function'
      ? []
      : Object.entries(calls).flatMap(([caller, callees]) => [
          caller,
          ...callees.filter((callee) => !Object.hasOwn(standIns, callee)),
        ]);
  const unknown = [
    ...(clientRole === undefined ? [] : [clientRole]),
    ...(replicaRole === undefined ? [] : [replicaRole]),
    ...called,
    ...Object.keys(ports),
    ...(typeof readiness === 'object' ? Object.keys(readiness) : []),
  ].find((role) => !Object.hasOwn(nodes, role));
  return unknown === undefined
    ? undefined
    : `there are no nodes of the role ${unknown}, only of ${Object.keys(nodes).join(', ')}`;
}

function jobWithoutServicesIn({ ready: signs, services }: Read): string | undefined {
  const all: readonly unknown[] = typeof signs === 'object' ? Object.values(signs) : [signs];
  return services === undefined && all.includes('exit') ? "ready: 'exit' is only for services of compose()" : undefined;
}

function unknownProtocolIn({ ports = {} }: Read, protocols: Known['protocols']): string | undefined {
  const used = Object.values(ports).flatMap((ofRole) =>
    Object.values(portsByName(ofRole as Ports)).map(({ protocol }) => protocol),
  );
  const unknown = used.find((name) => name !== undefined && !protocols.some((protocol) => protocol.name === name));
  return unknown === undefined
    ? undefined
    : `ports: there is no protocol ${unknown}, only ${protocols.map(({ name }) => name).join(', ')}`;
}

/**
 * Finds a request or an operation that no workload uses. Otherwise a spelling mistake would silently remove an
 * operation from the load.
 */
function unknownOperationIn(
  { requests = {}, operations = {} }: Read,
  workloads: readonly Workload[],
): string | undefined {
  const known = [...new Set(workloads.flatMap(({ functions }) => Object.keys(functions)))];
  for (const [property, functions] of Object.entries({ requests, operations })) {
    const unknown = Object.keys(functions).find((name) => !known.includes(name));
    if (unknown !== undefined) return `${property}: no workload has a function ${unknown}, only ${known.join(', ')}`;
  }
  return undefined;
}
