/**
 * Bundles the programs that run on other hosts and in containers: the reference pipeline, the harness's agent and the
 * relay. Each becomes a single file that needs nothing but Node.js.
 *
 * The bundles have no source maps. Node.js would read the whole map at the first error whose stack is used, which can
 * take a second. A leader that hangs for so long when a fault begins would lose its lease. Names are not shortened, so
 * stacks are readable without a map.
 */
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { build } from 'esbuild';

const ownRequire = 'const require = createRequire(import.meta.url);';

/**
 * Removes the line that creates a module's own `require`, since the bundler can't follow it. The bundle has a `require`
 * already.
 */
const plainRequire = {
  name: 'plain-require',
  setup(builder) {
    builder.onLoad({ filter: /[\\/]target-pipeline[\\/].*\.ts$/ }, async ({ path: file }) => ({
      contents: (await readFile(file, 'utf8')).replace(ownRequire, ''),
      loader: 'ts',
    }));
  },
};

const bundles = [
  { entry: 'target-pipeline/main.ts', file: 'dist/target-pipeline/bundle.cjs' },
  { entry: 'drivers/ssh/agent/main.ts', file: 'dist/drivers/ssh/agent.cjs' },
  { entry: 'drivers/relay/agent/main.ts', file: 'dist/drivers/relay/agent.cjs' },
];

/** Resolves with the files that it wrote. */
export async function bundleForHosts(root) {
  for (const { entry, file } of bundles) {
    const { warnings } = await build({
      entryPoints: [path.join(root, entry)],
      outfile: path.join(root, file),
      bundle: true,
      platform: 'node',
      format: 'cjs',
      target: 'node26',
      legalComments: 'none',
      logLevel: 'warning',
      plugins: [plainRequire],
    });
    // Each warning is about code that works when it runs from its own folder, but not in the bundle.
    if (warnings.length > 0) throw new Error(`${entry} cannot be bundled: see the warnings above`);
  }
  return bundles.map(({ file }) => file);
}
