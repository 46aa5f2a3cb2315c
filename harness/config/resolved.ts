/**
 * The complete configuration of a run, with a value for every setting. `run.json` stores it, and a replay reads it from
 * there.
 */
import { z } from 'zod';
import { arrivalPatterns } from '../../core/contracts/arrivals.ts';
import { sshSchema } from '../../core/contracts/ssh.ts';
import { defaults } from './defaults.ts';
import { longestDurationMs } from './duration.ts';

const name = z.string().min(1);
const durationMs = z.int().min(1).max(longestDurationMs);
const count = z.int().min(1);

export const nemesisChoiceSchema = z
  .strictObject({ name, options: z.record(z.string(), z.union([z.string(), z.number(), z.boolean()])).readonly() })
  .readonly();

/** The flags from which a target is generated, for a command without a target file. */
export const discoverySchema = z.strictObject({
  /** Options of `compose()` in that target. */
  without: z.array(z.string()).exactOptional(),
  mayReach: z.array(z.string()).exactOptional(),
  mountAsIs: z.array(z.string()).exactOptional(),
  /** Options of `application()` in that target. */
  start: z.array(z.string()).exactOptional(),
  prepare: z.string().exactOptional(),
  stripeWebhook: z.string().exactOptional(),
});
export type Discovery = z.infer<typeof discoverySchema>;

/** The Zod schema of a `ResolvedConfig`. */
export const resolvedConfigSchema = z
  .strictObject({
    /** Name of the target, or the path of its file. */
    target: name,
    /** Files with workloads, checkers and faults of the user's own. Absent: none besides the target's. */
    use: z.array(name).min(1).readonly().exactOptional(),
    workload: name,
    /** The program that is one customer, with its arguments. `workload` is then `command`. */
    command: z.array(z.string()).min(1).readonly().exactOptional(),
    /** Each of these names is one journey of the command. */
    test: z.array(z.string()).readonly().exactOptional(),
    /** File that lists accepted endings and ignored tables. Absent: the usual file. */
    acceptFile: name.exactOptional(),
    /** Paths that are read after each trial of the command, with spaces between them. */
    invariants: name.exactOptional(),
    readBack: name.exactOptional(),
    /** The data of well-known job queues and web frameworks are compared like any others. */
    compareLibraries: z.literal(true).exactOptional(),
    /** It may age the data of databases that the run did not start. */
    allowWrites: z.literal(true).exactOptional(),
    /** A shell command that renews a system which the run did not start. */
    reset: name.exactOptional(),
    /** It kills stores and brokers that the run did not start. */
    killStores: z.literal(true).exactOptional(),
    /** It kills nodes also where each restart takes longer than the last. */
    crashPoints: z.literal(true).exactOptional(),
    /** `--no-lines`: the services load no hook that finds lines of code. */
    findsLines: z.literal(false).exactOptional(),
    /** Present if `target` was generated from the working directory, with these flags. */
    discovery: discoverySchema.exactOptional(),
    /** Nemeses that inject faults, each with all its options. */
    nemeses: z.array(nemesisChoiceSchema).min(1).readonly(),
    /** Length of the load, including the clean windows before and after the faults. */
    timeMs: durationMs,
    /** `--nemesis all` has chosen its members as `nemeses`. */
    isAll: z.literal(true).exactOptional(),
    /** `--nemesis explore`: each failure at each request, for one customer at a time, and no load. */
    isExploration: z.literal(true).exactOptional(),
    /** No time was given, so a plan of faults decides the length of the load. */
    isTimeOpen: z.literal(true).exactOptional(),
    /** How long the run may take beyond `timeMs`, or in all if the time is open. Absent: it has no limit. */
    budgetMs: durationMs.exactOptional(),
    /** `false`: no timestamps are set back, and no lease is ended early. */
    ages: z.literal(false).exactOptional(),
    /** Texts in the names of the plan's faults that choose them, or leave them out. */
    only: z.array(name).min(1).readonly().exactOptional(),
    skip: z.array(name).min(1).readonly().exactOptional(),
    /** How many copies of the system share the plan. Absent: as many as fit. */
    lanes: count.exactOptional(),
    /** It makes only this part of the plan. */
    shard: z.strictObject({ index: count, of: count }).exactOptional(),
    /** A revision of git. Only the faults at what has changed since must be made. */
    changed: name.exactOptional(),
    /** The directory of an earlier run. What is new since comes first. */
    since: name.exactOptional(),
    /** It only tells whether these findings of the run in that directory are fixed. */
    recheck: z.strictObject({ run: name, ids: z.array(name).readonly() }).exactOptional(),
    /** Operations per second. Absent: the default of the workload. */
    rate: z.number().positive().exactOptional(),
    /** Absent: `poisson`, whatever the workload. */
    arrivals: z.enum(arrivalPatterns).exactOptional(),
    /** Number of logical clients. Absent: the default of the workload. */
    concurrency: count.exactOptional(),
    /** How long a client waits for an operation. Absent: the default of the workload. */
    opDeadlineMs: durationMs.exactOptional(),
    /** How long the target may take after the load to serve its clients again. Absent: the default. */
    horizonMs: durationMs.exactOptional(),
    recoverWithinMs: durationMs.exactOptional(),
    seed: z.int().min(0),
    /** Schedule file with the faults to inject. Absent: the run plans its faults from the seed. */
    schedule: name.exactOptional(),
    /** How many times to run the same schedule, and whether to continue after a failure. */
    repeat: count.default(1),
    keepGoing: z.boolean().default(false),
    /** Whether to repeat the faults against the same target with unlimited retries, for comparison. */
    control: z.boolean().default(false),
    /** Stop the load at the first violation that can be seen while it runs. */
    failFast: z.boolean(),
    driver: name,
    /** Settings that the user has given, and that the command to run again thus keeps even at their defaults. */
    named: z.array(name).min(1).readonly().exactOptional(),
    /** Hosts for the driver ssh, and how to log in to them. */
    ssh: sshSchema.exactOptional(),
    bug: name.exactOptional(),
    /** Checkers to use. Absent: those of the workload and the nemeses. */
    checkers: z.array(name).min(1).readonly().exactOptional(),
    replicas: count,
    readQuorum: count,
    writeQuorum: count,
    leaseMs: durationMs,
    inventoryConsistency: z.enum(['linearizable', 'eventual']).default('linearizable'),
    /** Options that the target is started with. Only those that differ from the target's defaults. */
    targetOptions: z
      .record(z.string(), z.union([z.string(), z.number(), z.boolean()]))
      .readonly()
      .default({}),
    /** By role, how many nodes it has, whatever the target says. */
    scale: z.record(name, count).readonly().exactOptional(),
    /** Limits on metrics, written as `parseThreshold` reads them. */
    thresholds: z.array(name).readonly().default([]),
    reporters: z.array(name).readonly(),
    json: z.boolean(),
    quiet: z.boolean(),
    verbose: z.boolean(),
    allowUnknown: z.boolean(),
    runsDirectory: name,
    /** Folder of the run inside `runsDirectory`. */
    name,
    /** Average time from one fault to the next. Absent: the default of the nemesis. */
    nemesisIntervalMs: durationMs.exactOptional(),
    /** Whether nodes on this machine have networks of their own. Absent: if the target names its ports. */
    network: z.enum(['own', 'shared']).exactOptional(),
    /** First port for the nodes. Absent: the harness finds free ports. */
    basePort: z.int().min(1_024).max(65_000).exactOptional(),
    /**
     * Running containers to test: a compose project, or a label as `key=value`. Absent: the harness starts the nodes.
     */
    attach: name.exactOptional(),
    /** For the driver kubernetes: the context of kubectl, and the image of the agents. */
    kubeContext: name.exactOptional(),
    kubeImage: name.exactOptional(),
    /** Base image for nodes in containers. Absent: `seamproof-base` if it exists, else an official Node.js image. */
    dockerBase: name.exactOptional(),
    /** Limits of a node in a container. */
    nodeMemoryMb: count.default(defaults.nodeMemoryMb),
    nodeCpus: z.number().positive().default(defaults.nodeCpus),
  })
  .readonly();

/** A nemesis that a run uses, with its options. */
export type NemesisChoice = z.infer<typeof nemesisChoiceSchema>;
/** The settings of a run, validated and with defaults filled in. */
export type ResolvedConfig = z.infer<typeof resolvedConfigSchema>;
