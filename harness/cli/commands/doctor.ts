/** `harness doctor` checks what this machine can run. If something can't run, it says why and what to do. */
import { table } from '../../../core/util/table.ts';
import { exitCodes, type SshConfig } from '../../config/index.ts';
import type { Diagnosis, Finding } from '../../doctor/index.ts';
import type { Arguments, Command, CommandContext } from '../command.ts';
import { configOf, settingFlags } from '../config-of.ts';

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

export const doctorCommand: Command = {
  name: 'doctor',
  positionals: '',
  summary: 'Check what this machine can run: which drivers work, and which nemeses run with each of them',
  flags: [
    ...settingFlags.filter(({ name }) => hostFlags.has(name)),
    { name: 'json', group: 'Results', kind: 'switch', description: 'Print the result as one JSON object' },
  ],
  examples: [
    {
      line: 'harness doctor --nodes ada@host-1,ada@host-2',
      explanation: 'also check whether nodes can run on these hosts',
    },
  ],
  run: async (args, context) => {
    const { diagnose } = await import('../../doctor/index.ts');
    const { nemeses } = await context.loadCatalogue();
    const config = await configOf({}, { ...context, environment: {} });
    const ssh = await hostsOf(args, context);
    const diagnosis = await diagnose({ runsDirectory: config.runsDirectory, ssh, nemeses });
    context.io.stdout(
      args['json'] === true ? `${JSON.stringify({ schemaVersion: 1, ...diagnosis })}\n` : describe(diagnosis),
    );
    return canRun(diagnosis, ssh) ? exitCodes.valid.code : exitCodes.deploy.code;
  },
};

async function hostsOf(args: Arguments, context: CommandContext): Promise<SshConfig | undefined> {
  if (args['nodes'] === undefined && args['nodes-file'] === undefined) return undefined;
  const { json: _json, ...flags } = args;
  return (await configOf({ ...flags, driver: 'ssh' }, context)).ssh;
}

/**
 * Whether runs work on this machine, and on the SSH hosts if any were given. Docker may be missing, because runs work
 * without it.
 */
function canRun({ machine, drivers }: Diagnosis, ssh: SshConfig | undefined): boolean {
  const required = drivers.filter(({ driver }) => driver === 'local' || (driver === 'ssh' && ssh !== undefined));
  return machine.every(({ state }) => state !== 'bad') && required.every(({ usable }) => usable);
}

const marks: Readonly<Record<Finding['state'], string>> = { good: '✓', limited: '~', bad: '✗' };

export function describe({ machine, kernel, drivers, nemeses }: Diagnosis): string {
  const names = drivers.map(({ driver }) => driver);
  const rows = nemeses.map(({ name, drivers: runs }) => [
    name,
    ...names.map((driver) => (runs[driver] === true ? '✓' : '✗')),
  ]);
  return [
    'This machine',
    ...machine.flatMap(lines),
    '',
    'Kernel',
    ...kernel.flatMap(lines),
    '',
    'Drivers',
    ...drivers.flatMap(({ driver, usable, findings }) => [
      `  ${usable ? '✓' : '✗'} ${driver}`,
      ...findings.flatMap((finding) => lines(finding).map((line) => `  ${line}`)),
    ]),
    '',
    'Nemeses that can run with each driver',
    ...table([['', ...names], ...rows], { indent: '  ' }),
    '',
  ].join('\n');
}

function lines({ subject, state, detail, advice }: Finding): readonly string[] {
  return [`  ${marks[state]} ${subject}: ${detail}`, ...(advice === undefined ? [] : [`      try  ${advice}`])];
}
