/**
 * An image with the databases of this machine, made without a registry: their files, the libraries that they load, and
 * the npm package `pg`.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { build } from 'esbuild';
import { docker } from './engine.ts';

const name = 'seamproof-test-databases';

/** The base image has the C library itself. `cp` follows links, so each library has the name by which it is loaded. */
const copyScript = `
  mkdir -p "$1"; cd "$1"
  (cd / && tar -c --exclude=bitcode --exclude='llvmjit*' --exclude='config-3*' $2) | tar -x
  find usr -type f -path '*/bin/*' -o -type f -name '*.so' | xargs ldd 2>/dev/null | sed -n 's/.* => \\(\\/.*\\) (.*/\\1/p' | sort -u |
    grep -Ev '/(libc|libm|libdl|librt|libpthread|libresolv)\\.so' | while read -r library; do
      folder=$(readlink -f "$(dirname "$library")")
      mkdir -p ".$folder" && cp -L "$library" ".$folder/"
    done`;

export const postgresqlFiles = 'usr/lib/postgresql usr/share/postgresql';

/** Copies files of this machine below `root`, with their libraries. `patterns` are for a shell, and start at `/`. */
export function copyPrograms(root: string, patterns: string): void {
  execFileSync('sh', ['-euc', copyScript, 'sh', root, patterns], { stdio: ['ignore', 'ignore', 'inherit'] });
}

export async function databaseImage(): Promise<string> {
  const context = mkdtempSync(path.join(tmpdir(), 'seamproof-databases-'));
  try {
    const root = path.join(context, 'root');
    const client = path.join(root, 'node_modules/pg');
    mkdirSync(client, { recursive: true });
    copyPrograms(root, postgresqlFiles);
    execFileSync('sh', ['-euc', 'mkdir -p "$1" && cp "$(command -v etcd)" "$1"', 'sh', path.join(root, 'usr/bin')]);
    writeFileSync(path.join(client, 'package.json'), '{ "main": "index.js" }');
    await build({
      entryPoints: ['pg'],
      bundle: true,
      platform: 'node',
      external: ['pg-native'],
      outfile: path.join(client, 'index.js'),
      absWorkingDir: path.resolve(import.meta.dirname, '../..'),
      logLevel: 'error',
    });
    writeFileSync(path.join(context, 'Dockerfile'), 'FROM seamproof-base\nCOPY root /\n');
    docker('build', '--quiet', '--tag', name, context);
    return name;
  } finally {
    rmSync(context, { recursive: true, force: true });
  }
}
