/** Runs the system's own programs, for networks and disks. */
import { InfrastructureError } from '../../core/util/infrastructure-error.ts';

const toolTimeoutMs = 20_000;

const networkAdvice = 'harness doctor, which says what nodes with networks of their own need';

/** Debian keeps `nft` and other programs for root outside the PATH of ordinary users. */
export const pathOfTools = (): string => `${process.env['PATH'] ?? '/usr/bin:/bin'}:/usr/sbin:/sbin`;

/** Resolves with the output. Throws an `InfrastructureError` with what the program said. */
export async function runTool(argv: readonly string[], input = '', advice = networkAdvice): Promise<string> {
  const [program = '', ...args] = argv;
  const { execa } = await import('execa');
  const { failed, stdout, stderr, code } = await execa(program, args, {
    input,
    env: { PATH: pathOfTools() },
    reject: false,
    timeout: toolTimeoutMs,
  });
  if (!failed) return stdout;
  throw new InfrastructureError(
    'deploy',
    `\`${argv.join(' ')}\` failed: ${code === 'ENOENT' ? 'there is no such program' : stderr.trim() || 'without a message'}`,
    advice,
  );
}
