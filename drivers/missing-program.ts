import { existsSync } from 'node:fs';
import path from 'node:path';
import type { NodeSpec } from '../core/contracts/driver.ts';
import { InfrastructureError } from '../core/util/infrastructure-error.ts';

/** The programs that start a node in its network namespace would only say that they ended. */
export function refuseMissingProgram({ name, argv, env }: NodeSpec): void {
  const [program = ''] = argv;
  const places = program.includes('/') ? [''] : (env['PATH'] ?? process.env['PATH'] ?? '').split(path.delimiter);
  if (program === '' || places.some((place) => existsSync(path.join(place, program)))) return;
  const where = program.includes('/') ? 'which is not there' : 'which is in no directory of PATH';
  throw new InfrastructureError(
    'deploy',
    `Cannot start ${name}: it needs ${program}, ${where}`,
    'install it, or correct `argv` in the target',
  );
}
