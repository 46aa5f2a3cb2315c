#!/usr/bin/env node
/**
 * The `harness` command. It checks the version of Node.js first, because an old version could not even parse the other
 * modules.
 * Try it: npx harness --help
 */
import { nodeVersionProblem } from '../../core/util/node-version.ts';

const problem = nodeVersionProblem(process.version);
if (problem === undefined) {
  const { runCommandLine } = await import('./command-line.ts');
  const exitCode = await runCommandLine(process);
  // All work is done. Without `process.exit`, a handle that was left open by mistake would keep a CI job waiting.
  process.exit(exitCode);
} else {
  process.stderr.write(problem);
  process.exitCode = 64;
}
