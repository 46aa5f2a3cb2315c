/** Fills in the defaults of a user's target definition. */
import { z } from 'zod';
import { defaultHeaderNames } from '../../core/contracts/headers.ts';
import type { Classify } from '../../core/contracts/links.ts';
import { requestKinds } from '../../core/evidence/index.ts';
import { defined } from '../../core/util/defined.ts';
import { UsageError } from '../config/index.ts';
import type { TargetConventions } from './conventions.ts';
import type { GivenCommand, StartOptions, TargetDefinition } from './definition.ts';
import { optionValuesOf } from './option-values.ts';
import { nodeName } from './problem-in.ts';
import { isReady, usualSign } from './readiness.ts';
import type { DeploymentOptions, ReadySign, StartCommand, Target, TargetNode } from './target.ts';

const nodesSchema = z.array(z.looseObject({ name: nodeName, role: z.string() }), 'expected a list of nodes').min(1);
const rolesSchema = z.array(z.string(), 'expected a list of roles');
const commandSchema = z.looseObject(
  { argv: z.array(z.string()).min(1), env: z.record(z.string(), z.string()) },
  'expected { argv, env } that contain only strings',
);

export function completeTarget(definition: TargetDefinition, conventions: TargetConventions): Target {
  const { prepare, ...rest } = definition;
  const { name, nodes, calls = {}, ready, start, settings = [], leader } = rest;
  const clientRole = definition.clientRole ?? Object.keys(nodes)[0] ?? '';
  const performsItself = definition.client !== undefined || definition.operations !== undefined;
  const complete = (given: DeploymentOptions): StartOptions => ({
    ...defined({ version: definition.versions?.[0] }),
    ...given,
    targetOptions: optionValuesOf(definition, given.targetOptions),
  });
  const signOf = (role: string): ReadySign | undefined =>
    typeof ready === 'object' && !(ready instanceof RegExp) ? ready[role] : ready;
  return {
    files: [],
    parseLog: () => undefined,
    replicaRole: clientRole,
    unrest: () => Promise.resolve(undefined),
    keysOfInterest: () => [],
    requests: performsItself ? {} : conventions.requests,
    ...(performsItself || definition.requests !== undefined
      ? {}
      : defined({ requestsByWorkload: conventions.requestsByWorkload })),
    ...defined({ isolation: definition.client?.isolation }),
    ...rest,
    clientRole,
    ...(definition.classify === undefined
      ? {}
      : { classify: withSteps(definition.classify, definition.headerNames, conventions) }),
    description: definition.description ?? `The target ${name}.`,
    settings: leader === undefined ? settings : [...new Set([...settings, 'lease' as const])],
    nodes:
      typeof nodes === 'function'
        ? (given) => resultOf(name, 'nodes', nodesSchema, () => nodes(given))
        : () => nodesOf(nodes),
    calls:
      typeof calls === 'function'
        ? (role) => resultOf(name, 'calls', rolesSchema, () => calls(role))
        : (role) => calls[role] ?? [],
    start: (node, placement, given) =>
      resultOf(name, 'start', commandSchema, () => withEnvironment(start(node, placement, complete(given)))),
    ...(prepare === undefined
      ? {}
      : {
          prepare: (node, placement, given) =>
            resultOf(name, 'prepare', commandSchema.optional(), () =>
              withEnvironment(prepare(node, placement, complete(given))),
            ),
        }),
    signOf,
    ready: (node, url, signal) => {
      const ports = definition.ports?.[node.role];
      // Nothing says what the port of a service speaks.
      const sign = signOf(node.role) ?? (definition.services === undefined ? usualSign(ports) : ports && 'tcp');
      if (typeof sign === 'function') return sign(node, url, signal);
      return typeof sign === 'string' && sign !== 'exit' ? isReady(url, sign, signal) : Promise.resolve(true);
    },
  };
}

/** A function of a user can return anything, which is checked later. */
function withEnvironment<Command extends GivenCommand | undefined>(
  command: Command,
): StartCommand | Extract<Command, undefined> {
  return typeof command === 'object' && (command as GivenCommand | null) !== null
    ? { env: {}, ...command }
    : (command as Extract<Command, undefined>);
}

/** Adds the step of each effect when the target's own function doesn't return one. */
function withSteps(classify: Classify, headerNames: Target['headerNames'], { stepOf }: TargetConventions): Classify {
  const { idempotencyKey } = { ...defaultHeaderNames, ...headerNames };
  return (method, path, headers) => {
    const record = classify(method, path, headers);
    const step =
      record.kind === requestKinds.effect && record.step === undefined
        ? stepOf(path, headers[idempotencyKey.toLowerCase()])
        : undefined;
    return step === undefined ? record : { ...record, step };
  };
}

/**
 * Calls a function of the target and validates its result. The message of an error says that the mistake is in the
 * target.
 */
function resultOf<Result>(
  target: string,
  part: 'nodes' | 'calls' | 'prepare' | 'start',
  schema: z.ZodType<Result>,
  run: () => Result,
): Result {
  try {
    return schema.parse(run());
  } catch (cause) {
    const issue = cause instanceof z.ZodError ? cause.issues[0] : undefined;
    const reason = issue === undefined ? String(cause) : [...issue.path, issue.message].join(': ');
    throw new UsageError(
      {
        code: 'target-file-unreadable',
        happened: `\`${part}\` of the target ${target} ${issue === undefined ? 'threw' : 'returned an invalid result'}: ${reason}`,
        advice: 'docs/reference/target.md, which explains each part',
      },
      { cause },
    );
  }
}

function nodesOf(counts: Readonly<Record<string, number>>): readonly TargetNode[] {
  return Object.entries(counts).flatMap(([role, count]) =>
    Array.from({ length: count }, (_, index) => ({ name: `${role}-${index + 1}`, role })),
  );
}
