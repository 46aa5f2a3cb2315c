import { describe, expect, it } from 'vitest';
import { InfrastructureError } from '../../core/util/infrastructure-error.ts';
import { UsageError } from '../config/index.ts';
import { describeFailure } from './failure.ts';

const context = { verbose: false, runDirectory: 'runs/orders/1' };

describe('the exit code after an error', () => {
  it('is 64 for a usage error, without a stack trace', () => {
    const failure = describeFailure(new UsageError({ code: 'unknown-flag', happened: 'no' }), {
      ...context,
      verbose: true,
    });
    expect(failure).toEqual({ exitCode: 64, text: 'harness: no [unknown-flag]\n' });
  });

  it('is 4 if the target could not be started; the message names the evidence and says what to do', () => {
    const failure = describeFailure(new InfrastructureError('deploy', 'port 4000 is taken', '--base-port 5000'), {
      ...context,
      verbose: true,
    });
    expect(failure).toEqual({
      exitCode: 4,
      text: 'harness: port 4000 is taken\n  evidence  runs/orders/1\n  try       --base-port 5000\n',
    });
  });

  it('is 5 if the clean-up failed', () => {
    expect(describeFailure(new InfrastructureError('leftovers', 'order-1 is still alive'), context).exitCode).toBe(5);
  });

  it.each([
    ['ENOSPC', 'the disk is full', '--runs-directory'],
    ['EROFS', 'the file system is read-only', '--runs-directory'],
    ['EACCES', 'the right to use a file is missing', '--runs-directory'],
    ['ENOMEM', 'there is not enough memory', '--time'],
  ])('is 6 for %s, also when another error was thrown because of it', (code, happened, advice) => {
    const cause = Object.assign(new Error(`${code}: write`), { code });
    const failure = describeFailure(new Error('the history could not be written', { cause }), context);
    expect(failure.exitCode).toBe(6);
    expect(failure.text).toContain(`harness: ${happened}: ${code}: write\n  evidence  runs/orders/1\n`);
    expect(failure.text).toContain(advice);
  });

  it('is 70 for any other error, with a stack trace only for --verbose', () => {
    const error = new TypeError('x is not a function');
    const plain = describeFailure(error, context);
    expect(plain.exitCode).toBe(70);
    expect(plain.text).toContain('a bug in the harness: x is not a function\n  evidence  runs/orders/1\n');
    expect(plain.text).not.toContain('failure.test.ts');
    expect(describeFailure(error, { ...context, verbose: true }).text).toContain('failure.test.ts');
  });

  it('is also 70 for a thrown value that is not an Error', () => {
    expect(describeFailure('oops', { verbose: true, runDirectory: undefined }).text).toBe(
      'harness: a bug in the harness: oops\n',
    );
  });
});

it('blames a full disk, and not the engine whose log could not be stored', () => {
  const cause = Object.assign(new Error('no space left on device'), { code: 'ENOSPC' });
  const error = new InfrastructureError('deploy', 'the logs could not be collected', 'docker info', { cause });
  expect(describeFailure(error, { verbose: false, runDirectory: undefined }).exitCode).toBe(6);
});
