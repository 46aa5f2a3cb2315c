/**
 * Wraps stdout and stderr, and finds out whether a run may redraw lines and use colour. All text of a command leaves
 * the process here, so this is where users' text is escaped, and where secrets are masked.
 */
import { Secrets } from '../../core/secrets/index.ts';
import { escapeOutput, wantsColour } from '../../reports/index.ts';
import type { RunIo } from '../runs/index.ts';

interface OutputStream {
  readonly isTTY?: boolean;
  write(text: string, done?: () => void): unknown;
  on(event: 'error', listener: (error: NodeJS.ErrnoException) => void): unknown;
}

export interface Terminal extends Pick<RunIo, 'stdout' | 'stderr' | 'isTty' | 'colour' | 'maskWith'> {
  /** For text that leaves the process by another way. */
  masked(text: string): string;
  /** Resolves when all output has left the process. */
  drain(): Promise<void>;
}

const drainDeadlineMs = 5_000;

/** Erases the progress line. It works only at the beginning of a text, where it can erase nothing else. */
export const eraseLine = '\r\u001b[2K';

export function openTerminal(
  stdout: OutputStream,
  stderr: OutputStream,
  environment: Readonly<Record<string, string | undefined>>,
): Terminal {
  for (const stream of [stdout, stderr]) {
    // A reader such as `head -1` closes the pipe early. The run goes on, because its directory and its exit code have
    // the verdict too.
    stream.on('error', (error) => {
      if (error.code !== 'EPIPE') throw error;
    });
  }
  const inCi = !['', '0', 'false', undefined].includes(environment['CI']);
  const isTty = stderr.isTTY === true && !inCi && environment['TERM'] !== 'dumb';
  let ofRun: Secrets | undefined;
  const masked = (text: string): string => {
    const secrets = ofRun ?? new Secrets();
    if (ofRun === undefined) secrets.learn(environment);
    return secrets.shown(text);
  };
  return {
    masked,
    maskWith(secrets) {
      ofRun = secrets;
    },
    // JSON is masked before it is text, in which a mask could swallow a quote. Other commands print no secrets.
    stdout: (text) =>
      void stdout.write(escapeOutput(ofRun === undefined || text.startsWith('{') ? text : masked(text))),
    stderr: (text) => {
      const erase = isTty && text.startsWith(eraseLine) ? eraseLine : '';
      stderr.write(erase + escapeOutput(masked(text.slice(erase.length))));
    },
    isTty,
    colour: wantsColour(environment, stdout.isTTY === true),
    drain: async () => {
      await Promise.all([drained(stdout), drained(stderr)]);
    },
  };
}

/**
 * Waits until the stream has written everything. The wait has a deadline, because the reader of a pipe may have stopped
 * reading.
 */
function drained(stream: OutputStream): Promise<void> {
  return new Promise((resolve) => {
    const deadline = setTimeout(resolve, drainDeadlineMs);
    stream.write('', () => {
      clearTimeout(deadline);
      resolve();
    });
  });
}
