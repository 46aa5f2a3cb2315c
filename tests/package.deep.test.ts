/** The package as users get it: the last commit from a git URL, and this checkout as a tarball. */
import { chmodSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import manifest from '../package.json' with { type: 'json' };
import { followTutorial } from './manual/tutorial.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';
import { temporaryDirectory } from './test-support/whole-run.ts';

const root = path.resolve(import.meta.dirname, '..');
const project = temporaryDirectory();
const withTarball = temporaryDirectory();
const aside = temporaryDirectory();
const unpacked = path.join(aside.path, 'package');
const tarball = path.join(aside.path, `seamproof-${manifest.version}.tgz`);
const sh = (line: string, cwd: string) => execa('sh', ['-c', line], { cwd, reject: false, all: true });

async function succeeds(line: string, cwd = project.path): Promise<void> {
  const { exitCode, all } = await sh(line, cwd);
  expect(exitCode, all).toBe(0);
}

async function install(source: string, cwd: string): Promise<void> {
  // Under root, nodes run as nobody.
  chmodSync(cwd, 0o755);
  writeFileSync(path.join(cwd, 'package.json'), '{}');
  await succeeds(`npm install --no-audit pg@8.20.0 && npm install --no-audit --save-dev "${source}"`, cwd);
}

beforeAll(async () => {
  const { stdout: commit } = await execa('git', ['rev-parse', 'HEAD'], { cwd: root });
  await Promise.all([
    install(`git+${pathToFileURL(root)}#${commit}`, project.path),
    succeeds(`npm pack --silent --pack-destination ${aside.path}`, root).then(() => install(tarball, withTarball.path)),
  ]);
  // Not in the project, where Playwright would take the examples for its tests.
  await succeeds(`cp -R node_modules/seamproof ${unpacked} && rm -rf ${unpacked}/node_modules`);
  await succeeds('tar czf packed.tgz package', aside.path);
}, 900_000);
afterAll(() => {
  for (const directory of [project, withTarball, aside]) directory.remove();
}, 120_000);

// Unless ours is bundled, npm raises theirs to the same version, so that one copy serves both.
it("leaves the project's own driver in its version, and among those for production", () =>
  succeeds('npm ls --omit=dev --depth=0 pg@8.20.0'));

it('holds no tests, source maps or compiled files that nothing loads', () => {
  const files = readdirSync(unpacked, { recursive: true, encoding: 'utf8' });
  const needless =
    /\.test\.ts$|test-support|\.map$|tsbuildinfo|^dist\/(?:bench|core\/.*\.js$|target-pipeline\/.*\.ts$)/;
  expect(files.filter((file) => needless.test(file))).toEqual([]);
});

const tutorials = [
  { title: 'exploring', page: undefined, codes: [1, 0, 0] },
  { title: 'load', page: 'node_modules/seamproof/docs/get-started/under-load.md', codes: [1, 0, 1, 0, 1, 0] },
];

describe.runIf(hasOwnNetworksAnd('psql', 'curl')).each(tutorials)('the tutorial on $title', ({ page, codes }) => {
  it.concurrent.for([
    { from: 'a git URL', cwd: project.path },
    { from: 'a tarball', cwd: withTarball.path },
  ])('works after an install from $from', { timeout: 900_000 }, async ({ cwd }) => {
    // Each tutorial begins with nothing but the install.
    for (const name of readdirSync(cwd).filter((one) => !/^(?:package|node_modules)/.test(one)))
      rmSync(path.join(cwd, name), { recursive: true });
    await succeeds('npm pkg delete scripts', cwd);
    const harness = async (line: string) => {
      const { exitCode, stdout, stderr } = await sh(`npx --no -- harness ${line}`, cwd);
      return { code: exitCode ?? null, stdout, stderr };
    };
    expect(await followTutorial(cwd, harness, (line) => succeeds(line, cwd), page)).toEqual(codes);
  });
});

it('runs the reference pipeline', () =>
  succeeds('npx --no -- harness test --workload registers --rate 20 --nemesis none --time 3 --allow-unknown'));

it('satisfies publint', () => succeeds('npx --yes publint@0.3.25 --strict packed.tgz', aside.path));

it('satisfies attw, as a package of ES modules', () =>
  succeeds('npx --yes @arethetypeswrong/cli@0.18.5 --profile esm-only packed.tgz', aside.path));

it('has declarations that compile without skipLibCheck', async () => {
  const tools = (['typescript', '@types/node', 'vitest'] as const).map(
    (name) => `${name}@${manifest.devDependencies[name]}`,
  );
  const imports = Object.keys(manifest.exports).map((entry) => `import '${path.posix.join('seamproof', entry)}';`);
  writeFileSync(path.join(project.path, 'all.mts'), imports.join('\n'));
  await succeeds(`npm install --no-audit ${tools.join(' ')}`);
  await succeeds('npx --no -- tsc --noEmit --strict --module nodenext --types node all.mts');
});
