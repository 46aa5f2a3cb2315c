import { EventEmitter } from 'node:events';
import { describe, expect, it } from 'vitest';
import { painter } from '../../reports/index.ts';
import { eraseLine, openTerminal } from './terminal.ts';

class FakeStream extends EventEmitter {
  readonly isTTY: boolean;
  readonly written: string[] = [];
  constructor(isTTY: boolean) {
    super();
    this.isTTY = isTTY;
  }
  write(text: string, done?: () => void): boolean {
    this.written.push(text);
    done?.();
    return true;
  }
}

const terminalOf = (environment: Readonly<Record<string, string>>, tty = true) =>
  openTerminal(new FakeStream(tty), new FakeStream(tty), environment);

describe('the terminal', () => {
  it.each([
    [{}, true, { isTty: true, colour: true }],
    [{}, false, { isTty: false, colour: false }],
    [{ NO_COLOR: '1' }, true, { isTty: true, colour: false }],
    [{ FORCE_COLOR: '1' }, false, { isTty: false, colour: true }],
    [{ CI: 'true' }, true, { isTty: false, colour: true }],
    [{ CI: 'false' }, true, { isTty: true, colour: true }],
    [{ TERM: 'dumb' }, true, { isTty: false, colour: false }],
  ] as const)('with the environment %j and isTTY %j gives %j', (environment, tty, expected) => {
    const { isTty, colour } = terminalOf(environment, tty);
    expect({ isTty, colour }).toEqual(expected);
  });

  it('ignores the error of a closed pipe, but no other error', () => {
    const stdout = new FakeStream(false);
    openTerminal(stdout, new FakeStream(false), {});
    expect(() => stdout.emit('error', Object.assign(new Error('closed'), { code: 'EPIPE' }))).not.toThrow();
    expect(() => stdout.emit('error', Object.assign(new Error('full'), { code: 'ENOSPC' }))).toThrow('full');
  });

  it('is drained when both streams have written everything', async () => {
    const stdout = new FakeStream(false);
    const terminal = openTerminal(stdout, new FakeStream(false), {});
    terminal.stdout('verdict\n');
    await terminal.drain();
    expect(stdout.written).toEqual(['verdict\n', '']);
  });

  it.each(['stdout', 'stderr'] as const)(
    'shows what a user wrote to %s as text, and still colours what the harness paints',
    (name) => {
      const streams = { stdout: new FakeStream(true), stderr: new FakeStream(true) };
      const terminal = openTerminal(streams.stdout, streams.stderr, {});
      terminal[name](`${painter(terminal.colour)('bad', 'INVALID \u001b[32mVALID')}\n::error::\u202e\n`);
      expect(streams[name].written).toEqual(['\u001b[31mINVALID \\u001b[32mVALID\u001b[39m\n\\u003a:error::\\u202e\n']);
    },
  );

  it('can erase the progress line of a terminal, but only before other text', () => {
    const written = (tty: boolean): readonly string[] => {
      const stderr = new FakeStream(tty);
      openTerminal(new FakeStream(tty), stderr, {}).stderr(`${eraseLine}note${eraseLine}`);
      return stderr.written;
    };
    expect(written(true)).toEqual(['\r\u001b[2Knote\\u000d\\u001b[2K']);
    expect(written(false)).toEqual(['\\u000d\\u001b[2Knote\\u000d\\u001b[2K']);
  });
});
