// Builds `dist/`: compiles TypeScript, and bundles the report's browser script, the reference pipeline, the agent for
// SSH hosts and the command. It also makes the command executable, so that `npx harness` works in this directory. It
// leaves out tests, and doesn't check types: `npm run typecheck` does that, for tests too.
// Try it: node scripts/build.mjs
import { spawnSync } from 'node:child_process';
import { chmodSync, existsSync, lstatSync, mkdirSync, readlinkSync, rmSync, symlinkSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

const root = path.resolve(path.dirname(fileURLToPath(import.meta.url)), '..');
const require = createRequire(import.meta.url);
const command = path.join(root, 'dist/harness/cli/main.js');

function tscPath() {
  try {
    return require.resolve('typescript/bin/tsc');
  } catch {
    return undefined;
  }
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

const tsc = tscPath();
if (tsc === undefined) {
  if (existsSync(command)) process.exit(0);
  console.error(
    'seamproof: cannot build, because the development dependencies are missing. Run `npm ci` without `--omit=dev`.',
  );
  process.exit(1);
}

const compiled = spawnSync(process.execPath, [tsc, '-p', path.join(root, 'tsconfig.build.json')], { stdio: 'inherit' });
if (compiled.status !== 0) process.exit(compiled.status ?? 1);

const bundler = path.join(root, 'reports/client/bundle.mjs');
if (existsSync(bundler)) {
  const { bundleReportClient } = await import(pathToFileURL(bundler).href);
  await bundleReportClient(root);
}
const { bundleForHosts } = await import('./bundle-for-hosts.mjs');
await bundleForHosts(root);
const { bundleCommand } = await import('./bundle-command.mjs');
const { listPackedFiles } = await import('./list-packed-files.mjs');
listPackedFiles(root, await bundleCommand(root));

if (existsSync(command)) {
  chmodSync(command, 0o755);
  linkCommand();
}
