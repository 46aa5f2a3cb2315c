/**
 * The table of all settings of a run. The key is the name in `harness.config.ts`; the flag (`--read-quorum`) and the
 * environment variable (`SEAMPROOF_READ_QUORUM`) are derived from it. To add a setting, add an entry here and a field
 * in `resolved.ts`.
 */
import { z } from 'zod';
import { arrivalPatterns } from '../../core/contracts/arrivals.ts';
import { duration, list, onOff, path, positiveNumber, text, wholeNumber } from './setting-kinds.ts';
import { thresholdSyntax } from './thresholds/index.ts';

/** The headings under which the help lists settings. */
export const settingGroups = [
  'What is tested',
  'Faults',
  'Load',
  'Target settings',
  'Containers',
  'Hosts',
  'Repetition',
  'Results',
] as const;

/** How one setting is parsed, and shown in the help. */
export interface Setting {
  readonly group: (typeof settingGroups)[number];
  /** Kind of the flag on the command line. A `list` can be given several times. */
  readonly kind: 'switch' | 'value' | 'list';
  /** Describes the value in the help: `--time <duration>`. */
  readonly placeholder?: string;
  readonly description: string;
  /**
   * The default as the help shows it. The value itself is in `resolve.ts`, because some defaults depend on other
   * settings.
   */
  readonly defaultText?: string;
  /** Accepts values from a file and text from flags and environment variables. Returns the normalized value. */
  readonly schema: z.ZodType;
  /** Says in words what the schema accepts, for error messages. */
  readonly expected: string;
}

const optionValue = z.union([z.string(), z.number(), z.boolean()]);
const nemesisItem = z.union([
  z.string(),
  z.strictObject({ name: text, options: z.record(z.string(), optionValue).optional() }),
]);
const nemesisList = z
  .union([z.string().transform((item) => [item]), z.array(nemesisItem)])
  .pipe(z.array(nemesisItem).min(1));

/** In a file, limits can also be grouped by metric: `{ quorum_write_seconds: ['p(99)<0.2'] }`. */
const thresholdList = z.union([
  list,
  z
    .record(z.string(), list)
    .transform((limits) => Object.entries(limits).flatMap(([metric, all]) => all.map((limit) => `${metric}:${limit}`))),
]);

const largestScale = 20;
const countsByRole = list
  .transform((items): unknown => items.map((item) => item.split('=')))
  .pipe(z.array(z.tuple([text.refine((role) => role !== '__proto__'), wholeNumber(1, largestScale).schema])))
  .refine((pairs) => new Map(pairs).size === pairs.length)
  .transform((pairs) => Object.fromEntries(pairs));

const largestReplicas = 15;
const runNamePattern = /^[A-Za-z0-9][A-Za-z0-9._+-]{0,99}$/;

/** Each `Setting` by its key. */
export const settings = {
  target: {
    group: 'What is tested',
    kind: 'value',
    placeholder: 'name|file',
    description:
      'System to test: a name from `harness list targets`, or the path of a file that describes your own (./target.ts)',
    defaultText: 'reference',
    schema: text,
    expected: 'a name from `harness list targets`, or the path of a file',
  },
  workload: {
    group: 'What is tested',
    kind: 'value',
    placeholder: 'name',
    description: 'Kind of operations that the clients perform, or a journey; see `harness list workloads`',
    defaultText: 'orders',
    schema: text,
    expected: 'a name from `harness list workloads`',
  },
  use: {
    group: 'What is tested',
    kind: 'list',
    placeholder: 'files',
    description: 'Files that define workloads, checkers or faults of your own, separated by commas',
    schema: list,
    expected: 'paths of files, separated by commas',
  },
  bug: {
    group: 'What is tested',
    kind: 'value',
    placeholder: 'name',
    description:
      'Turn on a bug in the reference pipeline, to see whether a checker finds it; without --nemesis, the faults are ones that show the bug',
    schema: text,
    expected: 'a name from `harness list bugs`',
  },
  checkers: {
    group: 'What is tested',
    kind: 'list',
    placeholder: 'names',
    description: 'Use only these checkers, separated by commas',
    defaultText: 'all; only those that the run exercises count',
    schema: list,
    expected: 'names from `harness list checkers`, separated by commas',
  },
  nemesis: {
    group: 'Faults',
    kind: 'list',
    placeholder: 'names',
    description:
      'Kinds of faults to inject, separated by commas, or a whole plan: all or explore. An option follows a colon, as in pause-leader:hold=8s',
    defaultText: 'all with a command, and otherwise none',
    schema: nemesisList,
    expected: 'names from `harness list nemeses`, such as pause-leader or pause-leader:hold=8s',
  },
  nemesisTargets: {
    group: 'Faults',
    kind: 'value',
    placeholder: 'nodes',
    description:
      'Nodes that faults hit: one, first, minority, majority, all, leaders, the name of a role, or the name of a node',
    defaultText: 'depends on the nemesis',
    schema: text,
    expected: 'one, minority, majority, all, leaders, the name of a role, or the name of a node',
  },
  nemesisInterval: {
    group: 'Faults',
    ...duration,
    description: 'Average time from one fault to the next',
    defaultText: 'depends on the nemesis',
  },
  schedule: {
    group: 'Faults',
    kind: 'value',
    placeholder: 'file',
    description: 'Repeat the faults, seed and length of an earlier run, from its schedule.json',
    schema: text,
    expected: 'the path of a schedule.json; every run writes one into its directory',
  },
  control: {
    group: 'Faults',
    ...onOff,
    description:
      'Repeat the faults of retry-storm against the same target with unlimited retries, and compare the results',
  },
  seed: {
    group: 'Faults',
    ...wholeNumber(0, Number.MAX_SAFE_INTEGER),
    description: 'Number that all random choices depend on: the same seed gives the same load and the same faults',
    defaultText: 'a random one, which is printed',
  },
  time: {
    group: 'Load',
    ...duration,
    description:
      'How long the load runs: 300 (seconds), 300s, 5m or 1500ms. A plan of faults takes as long as it needs, and has a soak only with this flag',
    defaultText: '60',
  },
  rate: {
    group: 'Load',
    ...positiveNumber(1_000_000),
    description: 'Operations to start per second, even when responses are slow',
    defaultText: 'depends on the workload',
  },
  arrivals: {
    group: 'Load',
    kind: 'value',
    placeholder: 'pattern',
    description:
      'How operations arrive: poisson (each by itself), bursts (those of a second at once), or mixed (one second in three is a burst)',
    defaultText: 'poisson; bursts for the workload stock; mixed under random-pair',
    schema: z.enum(arrivalPatterns),
    expected: 'poisson, bursts or mixed',
  },
  concurrency: {
    group: 'Load',
    ...wholeNumber(1, 100_000),
    description: 'Number of logical clients; each performs one operation at a time',
    defaultText: 'depends on the workload',
  },
  opDeadline: {
    group: 'Load',
    ...duration,
    description:
      'How long a client waits for an operation; then its outcome is unknown, and the client begins the next',
    defaultText: 'depends on the workload',
  },
  recoverWithin: {
    group: 'Load',
    ...duration,
    description: 'How long the system may take to serve its clients again after a fault',
    defaultText: '30; for a command or journeys without --horizon, 130',
  },
  horizon: {
    group: 'Load',
    ...duration,
    description:
      "Your system's longest timeout or retry delay; a check counts as failed if it still fails after this much idle time. Without it, a lost effect gets 130 s to be repaired",
    defaultText: "the target's, or 25",
  },
  failFast: {
    group: 'Load',
    ...onOff,
    description: 'Stop the load at the first confirmed finding of a plan, or violation of linearizability or isolation',
  },
  driver: {
    group: 'Target settings',
    kind: 'value',
    placeholder: 'name',
    description: 'Where the nodes run; see `harness list drivers`',
    defaultText: 'local, or docker if a compose file needs it',
    schema: text,
    expected: 'a name from `harness list drivers`',
  },
  replicas: {
    group: 'Target settings',
    ...wholeNumber(1, largestReplicas),
    description: 'Number of storage replicas (N)',
    defaultText: '3',
  },
  readQuorum: {
    group: 'Target settings',
    ...wholeNumber(1, largestReplicas),
    description: 'Number of replicas that must answer a read or prepare request (R)',
    defaultText: 'a majority',
    expected: 'a whole number from 1 to the number of replicas',
  },
  writeQuorum: {
    group: 'Target settings',
    ...wholeNumber(1, largestReplicas),
    description: 'Number of replicas that must store a write (W); R + W must be greater than N',
    defaultText: 'a majority',
    expected: 'a whole number from 1 to the number of replicas',
  },
  lease: {
    group: 'Target settings',
    ...duration,
    description: "Length of the leader's lease",
    defaultText: '2s',
  },
  inventoryConsistency: {
    group: 'Target settings',
    kind: 'value',
    placeholder: 'model',
    description: 'Consistency of the stock: linearizable, or eventual (faster, but may sell more than there is)',
    defaultText: 'linearizable',
    schema: z.enum(['linearizable', 'eventual']),
    expected: 'linearizable or eventual',
  },
  targetOption: {
    group: 'Target settings',
    kind: 'list',
    placeholder: 'name=value',
    description: 'Options that only this target has, separated by commas; see `harness list targets`',
    defaultText: 'those that the nemeses need',
    schema: list,
    expected: 'name=value, with a name from `harness list targets`',
  },
  scale: {
    group: 'Target settings',
    kind: 'list',
    placeholder: 'role=count',
    description: 'How many nodes a service or process has, such as worker=2. Can be given several times',
    defaultText: 'as in the compose file, or 1',
    schema: countsByRole,
    expected: `role=count, such as worker=2, with each role once and a count from 1 to ${largestScale}; --without leaves a role out`,
  },
  network: {
    group: 'Target settings',
    kind: 'value',
    placeholder: 'auto|own|shared',
    description:
      'Whether each node on this machine has a network of its own, with an address, a host name and all ports (Linux), or they share the one of this machine',
    defaultText: 'auto: own if the target names its `ports`',
    schema: z.enum(['auto', 'own', 'shared']),
    expected: 'auto, own or shared',
  },
  basePort: {
    group: 'Target settings',
    ...wholeNumber(1_024, 65_000),
    placeholder: 'port',
    description: 'First port for the nodes; they use this one and those after it',
    defaultText: 'any free ports',
  },
  attach: {
    group: 'Containers',
    kind: 'value',
    placeholder: 'name|label',
    description:
      'Test containers that are already running, and do not stop them: a compose project, a label as key=value, or a namespace of Kubernetes',
    schema: text.regex(/^[^=\s]+(=\S*)?$/),
    expected: 'the name of a compose project or a namespace, or a label as key=value',
  },
  kubeContext: {
    group: 'Containers',
    kind: 'value',
    placeholder: 'name',
    description: 'The context of kubectl in which the namespace is',
    defaultText: 'the current one',
    schema: text,
    expected: 'the name of a context',
  },
  kubeImage: {
    group: 'Containers',
    kind: 'value',
    placeholder: 'image',
    description: 'Image for the agents in pods, built from docker/relay.Dockerfile',
    defaultText: 'localhost/seamproof-agent:1',
    schema: text,
    expected: 'the name of an image',
  },
  dockerBase: {
    group: 'Containers',
    kind: 'value',
    placeholder: 'image',
    description: 'Base image for the image of the nodes; it must contain Node.js',
    defaultText: 'seamproof-base if it exists, else node:26-bookworm-slim',
    schema: text,
    expected: 'the name of an image',
  },
  nodeMemoryMb: {
    group: 'Containers',
    ...wholeNumber(8, 1_048_576),
    placeholder: 'megabytes',
    description: 'Memory limit of each node; a node that needs more is killed',
    defaultText: '512',
  },
  nodeCpus: {
    group: 'Containers',
    ...positiveNumber(1_024),
    description: 'Number of CPUs that each node may use',
    defaultText: '1',
  },
  repeat: {
    group: 'Repetition',
    ...wholeNumber(1, 100_000),
    description: 'Run the same schedule this many times, but stop when a run fails',
    defaultText: '1',
  },
  keepGoing: {
    group: 'Repetition',
    ...onOff,
    description: 'With --repeat, continue after a failed run, to see how often runs fail',
  },
  nodes: {
    group: 'Hosts',
    kind: 'list',
    placeholder: 'hosts',
    description: 'Hosts to run the nodes on, as user@host:port, separated by commas',
    schema: list,
    expected: 'hosts as user@host:port, separated by commas',
  },
  nodesFile: {
    group: 'Hosts',
    ...path,
    description: 'File with hosts to run the nodes on, one per line; # starts a comment',
  },
  sshUser: {
    group: 'Hosts',
    kind: 'value',
    placeholder: 'name',
    description: 'User name for hosts that are given without one',
    defaultText: 'the user who runs the harness',
    schema: text,
    expected: 'a user name',
  },
  sshPort: {
    group: 'Hosts',
    ...wholeNumber(1, 65_535),
    placeholder: 'port',
    description: 'SSH port for hosts that are given without one',
    defaultText: '22',
  },
  sshKey: {
    group: 'Hosts',
    ...path,
    description: 'File with the private key',
    defaultText: 'the keys of the SSH agent, and the usual ones in ~/.ssh',
  },
  sshKnownHosts: {
    group: 'Hosts',
    ...path,
    description: 'File with the keys of known hosts',
    defaultText: 'the files that ssh reads, such as ~/.ssh/known_hosts',
  },
  sshTrustAnyHost: {
    group: 'Hosts',
    ...onOff,
    description: 'Connect to hosts without checking their keys',
  },
  sshNetwork: {
    group: 'Hosts',
    kind: 'value',
    placeholder: 'tunnel|direct',
    description:
      'How requests travel between machines: through SSH (tunnel), or directly, which is faster but needs open ports in both directions',
    defaultText: 'tunnel',
    schema: z.enum(['tunnel', 'direct']),
    expected: 'tunnel or direct',
  },
  sshNode: {
    group: 'Hosts',
    kind: 'value',
    placeholder: 'path',
    description: 'The Node.js executable on the hosts',
    defaultText: 'node',
    schema: text,
    expected: 'a path or a command',
  },
  thresholds: {
    group: 'Results',
    kind: 'list',
    placeholder: 'limits',
    description:
      'Limits on metrics, such as quorum_write_seconds:p(99)<0.2; if a metric crosses its limit, the exit code is 3',
    schema: thresholdList,
    expected: thresholdSyntax,
  },
  reporter: {
    group: 'Results',
    kind: 'list',
    placeholder: 'names',
    description: 'Reporters to use instead of the default ones, separated by commas',
    defaultText: 'list,junit,html',
    schema: list,
    expected: 'reporter names, separated by commas',
  },
  addReporter: {
    group: 'Results',
    kind: 'list',
    placeholder: 'names',
    description: 'Reporters to use in addition, separated by commas',
    schema: list,
    expected: 'reporter names, separated by commas',
  },
  name: {
    group: 'Results',
    kind: 'value',
    placeholder: 'name',
    description: 'Name of the folder for this run inside the runs directory',
    defaultText: 'made from the workload and the nemeses',
    schema: z
      .string()
      .regex(runNamePattern)
      .refine((name) => name !== 'latest'),
    expected: 'at most 100 letters, digits and . _ + -, starting with a letter or digit; not "latest"',
  },
  runsDirectory: {
    group: 'Results',
    ...path,
    description: 'Directory where runs are stored',
    defaultText: 'runs',
  },
  json: {
    group: 'Results',
    ...onOff,
    description: 'Print the result as one JSON object',
  },
  allowUnknown: {
    group: 'Results',
    ...onOff,
    description: 'Exit with 0 if the verdict is unknown',
  },
  quiet: {
    group: 'Results',
    ...onOff,
    description: 'Do not show progress',
  },
  verbose: {
    group: 'Results',
    ...onOff,
    description: 'Print all details of a run, more progress, and stack traces of errors',
  },
} as const satisfies Record<string, Setting>;

/** A key of `harness.config.ts`. */
export type SettingKey = keyof typeof settings;
/** All keys of `harness.config.ts`. */
export const settingKeys = Object.keys(settings) as readonly SettingKey[];

/** The type of each setting after its schema has read it. */
export type SettingValues = { readonly [Key in SettingKey]?: z.output<(typeof settings)[Key]['schema']> };

/** The type of the configuration in `harness.config.ts`. */
export type UserConfig = { readonly [Key in SettingKey]?: z.input<(typeof settings)[Key]['schema']> };
