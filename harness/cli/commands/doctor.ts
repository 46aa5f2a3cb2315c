/** `harness doctor` checks what this machine can run. If something can't run, it says why and what to do. */
import { exitCodes, type ResolvedConfig } from '../../config/index.ts';
import type { Command } from '../command.ts';
import { configOf, settingFlags } from '../config-of.ts';
import type { Diagnosis, Examination } from '../doctor/index.ts';

const hostFlags = new Set([
  'nodes',
  'nodes-file',
  'ssh-user',
  'ssh-port',
  'ssh-key',
  'ssh-known-hosts',
  'ssh-trust-any-host',
  'ssh-network',
  'ssh-node',
]);

const clusterFlags = new Set(['attach', 'kube-context', 'kube-image']);

export const doctorCommand: Command = {
  name: 'doctor',
  positionals: '',
  summary: 'Check what this machine can run: which drivers work, and which nemeses run with each of them',
  flags: [
    ...settingFlags.filter(({ name }) => hostFlags.has(name) || clusterFlags.has(name)),
    { name: 'json', group: 'Results', kind: 'switch', description: 'Print the result as one JSON object' },
  ],
  examples: [
    {
      line: 'harness doctor --nodes ada@host-1,ada@host-2',
      explanation: 'also check whether nodes can run on these hosts',
    },
    {
      line: 'harness doctor --attach my-namespace',
      explanation: 'also try the agents in one workload of this namespace of Kubernetes',
    },
  ],
  run: async (args, context) => {
    const { diagnose } = await import('../doctor/index.ts');
    const { nemeses } = context.registry;
    const config = await configOf({}, { ...context, environment: {} });
    const configFor = (driver: string, flags: ReadonlySet<string>): Promise<ResolvedConfig> =>
      configOf({ ...Object.fromEntries(Object.entries(args).filter(([flag]) => flags.has(flag))), driver }, context);
    const ssh =
      (args['nodes'] ?? args['nodes-file']) === undefined ? undefined : (await configFor('ssh', hostFlags)).ssh;
    const cluster = [...clusterFlags].some((flag) => args[flag] !== undefined)
      ? await configFor('kubernetes', clusterFlags)
      : undefined;
    const diagnosis = await diagnose({ runsDirectory: config.runsDirectory, ssh, cluster, nemeses });
    const isReady = canRun(diagnosis, ['local', ssh && 'ssh', cluster?.driver]);
    context.io.stdout(
      args['json'] === true ? `${JSON.stringify({ schemaVersion: 1, ...diagnosis })}\n` : describe(diagnosis, isReady),
    );
    return isReady ? exitCodes.valid.code : exitCodes.deploy.code;
  },
};

/** Docker may be missing, because runs work without it. */
function canRun({ machine, drivers }: Diagnosis, required: readonly unknown[]): boolean {
  return (
    machine.every(({ state }) => state !== 'bad') &&
    drivers.every(({ driver, usable }) => usable || !required.includes(driver))
  );
}

const marks: Readonly<Record<Examination['state'], string>> = { good: '✓', limited: '~', bad: '✗' };

export function describe({ machine, kernel, drivers, nemeses }: Diagnosis, isReady: boolean): string {
  const faultsOf = (driver: string): string => {
    const lacking = nemeses.flatMap(({ name, drivers: runs }) => (runs[driver] === true ? [] : name));
    if (lacking.length === nemeses.length) return 'no fault until this machine is ready';
    return lacking.length === 0 ? 'all faults' : `all faults but ${lacking.join(', ')}`;
  };
  return [
    'This machine',
    ...machine.flatMap(lines),
    '',
    'Kernel',
    ...kernel.flatMap(lines),
    '',
    'Drivers',
    ...drivers.flatMap(({ driver, usable, findings }) => [
      usable ? `  ✓ ${driver}, with ${faultsOf(driver)}` : `  ✗ ${driver}`,
      ...findings.flatMap((finding) => lines(finding).map((line) => `  ${line}`)),
    ]),
    '',
    isReady ? 'Ready. Runs can use each driver that has a ✓.' : 'Not ready. Follow the advice under each ✗ above.',
    '',
  ].join('\n');
}

function lines({ subject, state, detail, advice }: Examination): readonly string[] {
  return [`  ${marks[state]} ${subject}: ${detail}`, ...(advice === undefined ? [] : [`      try  ${advice}`])];
}
