/** The flags of `harness explore`, in the order of its help: first what every user needs. */

import { notForExplore } from '../../api/index.ts';
import { flagOf, pipelineSettings } from '../../config/index.ts';
import type { Flag } from '../command.ts';
import { settingFlags } from '../config-of.ts';
import { systemFlags } from '../system/flags.ts';

const own: readonly Omit<Flag, 'group'>[] = [
  ...systemFlags,
  {
    name: 'budget',
    kind: 'value',
    placeholder: 'duration',
    description: 'Time limit; shutting down may add two horizons. Spare time is used to test more faults',
    defaultText: 'the whole plan',
  },
  {
    name: 'only',
    kind: 'list',
    placeholder: 'text',
    description: 'Only trials with this in their name; * stands for any text. Can be given several times',
  },
  {
    name: 'skip',
    kind: 'list',
    placeholder: 'text',
    description: 'Skip trials with this in their name, such as kill-broker',
  },
  { name: 'fail-fast', kind: 'switch', description: 'Stop after the first confirmed finding' },
  {
    name: 'lanes',
    kind: 'value',
    placeholder: 'count',
    description: 'Number of parallel workers, each with its own copy of the system',
    defaultText: 'as many as fill the cores',
  },
  {
    name: 'changed',
    kind: 'value',
    placeholder: 'git ref',
    description: 'For a pull request: try what has changed since this commit, and then what time allows',
  },
  {
    name: 'since',
    kind: 'value',
    placeholder: 'run',
    description: 'Try first what is new or has changed since that exploration',
  },
  {
    name: 'shard',
    kind: 'value',
    placeholder: 'n/count',
    description: 'One part of the trials; `harness report` merges the runs of all parts',
  },
  {
    name: 'resume',
    kind: 'value',
    placeholder: 'run',
    description: 'Continue an exploration, skipping the trials that passed',
  },
  {
    name: 'op-deadline',
    kind: 'value',
    placeholder: 'duration',
    description: 'How long a customer waits for one answer, or a command may take',
    defaultText: 'measured without faults; at least 5',
  },
  {
    name: 'horizon',
    kind: 'value',
    placeholder: 'duration',
    description: "Your system's longest timeout or retry delay; the harness waits this long for late effects",
    defaultText: "the target's, or 25",
  },
  {
    name: 'ageing',
    kind: 'switch',
    description: 'Set timestamps back, so that recovery jobs come sooner; --no-ageing waits instead',
    defaultText: 'on',
  },
  {
    name: 'allow-writes',
    kind: 'switch',
    description: 'Set timestamps back also in databases that the run did not start, as with --attach',
  },
  {
    name: 'reset',
    kind: 'value',
    placeholder: 'command',
    description:
      'With --attach: a shell command that gives the system fresh data, after a trial has corrupted its data',
  },
  {
    name: 'kill-stores',
    kind: 'switch',
    description: 'Also kill stores and brokers that the run did not start, which may lose their data',
  },
  {
    name: 'crash-points',
    kind: 'switch',
    description: 'On Kubernetes: also run the trials that kill pods; they are slow, because the kubelet backs off',
  },
  {
    name: 'review',
    kind: 'switch',
    description: 'Answer the questions of the last exploration, write the accept file, and judge it again',
  },
  {
    name: 'recheck',
    kind: 'list',
    placeholder: 'id|all',
    description: 'After a fix: repeat the trials of this finding, or of all, and say whether it is fixed',
  },
  {
    name: 'rejudge',
    kind: 'switch',
    description: 'Apply the accept file to the last exploration, without running trials',
  },
  {
    name: 'record-known',
    kind: 'switch',
    description: 'Add the endings and questions of the last exploration to explore.known.yaml; then only new ones fail',
  },
];

/** Where the words of `harness test` would be wrong. */
const reworded: Readonly<Record<string, Partial<Flag>>> = {
  name: { defaultText: 'explore' },
  'target-option': {
    description: 'Options of the target, such as the variables of its compose file',
    defaultText: 'its own',
  },
  bug: { description: 'Turn on a seeded bug; see `harness list bugs`' },
};

/** A setting that is not named here stays under the heading that it has in `harness test`. */
const headings: Readonly<Record<string, readonly string[]>> = {
  'Your system': [
    'target',
    'start',
    'prepare',
    'stripe-webhook',
    'test',
    'driver',
    'horizon',
    'op-deadline',
    'target-option',
    'scale',
    'without',
    'mount-as-is',
    'may-reach',
  ],
  Trials: ['changed', 'fail-fast', 'only', 'skip', 'budget', 'since', 'resume', 'lanes', 'shard', 'ageing'],
  Endings: ['recheck', 'review', 'rejudge', 'record-known', 'accept-file', 'read-back', 'compare-libraries'],
  Results: ['lines'],
  General: ['use'],
  Processes: ['network', 'base-port'],
  'A system that is already running': ['attach', 'reset', 'allow-writes', 'kill-stores', 'crash-points'],
  Containers: [],
  Hosts: [],
  'The reference pipeline': ['bug', ...pipelineSettings.map(flagOf)],
};

/** Few who explore need these. */
const folded = ['Containers', 'Hosts', 'The reference pipeline'];

const leftOut = [...notForExplore.map(flagOf), ...own.map(({ name }) => name)];
const all: readonly (Omit<Flag, 'group'> & Partial<Flag>)[] = [
  ...own,
  ...settingFlags.filter(({ name }) => !leftOut.includes(name)),
];
const named = Object.values(headings).flat();
const others = all.filter(({ name }) => !named.includes(name));

export const exploreFlags: readonly Flag[] = Object.entries(headings).flatMap(([group, names]) =>
  [
    ...names.flatMap((name) => all.filter((flag) => flag.name === name)),
    // One without a place still is a flag.
    ...others.filter((flag) => (Object.hasOwn(headings, flag.group ?? '') ? flag.group : 'General') === group),
  ].map((flag) => ({ ...flag, ...reworded[flag.name], group, ...(folded.includes(group) && { isFolded: true }) })),
);
