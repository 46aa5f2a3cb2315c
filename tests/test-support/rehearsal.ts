/**
 * Checks command lines without starting a node. The harness parses them, resolves their settings and plans the faults,
 * and then stops.
 */
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { testCommand } from '../../harness/cli/commands/test.ts';
import { dispatch } from '../../harness/cli/dispatch.ts';
import { loadKnown } from '../../harness/cli/known.ts';
import { parseArguments } from '../../harness/cli/parser.ts';
import { registry } from '../../harness/registry.ts';
import type { RunIo } from '../../harness/runs/io.ts';

const root = path.resolve(import.meta.dirname, '../..');

/** These commands start no nodes. */
const runAgain = () => Promise.reject(new Error('a rehearsal runs in this process alone'));

/** A history in each of the formats, under the names that the docs use. */
const histories: Readonly<Record<string, readonly string[]>> = {
  'history.jsonl': [
    '{"index":0,"time":0,"process":0,"type":"invoke","f":"write","value":1}',
    '{"index":1,"time":1,"process":0,"type":"ok","f":"write","value":1}',
  ],
  'runs/latest/history.jsonl': [
    '{"index":0,"time":0,"process":0,"type":"invoke","f":"read","key":"r-1","value":null}',
    '{"index":1,"time":1,"process":0,"type":"ok","f":"read","key":"r-1","value":null}',
  ],
  'history.edn': ['{:process 0, :type :invoke, :f :write, :value 1}', '{:process 0, :type :ok, :f :write, :value 1}'],
  'transactions.edn': [
    '{:process 0, :type :invoke, :f :txn, :value [[:append 1 1]]}',
    '{:process 0, :type :ok, :f :txn, :value [[:append 1 1]]}',
  ],
  'etcd.log': ['INFO  jepsen.util - 0\t:invoke\t:write\t1', 'INFO  jepsen.util - 0\t:ok\t:write\t1'],
};

/** The system of the lines that end with `-- command`. */
const composeFile = `services:
  db: { image: postgres }
  api: { build: ., command: node api.js, expose: [8080] }
  worker: { build: ., command: node worker.js, deploy: { replicas: 2 } }
  rates: { build: ., command: node rates.js, environment: { FIX: "\${FIX:-off}", VERSION: "\${VERSION:-}" } }
`;

/** Writes the files that commands in the docs refer to. */
export async function writeExampleFiles(directory: string): Promise<void> {
  cpSync(path.join(root, 'examples/target.ts'), path.join(directory, 'target.ts'));
  symlinkSync(path.join(root, 'examples'), path.join(directory, 'examples'));
  // Examples import the libraries of their clients.
  symlinkSync(path.join(root, 'node_modules'), path.join(directory, 'node_modules'));
  writeFileSync(path.join(directory, 'compose.yaml'), composeFile);
  writeFileSync(path.join(directory, 'nodes.txt'), 'ada@host-1\nada@host-2\n');
  mkdirSync(path.join(directory, 'runs/latest'), { recursive: true });
  for (const [name, lines] of Object.entries(histories))
    writeFileSync(path.join(directory, name), `${lines.join('\n')}\n`);
  const [, table = '', map = ''] =
    /\n( {4}who,.*?)\n```ts\n(.*?)```/s.exec(readFileSync(path.join(root, 'docs/guides/check-history.md'), 'utf8')) ??
    [];
  writeFileSync(path.join(directory, 'calls.csv'), table.replaceAll(' ', ''));
  writeFileSync(path.join(directory, 'calls.ts'), map);
  writeFileSync(path.join(directory, 'broker.accepted.yaml'), 'ignore: {}\n');
  const schedule = await planRun(['--nemesis', 'kill', '--seed', '1'], directory);
  writeFileSync(path.join(directory, 'runs/latest/schedule.json'), schedule);
}

/** Rejects with a `UsageError` when a word, a flag, or a name that a flag gives is unknown. */
export async function rehearse(words: readonly string[], directory: string): Promise<void> {
  if (words[0] !== '…') await parse(words, directory);
  // A plan for Kubernetes would ask the developer's own cluster for its pods.
  if (words.some(isPlaceholder) || words.includes('kubernetes')) return;
  // These work on a finished run, so they have no schedule to print.
  if (words.some((word) => ['--recheck', '--review', '--rejudge', '--record-known', '--resume'].includes(word))) return;
  for (const settings of settingsIn(words)) await planRun(settings, directory);
}

/** Readers of the docs replace `<name>`, `name=value` and `…` by values of their own. */
export function isPlaceholder(word: string): boolean {
  return /^<.*>$|^name\b|…/.test(word);
}

/** Returns all commands and flags that `--help` lists, and the form `--no-…` of each switch. */
export async function listCommandsAndFlags(
  directory: string,
): Promise<{ readonly commands: readonly string[]; readonly flags: readonly string[] }> {
  const help = await parse(['--help'], directory);
  const commands = [...(/^Commands\n(.*?)\n\n/ms.exec(help)?.[1] ?? '').matchAll(/^ {2}([a-z]+) /gm)].map(
    ([, name = '']) => name,
  );
  const pages = await Promise.all(commands.map((command) => parse([command, '--help'], directory)));
  const text = pages.join('');
  const flags = [...text.matchAll(/^ {2}(--[a-z-]+)/gm)].map(([, flag = '']) => flag);
  // A switch has no `<value>` between its name and its description.
  const negated = [...text.matchAll(/^ {2}--([a-z-]+) {2}/gm)].map(([, name]) => `--no-${name}`);
  return { commands, flags: [...new Set([...flags, ...negated])] };
}

class Parsed extends Error {}

/** Reads the words, and stops before the command acts. Resolves with what was printed: help, or nothing. */
async function parse(words: readonly string[], directory: string): Promise<string> {
  const { io, printed } = silentIo();
  const onCommand = (): never => {
    throw new Parsed();
  };
  await dispatch(words, { io, environment: {}, runAgain, workingDirectory: directory, onCommand }).catch(
    (error: unknown) => {
      if (!(error instanceof Parsed)) throw error;
    },
  );
  return printed.join('');
}

/** Loaded only once, because that starts another process to list the seeded bugs. */
let everything: ReturnType<typeof loadKnown> | undefined;

/**
 * Runs `harness test … --dry-run`. It rejects unknown names, and faults that the target doesn't support. Resolves with
 * the schedule.
 */
export async function planRun(settings: readonly string[], directory: string): Promise<string> {
  const { io, printed } = silentIo();
  // Without it, the dry run of a plan would start the system.
  const json = settings.includes('--json') ? [] : ['--json'];
  const { args } = await parseArguments(['test', '--dry-run', ...json, ...settings], [testCommand]);
  everything ??= loadKnown();
  const known = await everything;
  await testCommand.run(args, {
    io,
    environment: {},
    runAgain,
    workingDirectory: directory,
    known,
    loadRegistry: () => Promise.resolve(registry),
    registry,
    loadCatalogue: () => Promise.resolve(known.catalogue),
  });
  return printed.join('');
}

function silentIo(): { readonly io: RunIo; readonly printed: readonly string[] } {
  const printed: string[] = [];
  const io = {
    stdout: (text: string) => void printed.push(text),
    stderr: () => undefined,
    isTty: false,
    colour: false,
    signal: new AbortController().signal,
    announceRunDirectory: () => undefined,
    observe: () => {
      throw new Error('a rehearsal begins no run');
    },
  };
  return { io, printed };
}

/**
 * The same settings as flags of `harness test`, which can print its schedule and stop. A comparison has one set for
 * each value.
 */
function settingsIn([command = '', ...words]: readonly string[]): readonly (readonly string[])[] {
  const firstFlag = words.findIndex((word) => word.startsWith('--'));
  const flags = firstFlag < 0 ? [] : words.slice(firstFlag).filter((word) => word !== '--dry-run');
  switch (command) {
    case 'test':
    case 'replay':
    case 'report':
      return [flags];
    case 'bugs':
      return words.slice(0, firstFlag < 0 ? words.length : firstFlag).map((bug) => ['--bug', bug]);
    case 'compare': {
      const { vary, rest } = withoutOwnFlags(flags);
      const [, setting = '', values = ''] = /^([^=]+)=(.*)$/.exec(vary) ?? [];
      return vary === '' ? [rest] : values.split(',').map((value) => [`--${setting}`, value, ...rest]);
    }
    default:
      return [];
  }
}

function withoutOwnFlags(flags: readonly string[]): { readonly vary: string; readonly rest: readonly string[] } {
  const isOwn = (word: string | undefined): boolean => word === '--vary' || word === '--figures';
  const vary = flags[flags.indexOf('--vary') + 1] ?? '';
  return {
    vary: flags.includes('--vary') ? vary : '',
    rest: flags.filter((word, at) => !isOwn(word) && !isOwn(flags[at - 1])),
  };
}
