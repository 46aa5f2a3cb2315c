// Builds what ships into `dist/`, unless that is current: the bundles of the command, the report's browser script, the
// reference pipeline and the agents, and the type declarations. It also links the command, so that `npx harness` works
// in this directory. It doesn't check types: `npm run typecheck` does that.
// Try it: node scripts/build.mjs
import {
  chmodSync,
  cpSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildUnlessCurrent } from './build-stamp.mjs';

const root = path.resolve(path.dirname(fileURLToPath(import.meta.url)), '..');
const require = createRequire(import.meta.url);
const command = path.join(root, 'dist/harness/cli/main.js');

/** @returns {boolean} */
function hasBuildTools() {
  try {
    require.resolve('typescript-native/package.json');
    require.resolve('esbuild');
    return true;
  } catch {
    return false;
  }
}

/** They run inside users' applications, as they are written. @returns {string[]} the files that it wrote */
function copyHooks() {
  const hooks = [
    'learn/lines/hooks/hook.cjs',
    'learn/lines/hooks/sitecustomize.py',
    'customers/command/suites/playwright-preload.cjs',
  ];
  return hooks.map((hook) => {
    const file = `harness/${hook}`;
    cpSync(path.join(root, file), path.join(root, 'dist', file));
    return `dist/${file}`;
  });
}

/** @returns {Promise<string[]>} the files that it wrote */
async function build() {
  // Imported only now, because loading the tools takes longer than finding that the build is current.
  const { bundleReportClient } = await import('../reports/client/bundle.mjs');
  const { bundleCommand, bundleModule } = await import('./bundle-command.mjs');
  const { bundleForHosts } = await import('./bundle-for-hosts.mjs');
  const { emitDeclarations } = await import('./emit-declarations.mjs');
  // First, because the command's metadata lists the seeded bugs.
  const bugList = await bundleModule(root, 'target-pipeline/bugs/index.ts');
  const bundles = await Promise.all([bundleReportClient(root), bundleForHosts(root), bundleCommand(root)]);
  const packed = [...bundles.flat(), ...emitDeclarations(root), ...copyHooks()];
  // `dist/` also holds benchmarks, and chunks of earlier builds that a running command may still load.
  const ignored = ['*.*', ...packed.map((file) => file.replace(/^dist/, '!'))];
  writeFileSync(path.join(root, 'dist/.npmignore'), `${ignored.join('\n')}\n`);
  return [...packed, bugList, 'dist/.npmignore'];
}

/**
 * Links the command into `node_modules/.bin`, as npm does for dependencies. Else `npx harness` would look for it in a
 * registry.
 */
function linkCommand() {
  const bin = path.join(root, 'node_modules/.bin');
  const link = path.join(bin, 'harness');
  const target = path.relative(bin, command);
  if (process.platform === 'win32' || !existsSync(path.join(root, 'node_modules'))) return;
  mkdirSync(bin, { recursive: true });
  const present = lstatSync(link, { throwIfNoEntry: false });
  if (present?.isSymbolicLink() && readlinkSync(link) === target) return;
  rmSync(link, { force: true });
  symlinkSync(target, link);
}

// `npx harness` in this directory links the package, and so runs `prepare` each time.
const { npm_command: npmCommand, npm_lifecycle_event: event } = process.env;
if (npmCommand === 'exec' && event === 'prepare' && existsSync(command)) process.exit(0);

if (!hasBuildTools()) {
  console.error(
    'seamproof: cannot build, because the development dependencies are missing. Run `npm ci` without `--omit=dev`.',
  );
  // `npm ci --omit=dev` beside a finished build must still succeed.
  process.exit(existsSync(command) ? 0 : 1);
}

await buildUnlessCurrent(root, build);
chmodSync(command, 0o755);
linkCommand();
