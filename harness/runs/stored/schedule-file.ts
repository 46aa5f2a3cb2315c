/** Reads and writes `schedule.json`, the planned faults of a run. Another run can inject the same faults from it. */

import { writeFileSync } from 'node:fs';
import { z } from 'zod';
import type { Secrets } from '../../../core/secrets/index.ts';
import { FileTooLargeError, readUserFile } from '../../../core/util/user-file.ts';
import type { Nemesis, PlannedFault, SchedulePlan } from '../../../nemesis/index.ts';
import { type ScheduleSettings, UsageError } from '../../config/index.ts';
import type { Registry } from '../registry.ts';

export interface SavedSchedule {
  readonly seed: number;
  readonly plan: SchedulePlan;
}

const ms = z.number().min(0);
const faultSchema = z.strictObject({
  id: z.string().min(1),
  nemesis: z.string().min(1),
  atMs: ms,
  options: z.record(z.string(), z.union([z.string(), z.number(), z.boolean()])),
  trial: z.string().min(1).exactOptional(),
  number: z.int().min(0).exactOptional(),
  pick: z
    .strictObject({
      failure: z.string(),
      from: z.string().min(1),
      to: z.string().min(1),
      request: z.string(),
      poll: z.string().exactOptional(),
    })
    .exactOptional(),
});
const scheduleSchema = z.strictObject({
  schemaVersion: z.literal(1),
  seed: z.int().min(0),
  warmUpMs: ms,
  cleanBeforeMs: ms,
  faultsMs: ms,
  cleanAfterMs: ms,
  faults: z.array(faultSchema),
});

export function scheduleText({ seed, plan }: SavedSchedule): string {
  return `${JSON.stringify({ schemaVersion: 1, seed, ...plan }, undefined, 2)}\n`;
}

/** Names of requests may have secrets. A replay finds its requests by the masks, which are the same in every run. */
export function writeSchedule(file: string, { seed, plan }: SavedSchedule, secrets: Secrets): void {
  const faults = plan.faults.map((fault) => withRequests(fault, (name) => secrets.storedValues(name)));
  writeFileSync(file, scheduleText({ seed, plan: { ...plan, faults } }));
}

/** Call it once the nodes have started, when all secrets are known. */
export const withRealRequests = (fault: PlannedFault, { known }: Secrets): PlannedFault =>
  withRequests(fault, (name) =>
    known.entries().reduce((text, [value, mask]) => text.replaceAll(mask, () => value), name),
  );

function withRequests(fault: PlannedFault, change: (name: string) => string): PlannedFault {
  const { trial, pick } = fault;
  return {
    ...fault,
    ...(trial && { trial: change(trial) }),
    ...(pick && { pick: { ...pick, request: change(pick.request) } }),
  };
}

/** Throws a `UsageError` when the file doesn't exist, or when it contains no valid schedule. */
export function readSchedule(file: string, known: Pick<Registry, 'nemeses' | 'pickableFailures'>): SavedSchedule {
  const text = textOf(file);
  let read: z.infer<typeof scheduleSchema>;
  try {
    read = scheduleSchema.parse(JSON.parse(text));
  } catch (cause) {
    const reason =
      cause instanceof z.ZodError ? z.prettifyError(cause).split('\n').slice(0, 2).join(' ') : (cause as Error).message;
    throw refusal(file, reason, { cause });
  }
  const { schemaVersion: _, seed, ...plan } = read;
  const problem = problemOf(plan, known.nemeses) ?? unknownPickIn(plan, known.pickableFailures);
  if (problem !== undefined) throw refusal(file, problem);
  return { seed, plan };
}

/** The settings that a configuration takes from a schedule. The length of the load is the sum of its windows. */
export function scheduleSettings({ seed, plan }: SavedSchedule): ScheduleSettings {
  const nemeses = [...new Set(plan.faults.map(({ nemesis }) => nemesis))];
  return { seed, timeMs: lengthMs(plan), nemeses: nemeses.length === 0 ? ['none'] : nemeses };
}

export function lengthMs({ warmUpMs, cleanBeforeMs, faultsMs, cleanAfterMs }: SchedulePlan): number {
  return Math.max(1, Math.round(warmUpMs + cleanBeforeMs + faultsMs + cleanAfterMs));
}

function unknownPickIn({ faults }: SchedulePlan, failures: readonly string[]): string | undefined {
  const fault = faults.find(({ pick }) => pick !== undefined && !failures.includes(pick.failure));
  return fault && `pick.failure of ${fault.id} is ${fault.pick?.failure}, which is none of ${failures.join(', ')}`;
}

function textOf(file: string): string {
  try {
    return readUserFile(file, 'schedule');
  } catch (cause) {
    if (cause instanceof FileTooLargeError) throw refusal(file, cause.message, { cause });
    throw new UsageError(
      {
        code: 'schedule-not-found',
        happened: `there is no schedule at ${file}`,
        expected: 'the schedule.json of a run',
        advice: 'harness test, which leaves runs/latest/schedule.json, or --dry-run --json, which prints one',
      },
      { cause },
    );
  }
}

function refusal(file: string, reason: string, options?: ErrorOptions): UsageError {
  return new UsageError(
    {
      code: 'schedule-unreadable',
      happened: `${file} is not a valid schedule: ${reason}`,
      expected: 'a schedule.json of this version',
    },
    options,
  );
}

function problemOf({ faults, faultsMs }: SchedulePlan, known: readonly Nemesis[]): string | undefined {
  const ids = new Set<string>();
  for (const { id, nemesis: name, atMs, options, number, pick } of faults) {
    if (ids.has(id)) return `two faults have the id ${id}`;
    ids.add(id);
    if (atMs > faultsMs) return `${id} begins after the end of the fault window (${faultsMs} ms)`;
    const nemesis = known.find((candidate) => candidate.name === name);
    if (nemesis === undefined) return `${id} has the nemesis ${name}, which does not exist`;
    if ((number ?? pick) !== undefined && nemesis.plan === undefined) return `${id}: ${name} picks no request`;
    for (const [option, value] of Object.entries(options)) {
      const definition = Object.hasOwn(nemesis.options, option) ? nemesis.options[option] : undefined;
      if (definition === undefined) return `${id}: ${name} has no option ${option}`;
      if (typeof definition.default !== typeof value) return `${id}: ${option} is not a ${typeof definition.default}`;
    }
  }
  return undefined;
}
