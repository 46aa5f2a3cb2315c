import { flagOf, UsageError } from '../../config/index.ts';
import { usualAcceptFile } from '../../explore/endings/accept-file.ts';
import { runExploration } from '../../run/explore/index.ts';
import { notForExplore } from '../../system/types.ts';
import type { Command, Flag } from '../command.ts';
import { settingFlags } from '../config-of.ts';
import { judgeAgain } from '../explore/judge-again.ts';
import { lanesFor } from '../explore/lanes.ts';
import { exploreSettingsOf } from '../explore/settings.ts';
import { exitCodeAfter } from '../interrupted-exit.ts';
import { runInOwnNetworks } from '../own-networks.ts';

const lanesMax = 32;
const group = 'Trials';
const own: readonly Flag[] = [
  {
    name: 'budget',
    group,
    kind: 'value',
    placeholder: 'duration',
    description: 'Begin trials for so long: the reduced single failures, the other single ones, then pairs',
    defaultText: 'only the reduced ones',
  },
  {
    name: 'only',
    group,
    kind: 'list',
    placeholder: 'text',
    description: 'Only trials with this in their name; * stands for any text. Can be given several times',
  },
  {
    name: 'skip',
    group,
    kind: 'list',
    placeholder: 'text',
    description: 'No trials with this in their name, such as kill-broker',
  },
  { name: 'fail-fast', group, kind: 'switch', description: 'Begin no trial after the first confirmed finding' },
  {
    name: 'lanes',
    group,
    kind: 'value',
    placeholder: 'count',
    description: 'Whole copies of the system, side by side',
    defaultText: 'as many as fit, up to 4',
  },
  {
    name: 'since',
    group,
    kind: 'value',
    placeholder: 'run',
    description: 'Try first what is new or has changed since that exploration',
  },
  {
    name: 'shard',
    group,
    kind: 'value',
    placeholder: 'n/count',
    description: 'One part of the trials; `harness report` merges the runs of all parts',
  },
  {
    name: 'resume',
    group,
    kind: 'value',
    placeholder: 'run',
    description: 'Go on with an exploration, without the trials that have held',
  },
  {
    name: 'op-deadline',
    group,
    kind: 'value',
    placeholder: 'duration',
    description: 'How long a customer waits for one answer, or a command may take',
    defaultText: '5; 15 for a command',
  },
  {
    name: 'horizon',
    group,
    kind: 'value',
    placeholder: 'duration',
    description: "The system's longest timer: an ending must last so long to count",
    defaultText: "the target's, or 25",
  },
  {
    name: 'ageing',
    group,
    kind: 'switch',
    description: 'Set timestamps back, so that recovery jobs come sooner; --no-ageing waits instead',
    defaultText: 'on',
  },
  {
    name: 'compare-libraries',
    group,
    kind: 'switch',
    description: 'Compare all data of well-known job queues, and not only the state of their jobs',
  },
  {
    name: 'allow-writes',
    group,
    kind: 'switch',
    description: 'With --attach: set timestamps back, although the run did not start the databases',
  },
  {
    name: 'reset',
    group,
    kind: 'value',
    placeholder: 'command',
    description: 'With --attach: a shell command that gives the system fresh data, after a trial has spoilt it',
  },
  {
    name: 'kill-stores',
    group,
    kind: 'switch',
    description: 'With --attach: also kill stores and brokers, which may lose data that were there before',
  },
  {
    name: 'crash-points',
    group,
    kind: 'switch',
    description: 'On Kubernetes: also the trials that kill, although the kubelet delays each restart more',
  },
  {
    name: 'accept-file',
    group,
    kind: 'value',
    placeholder: 'path',
    description: 'The endings that are accepted, and the tables that are ignored',
    defaultText: usualAcceptFile,
  },
  {
    name: 'review',
    group,
    kind: 'switch',
    description: 'Answer the questions of the last exploration, write the accept file, and judge it again',
  },
  {
    name: 'rejudge',
    group,
    kind: 'switch',
    description: 'Judge the last exploration again by the accept file, with no new trials',
  },
];
const leftOut = [...notForExplore.map(flagOf), ...own.map(({ name }) => name)];

export const exploreCommand: Command = {
  name: 'explore',
  positionals: '',
  takesCommand: true,
  summary: 'Try every failure at every request of a journey, and find effects that are doubled or lost',
  flags: [...own, ...settingFlags.filter(({ name }) => !leftOut.includes(name))],
  examples: [
    { line: 'harness explore --target ./target.ts', explanation: 'explore the journeys of a target' },
    { line: 'harness explore -- ./place-order.sh', explanation: 'beside a compose file: any command as the journey' },
    {
      line: 'harness explore --bug fresh-key-per-retry --fail-fast',
      explanation: 'find a seeded bug of the reference pipeline',
    },
  ],
  ownsNodes: true,
  async run(args, context) {
    const { io, registry } = context;
    if (args['review'] === true || args['rejudge'] === true) return judgeAgain(args, context);
    const lanes = args['lanes'] === undefined ? undefined : Number(args['lanes']);
    if (lanes !== undefined && (!Number.isInteger(lanes) || lanes < 1 || lanes > lanesMax))
      throw new UsageError({
        code: 'invalid-value',
        happened: `--lanes is ${String(args['lanes'])}`,
        expected: `1 to ${lanesMax}`,
      });
    const settings = await exploreSettingsOf(args, context);
    const others = lanesFor(settings, lanes, context);
    const elsewhere = await runInOwnNetworks([settings.config], context);
    if (elsewhere !== undefined) return elsewhere;
    // A lane ends with the command that started it, which holds its input open. A second signal would cut
    // its clean-up short.
    if (settings.options.claims !== undefined)
      process.stdin
        .once('end', () => io.signal.aborted || process.kill(process.pid, 'SIGTERM'))
        .resume()
        .unref();
    return exitCodeAfter((await runExploration(settings, registry, io, others)).exitCode, io.signal);
  },
};
