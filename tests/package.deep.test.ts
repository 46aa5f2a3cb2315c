/** The last commit as users get it: npm clones it from a git URL, builds it, packs it and installs it. */
import { readdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, it } from 'vitest';
import manifest from '../package.json' with { type: 'json' };
import { followTutorial } from './manual/tutorial.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';
import { temporaryDirectory } from './test-support/whole-run.ts';

const root = path.resolve(import.meta.dirname, '..');
const project = temporaryDirectory();
const aside = temporaryDirectory();
const unpacked = path.join(aside.path, 'package');
const sh = (line: string) => execa('sh', ['-c', line], { cwd: project.path, reject: false, all: true });

async function succeeds(line: string): Promise<void> {
  const { exitCode, all } = await sh(line);
  expect(exitCode, all).toBe(0);
}

beforeAll(async () => {
  writeFileSync(path.join(project.path, 'package.json'), '{}');
  await succeeds('npm install --no-audit pg@8.20.0');
  const { stdout: commit } = await execa('git', ['rev-parse', 'HEAD'], { cwd: root });
  await succeeds(`npm install --no-audit "git+${pathToFileURL(root)}#${commit}"`);
  // Not in the project, where Playwright would take the examples for its tests.
  await succeeds(`cp -R node_modules/seamproof ${unpacked} && rm -rf ${unpacked}/node_modules`);
  await succeeds(`tar czf packed.tgz -C ${aside.path} package`);
}, 900_000);
afterAll(() => {
  project.remove();
  aside.remove();
});

// Unless ours is bundled, npm raises theirs to the same version, so that one copy serves both.
it("leaves the project's own driver in its version, and among those for production", () =>
  succeeds('npm ls --omit=dev --depth=0 pg@8.20.0'));

it('holds no tests, source maps or compiled files that nothing loads', () => {
  const files = readdirSync(unpacked, { recursive: true, encoding: 'utf8' });
  const needless =
    /\.test\.ts$|test-support|\.map$|tsbuildinfo|^dist\/(?:bench|core\/.*\.js$|target-pipeline\/.*\.ts$)/;
  expect(files.filter((file) => needless.test(file))).toEqual([]);
});

it.runIf(hasOwnNetworksAnd('psql'))('is all that the tutorial needs', { timeout: 900_000 }, async () => {
  const codes = await followTutorial(
    project.path,
    async (line) => {
      const { exitCode, stdout, stderr } = await sh(`npx --no -- harness ${line}`);
      return { code: exitCode ?? null, stdout, stderr };
    },
    succeeds,
  );
  expect(codes).toEqual([1, 0, 0]);
});

it('runs the reference pipeline', () =>
  succeeds('npx --no -- harness test --workload registers --rate 20 --nemesis none --time 3 --allow-unknown'));

it('satisfies publint', () => succeeds('npx --yes publint@0.3.25 --strict packed.tgz'));

it('satisfies attw, as a package of ES modules', () =>
  succeeds('npx --yes @arethetypeswrong/cli@0.18.5 --profile esm-only packed.tgz'));

it('has declarations that compile without skipLibCheck', async () => {
  const tools = (['typescript', '@types/node', 'vitest'] as const).map(
    (name) => `${name}@${manifest.devDependencies[name]}`,
  );
  const imports = Object.keys(manifest.exports).map((entry) => `import '${path.posix.join('seamproof', entry)}';`);
  writeFileSync(path.join(project.path, 'all.mts'), imports.join('\n'));
  await succeeds(`npm install --no-audit ${tools.join(' ')}`);
  await succeeds('npx --no -- tsc --noEmit --strict --module nodenext --types node all.mts');
});
