/** The flags of a run that are no settings: how a system starts, what its customers do, and which trials they get. */
import { usualAcceptFile } from '../../rulings/index.ts';
import type { Flag } from '../command.ts';

/** `init` has these too. */
export const startFlags: readonly Omit<Flag, 'group'>[] = [
  {
    name: 'start',
    kind: 'list',
    placeholder: 'command',
    description: "Command that starts your application; repeat it for each process, as in --start 'worker: bin/jobs'",
    defaultText: "Playwright's webServer, and the Procfile",
  },
  {
    name: 'prepare',
    kind: 'list',
    placeholder: 'command',
    description: 'Command to run before your application starts on fresh stores: migrations, seeds, a build',
  },
];

const systemFlags: readonly Omit<Flag, 'group'>[] = [
  ...startFlags,
  {
    name: 'test',
    kind: 'list',
    placeholder: 'name',
    description:
      'Run this test as a journey of its own; its name replaces {test} in the command. Can be given several times',
    defaultText: 'those of Playwright or pytest',
  },
  {
    name: 'without',
    kind: 'list',
    placeholder: 'services',
    description: 'Without --target: services of the compose file to leave out, separated by commas',
  },
  {
    name: 'stripe-webhook',
    kind: 'value',
    placeholder: 'path',
    description: "Where your application takes Stripe's events, such as /webhooks/stripe or api:/webhooks/stripe",
  },
  {
    name: 'mount-as-is',
    kind: 'list',
    placeholder: 'path',
    description:
      'Without --target: let services write to this path itself, not to a private copy. Can be given several times',
  },
  {
    name: 'may-reach',
    kind: 'list',
    placeholder: 'names',
    description:
      'Without network namespaces: variables, hosts, ports and files of yours that commands may use and change',
  },
  {
    name: 'accept-file',
    kind: 'value',
    placeholder: 'path',
    description: 'File that lists accepted endings and ignored tables',
    defaultText: usualAcceptFile,
  },
  {
    name: 'invariants',
    kind: 'value',
    placeholder: 'path',
    description: 'File of SQL queries that must return no row after any trial',
    defaultText: 'invariants.sql beside the compose file',
  },
  {
    name: 'read-back',
    kind: 'list',
    placeholder: 'path',
    description: 'For a command: also GET this after each trial; it may have $SEAMPROOF_ID. Can be given several times',
  },
  {
    name: 'compare-libraries',
    kind: 'switch',
    description: 'Compare all data of well-known job queues and web frameworks',
  },
  {
    name: 'lines',
    kind: 'switch',
    description: 'Find the line of code that sends each request; --no-lines loads no hook, and takes no thread dump',
    defaultText: 'on',
  },
];

const planFlags: readonly Omit<Flag, 'group'>[] = [
  {
    name: 'budget',
    kind: 'value',
    placeholder: 'duration',
    description:
      'Time limit beyond --time; --resume continues. Ending may add one horizon, or two in an exploration, which fills spare time with more faults',
    defaultText: 'the whole plan, or 10m for a load with --time',
  },
  {
    name: 'only',
    kind: 'list',
    placeholder: 'text',
    description: "Only the plan's faults with this in their name; * stands for any text. Can be given several times",
  },
  {
    name: 'skip',
    kind: 'list',
    placeholder: 'text',
    description: "Skip the plan's faults with this in their name, such as kill-broker",
  },
  {
    name: 'lanes',
    kind: 'value',
    placeholder: 'count',
    description: 'Number of copies of the system that share the plan',
    defaultText: 'as many as fill the cores',
  },
  {
    name: 'shard',
    kind: 'value',
    placeholder: 'n/count',
    description: 'One part of the plan; `harness report` merges the runs of all parts',
  },
  {
    name: 'changed',
    kind: 'value',
    placeholder: 'git ref',
    description: 'For a pull request: test what has changed since this commit, and then what time allows',
  },
  {
    name: 'since',
    kind: 'value',
    placeholder: 'run',
    description: 'Test first what is new or has changed since that run',
  },
  {
    name: 'ageing',
    kind: 'switch',
    description:
      'End leases early, and set timestamps back so that recovery jobs come sooner; --no-ageing waits instead',
    defaultText: 'on',
  },
];

const foreignFlags: readonly Omit<Flag, 'group'>[] = [
  {
    name: 'reset',
    kind: 'value',
    placeholder: 'command',
    description:
      'With --attach: a shell command that gives the system fresh data, after a trial has corrupted its data',
  },
  {
    name: 'allow-writes',
    kind: 'switch',
    description: 'Set timestamps back also in databases that the run did not start, as with --attach',
  },
  {
    name: 'kill-stores',
    kind: 'switch',
    description: 'Also kill stores and brokers that the run did not start, which may lose their data',
  },
  {
    name: 'crash-points',
    kind: 'switch',
    description:
      'On Kubernetes: also kill pods in trials other than those of `kill`; the kubelet backs off, so they are slow',
  },
];

export const commandFlags: readonly Flag[] = [
  ...systemFlags.map((flag) => ({ ...flag, group: 'With a command after --' })),
  ...planFlags.map((flag) => ({ ...flag, group: 'Trials' })),
  ...foreignFlags.map((flag) => ({ ...flag, group: 'A system that is already running' })),
];
