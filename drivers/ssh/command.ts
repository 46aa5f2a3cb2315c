/** Runs Node.js programs on a host, whatever login shell its user has, and whatever that shell prints before. */
import type { Client, ClientChannel } from 'ssh2';
import { greeting } from './agent/protocol.ts';

export interface ProgramResult {
  /** False: the shell has not started the program. Then `stderr` is what the shell said. */
  readonly began: boolean;
  /**
   * Only for programs that print a line at the very end. A server may close the channel before it has sent the exit
   * status. Then the program counts as successful if it has printed a complete line.
   */
  readonly succeeded: boolean;
  /** `null` when a signal ended the program, or the channel closed before the exit status came. */
  readonly code: number | null;
  /** What the program printed, without what the shell's start-up files printed before it. */
  readonly stdout: string;
  readonly stderr: string;
}

/** Starts a command. The channel carries its input and output. */
export function openCommand(client: Client, command: string): Promise<ClientChannel> {
  return new Promise((resolve, reject) => {
    client.exec(command, (error, channel) => (error === undefined ? resolve(channel) : reject(error)));
  });
}

/**
 * Runs a program to its end. Its first output must be the greeting. Rejects when the command can't be given or takes
 * too long.
 */
export async function runProgram(
  client: Client,
  command: string,
  timeoutMs: number,
  input?: Buffer,
): Promise<ProgramResult> {
  const channel = await openCommand(client, command);
  return new Promise((resolve, reject) => {
    const stdout: Buffer[] = [];
    const stderr: Buffer[] = [];
    let code: number | null = null;
    const timer = setTimeout(() => {
      channel.close();
      reject(new Error(`${command.slice(0, 60)} did not end within ${timeoutMs / 1000} s`));
    }, timeoutMs);
    channel.on('data', (part: Buffer) => stdout.push(part));
    channel.stderr.on('data', (part: Buffer) => stderr.push(part));
    channel.on('exit', (status: number | null) => {
      code = status;
    });
    channel.on('close', () => {
      clearTimeout(timer);
      resolve(resultOf(code, Buffer.concat(stdout).toString('utf8'), Buffer.concat(stderr).toString('utf8').trim()));
    });
    // `eof` ends only the input. `end` would also close the channel when the output ends, and so lose an exit status
    // that comes later.
    if (input === undefined) channel.eof();
    else channel.write(input, () => channel.eof());
  });
}

function resultOf(code: number | null, printed: string, stderr: string): ProgramResult {
  const at = printed.indexOf(greeting);
  if (at === -1)
    return { began: false, succeeded: false, code, stdout: '', stderr: stderr === '' ? printed.trim() : stderr };
  const stdout = printed.slice(at + greeting.length);
  return { began: true, succeeded: code === 0 || (code === null && stdout.endsWith('\n')), code, stdout, stderr };
}

/**
 * Quotes a string as one word for the user's shell on the host. In csh, an exclamation mark is special between any
 * quotes.
 */
export function quoted(text: string): string {
  return `'${text.replaceAll("'", `'\\''`)}'`;
}

const runsItsArguments = 'eval(Buffer.from(process.argv.slice(1).join(""),"base64").toString())';
/** Some versions of csh refuse words of more than 1,024 characters. */
const longestWord = 1_000;

/**
 * A command that runs a script with the host's Node.js. The host needs no other tools. The script is encoded, because
 * shells disagree on what a line feed, a backslash or an exclamation mark between quotes means.
 */
export function nodeScript(node: string, script: string, ...args: readonly string[]): string {
  const program = `process.argv.splice(1, Infinity, ...${JSON.stringify(args)}); process.stdout.write(${JSON.stringify(greeting)});\n${script}`;
  const encoded = Buffer.from(program).toString('base64');
  const words = encoded.match(new RegExp(`.{1,${longestWord}}`, 'g')) ?? [];
  return [node, '-e', runsItsArguments, ...words].map(quoted).join(' ');
}
