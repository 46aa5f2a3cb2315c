/** Runs the system's own programs, for networks and disks. */
import { InfrastructureError } from '../../core/util/infrastructure-error.ts';

const toolTimeoutMs = 20_000;

const networkAdvice = 'harness doctor, which says what nodes with networks of their own need';

/** Resolves with the output. Throws an `InfrastructureError` with what the program said. */
export async function runTool(argv: readonly string[], input = '', advice = networkAdvice): Promise<string> {
  const [program = '', ...args] = argv;
  const { execa } = await import('execa');
  const { failed, stdout, stderr, code } = await execa(program, args, { input, reject: false, timeout: toolTimeoutMs });
  if (!failed) return stdout;
  throw new InfrastructureError(
    'deploy',
    `\`${argv.join(' ')}\` failed: ${code === 'ENOENT' ? 'there is no such program' : stderr.trim() || 'without a message'}`,
    advice,
  );
}
