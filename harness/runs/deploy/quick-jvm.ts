/**
 * A plan restarts each service many times. A JVM spends much of each start in its optimising compiler, whose work a
 * short life never pays back. So it gets only the quick compiler, as under `mvn spring-boot:run`.
 */
import { isStoreRole } from '../../system/index.ts';
import type { DeployOptions } from './options.ts';
import type { SpecOf } from './start-in-order.ts';

const quickCompiler = '-XX:TieredStopAtLevel=1';

export function withQuickJvm(
  specOf: SpecOf,
  { awaitsSilent: hasPlan, lives, target }: Pick<DeployOptions, 'awaitsSilent' | 'lives' | 'target'>,
): SpecOf {
  return (node, command) =>
    specOf(node, (placement) => {
      const given = command(placement);
      const isOwnService = hasPlan && lives.has(node.role) && !isStoreRole(target, node.role);
      if (!isOwnService || !given?.argv.some((word) => /\bjava'?(?: |$)/.test(word))) return given;
      // The last of two options wins, so the team's own do.
      const own = given.env?.['JAVA_TOOL_OPTIONS'] ?? process.env['JAVA_TOOL_OPTIONS'] ?? '';
      return { ...given, env: { ...given.env, JAVA_TOOL_OPTIONS: `${quickCompiler} ${own}`.trim() } };
    });
}
