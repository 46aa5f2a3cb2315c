/** After a failed start: the user's own command line, plus what it lacks. */
import { defined } from '../../../core/util/defined.ts';
import {
  type Correction,
  firstTestFileFor,
  linesOfStart,
  mayRunInProcess,
  proposalFor,
  runnerIn,
} from '../../system/index.ts';
import { composeFileOf, findApplication } from '../find-application.ts';
import { lineOf, type TypedCommand, valuesOf, withAssignments, withValues } from './typed-command.ts';

const leftOutBy = (command: TypedCommand): readonly string[] =>
  valuesOf(command, '--without').flatMap((names) => names.split(','));

const leavingOut = (command: TypedCommand, names: readonly string[]): TypedCommand =>
  withValues(command, '--without', names.length === 0 ? [] : [names.join(',')]);

/** Variables go into `--start` where there is one, because a run stores its flags for `--resume` and `replay`. */
export function corrected(given: TypedCommand, { role, variables = {}, needed = [] }: Correction): TypedCommand {
  const command = leavingOut(
    given,
    leftOutBy(given).filter((name) => !needed.includes(name)),
  );
  const starts = valuesOf(command, '--start');
  const at = linesOfStart(starts).findIndex(({ name }) => name === role);
  if (at === -1) return { ...command, variables: { ...command.variables, ...variables } };
  const urls = Object.fromEntries(Object.entries(variables).filter(([name]) => name.endsWith('_URL')));
  const started = withValues(
    command,
    '--start',
    starts.map((one, index) => withAssignments(one, index === at ? variables : urls)),
  );
  return withValues(
    started,
    '--prepare',
    valuesOf(command, '--prepare').map((one) => withAssignments(one, urls)),
  );
}

/** A label and its lines, in the columns of an error message. */
export const labelled = (label: string, lines: readonly string[]): string =>
  lines.map((line, at) => `  ${(at === 0 ? label : '').padEnd(10)}${line}\n`).join('');

const script = [
  'save this as journey.sh, with the path and body of a request that writes something:',
  `  curl -fsS "$SEAMPROOF_URL/orders" -H 'content-type: application/json' -d '{"name":"'"$SEAMPROOF_ID"'"}'`,
];

/** The last lines of the error message. Empty if no other command would help. */
export function describeNextCommand(command: TypedCommand, correction: Correction, directory: string): string {
  const { lacks } = correction;
  if (lacks === undefined) {
    const next = lineOf(corrected(command, correction));
    return next === lineOf(corrected(command, { ...correction, variables: {}, needed: [] }))
      ? ''
      : labelled('run', [next]);
  }
  const [starts, leftOut] = [valuesOf(command, '--start'), leftOutBy(command)];
  const given = { without: leftOut, ...(starts.length > 0 && { start: starts }) };
  const found = findApplication(directory, given, command.test);
  const compose = composeFileOf(directory, given);
  const proposal = proposalFor(
    directory,
    found?.options ?? { ...given, ...defined({ compose }) },
    found !== undefined,
    correction.failed,
  );
  const prepare = valuesOf(command, '--prepare').length === 0 ? proposal.prepare : undefined;
  const prepared = (one: TypedCommand): TypedCommand => (prepare ? withValues(one, '--prepare', [prepare]) : one);
  if (lacks === 'migrations') return found && prepare ? labelled('run', [lineOf(prepared(command))]) : '';
  if (lacks === 'script') {
    const next = { ...withValues(found ? prepared(command) : command, '--test', []), test: ['sh', 'journey.sh'] };
    return labelled('script', script) + labelled('run', [lineOf(next)]);
  }
  const { variables, without, before, remedies } = proposal;
  const start = proposal.start.map((one) => withAssignments(one, variables));
  if (start.length + without.length + before.length + remedies.length === 0) return '';
  const next = leavingOut(prepared(withValues(command, '--start', [...starts, ...start])), [...leftOut, ...without]);
  const runner = runnerIn(command.test, directory);
  const file = runner && firstTestFileFor(runner, directory);
  const test = [runner ?? command.test, file ?? []].flat();
  const inProcess = [
    "if your tests run inside the application's process (supertest, Django's client, TestClient, MockMvc),",
    "the harness can't see their requests. Then end the command below with `-- sh journey.sh`, and",
    ...script,
  ];
  return [
    labelled('install', remedies),
    labelled('tests', mayRunInProcess(command.test) ? inProcess : []),
    labelled('check', [
      ...(start.length > 0 || prepare ? ["the commands below are guessed from your project's files"] : []),
      ...(runner
        ? ['your test script also starts services, which the harness does itself, so only its runner is left']
        : []),
      ...(file ? ['each trial runs the whole test command, so this one begins with a single file'] : []),
      ...without.map((name) => `the command below leaves out ${name}; if you need it, add a --start for it`),
    ]),
    labelled('run', [...before, lineOf({ ...next, test })]),
  ].join('');
}
