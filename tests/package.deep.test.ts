/** The package as users get it: the last commit from a git URL, and this checkout as a tarball. */
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import manifest from '../package.json' with { type: 'json' };
import { followTutorial } from './manual/tutorial.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';
import { temporaryDirectory } from './test-support/whole-run.ts';

const root = path.resolve(import.meta.dirname, '..');
const aside = temporaryDirectory();
const unpacked = path.join(aside.path, 'package');
const tarball = path.join(aside.path, `seamproof-${manifest.version}.tgz`);
const { stdout: commit } = await execa('git', ['rev-parse', 'HEAD'], { cwd: root });
const { stdout: registry } = await execa('npm', ['config', 'get', 'registry']);
// Not in /tmp, which a service sees through links. Plug'n'Play would not know the real paths of its packages.
const yarnFolder = mkdtempSync('/var/tmp/seamproof-yarn-');
const env = {
  YARN_NPM_REGISTRY_SERVER: registry,
  YARN_GLOBAL_FOLDER: yarnFolder,
  YARN_ENABLE_TELEMETRY: 'false',
  // In CI, Yarn 4 would refuse to write a lock file.
  YARN_ENABLE_IMMUTABLE_INSTALLS: 'false',
};
const sh = (line: string, cwd: string) => execa('sh', ['-c', line], { cwd, env, reject: false, all: true });

/** Resolves with what the command has printed to stdout. */
async function succeeds(line: string, cwd: string): Promise<string> {
  const { exitCode, all, stdout } = await sh(line, cwd);
  expect(exitCode, `${line}\n${all}`).toBe(0);
  return stdout;
}

interface Installer {
  readonly name: string;
  /** Commands that add packages, add Seamproof, and run a program with the project's packages. */
  readonly add: string;
  readonly addOurs: string;
  readonly exec: string;
}

const tools = path.join(aside.path, 'tools');
const toolVersions = 'pnpm@10.34.11 yarn-1@npm:yarn@1.22.22 @yarnpkg/cli-dist@4.19.0';
const pnpm = `node ${tools}/node_modules/pnpm/bin/pnpm.cjs`;
const yarn1 = `node ${tools}/node_modules/yarn-1/bin/yarn.js --silent --cache-folder ${aside.path}/yarn-1`;
const yarn4 = `node ${tools}/node_modules/@yarnpkg/cli-dist/bin/yarn.js`;

function installer(name: string, add: string, exec: string, source = tarball): Installer {
  return { name, add, addOurs: `${add} -D "${source}"`, exec };
}

const withNpm = installer('npm', 'npm install --no-audit', 'npx --no --');
const fromGit = installer('a git URL', withNpm.add, withNpm.exec, `git+${pathToFileURL(root)}#${commit}`);
const installers = [
  withNpm,
  installer('pnpm', `${pnpm} add --store-dir ${aside.path}/pnpm`, `${pnpm} exec`),
  installer('Yarn 1', `${yarn1} add --registry ${registry} --network-timeout 600000`, `${yarn1} exec --`),
  // With its default, Plug'n'Play, there is no node_modules.
  installer('Yarn 4', `${yarn4} add`, `${yarn4} exec`, `seamproof@file:${tarball}`),
  fromGit,
];

const directories = [aside];

function emptyProject(): string {
  const directory = temporaryDirectory();
  directories.push(directory);
  // Under root, nodes run as nobody.
  chmodSync(directory.path, 0o755);
  writeFileSync(path.join(directory.path, 'package.json'), '{}');
  return directory.path;
}

const projects = new Map<Installer, Promise<string>>();

/** A project with nothing but Seamproof. The tests share it, because an install from git takes minutes. */
function projectOf(how: Installer): Promise<string> {
  const install = async (cwd: string): Promise<string> => {
    await succeeds(how.addOurs, cwd);
    return cwd;
  };
  const project = projects.get(how) ?? install(emptyProject());
  projects.set(how, project);
  return project;
}

beforeAll(async () => {
  for (const folder of [aside.path, yarnFolder]) chmodSync(folder, 0o755);
  await succeeds(`npm pack --silent --pack-destination ${aside.path}`, root);
  await succeeds(`tar xzf ${tarball}`, aside.path);
  mkdirSync(tools);
  await succeeds(`npm install --no-audit --ignore-scripts --prefix . ${toolVersions}`, tools);
}, 900_000);
afterAll(() => {
  for (const directory of directories) directory.remove();
  rmSync(yarnFolder, { recursive: true });
}, 300_000);

it('holds no dependencies, native files, tests, source maps or compiled files that nothing loads', () => {
  const files = readdirSync(unpacked, { recursive: true, encoding: 'utf8' });
  const foreign = /node_modules|\.(?:node|so|dylib|dll|exe|o|wasm)$/;
  const needless =
    /\.test\.ts$|test-support|\.map$|tsbuildinfo|^dist\/(?:bench|core\/.*\.js$|target-pipeline\/.*\.ts$)/;
  expect(files.filter((file) => foreign.test(file) || needless.test(file))).toEqual([]);
});

/** Each has a newer version in its range, to which an installer could raise it. */
const older = { pg: '8.11.0', ioredis: '5.3.0', mysql2: '3.6.0', mongodb: '6.3.0', zod: '4.1.0' };

/** As in a team that added them long ago: ranges in `package.json`, and old versions in the lock file. */
async function projectWithOlderPackages({ add }: Installer): Promise<string> {
  const cwd = emptyProject();
  await succeeds(
    `${add} ${Object.entries(older)
      .map((one) => one.join('@'))
      .join(' ')}`,
    cwd,
  );
  // Only npm saves a range here. Yarn's lock file has the range in the key of each entry.
  for (const file of ['package.json', 'yarn.lock'].map((name) => path.join(cwd, name)).filter(existsSync)) {
    let text = readFileSync(file, 'utf8');
    for (const [name, version] of Object.entries(older))
      text = text.replace(new RegExp(`(?<="${name}": ?"|^"?${name}@(?:npm:)?)${version}`, 'm'), '^$&');
    writeFileSync(file, text);
  }
  return cwd;
}

describe.each(installers)('installed with $name', { timeout: 900_000 }, (how) => {
  it('runs the reference pipeline in an empty project', async () => {
    const printed = await succeeds(`${how.exec} harness test --nemesis pause-leader --time 30`, await projectOf(how));
    expect(printed).toContain('✓ VALID');
  });

  // Version 3 of it has peers that its own packages don't pass on, and Plug'n'Play refuses to load those.
  it('can load the library that makes the certificates of stand-ins', async () => {
    const project = await projectOf(how);
    const script = `const ours = require('node:module').createRequire(require.resolve('seamproof'));
      ours('reflect-metadata');
      ours('@peculiar/x509');`;
    writeFileSync(path.join(project, 'load.cjs'), script);
    await succeeds(`${how.exec} node load.cjs`, project);
  });

  let cwd = '';

  it("leaves a team's older packages in their versions, and among those for production", async () => {
    cwd = await projectWithOlderPackages(how);
    await succeeds(how.addOurs, cwd);
    const { dependencies } = JSON.parse(readFileSync(path.join(cwd, 'package.json'), 'utf8'));
    const names = Object.keys(older);
    expect(dependencies).toEqual(
      Object.fromEntries(Object.entries(older).map(([name, version]) => [name, `^${version}`])),
    );
    const script = `for (const name of ${JSON.stringify(names)}) console.log(require(name + '/package.json').version);`;
    writeFileSync(path.join(cwd, 'versions.cjs'), script);
    expect((await succeeds(`${how.exec} node versions.cjs`, cwd)).split('\n')).toEqual(Object.values(older));
  });

  it.runIf(hasOwnNetworksAnd('psql', 'curl'))("finds a bug in that team's pipeline", async () => {
    cpSync(path.join(unpacked, 'examples/payouts'), cwd, { recursive: true });
    // Under Plug'n'Play, a plain `node` finds no packages, with or without the harness.
    if (existsSync(path.join(cwd, '.pnp.cjs')))
      await succeeds("sed -i 's|command: node|& -r ./.pnp.cjs --loader ./.pnp.loader.mjs|' compose.yaml", cwd);
    const flags = '--nemesis lost-response:from=api:to=db --time 15 --horizon 3s';
    const { exitCode, all } = await sh(`${how.exec} harness test ${flags} -- sh order.sh`, cwd);
    expect([exitCode, all]).toEqual([1, expect.stringContaining('DOUBLED')]);
  });
});

const tutorials = [
  { title: 'exploring', page: 'node_modules/seamproof/docs/get-started/tutorial.md', codes: [1, 0, 0] },
  { title: 'load', page: undefined, codes: [1, 0, 1, 0, 1, 0] },
];

describe.runIf(hasOwnNetworksAnd('psql', 'curl')).each(tutorials)('the tutorial on $title', ({ page, codes }) => {
  it.concurrent.for([
    { from: 'a git URL', how: fromGit },
    { from: 'a tarball', how: withNpm },
  ])('works after an install from $from', { timeout: 900_000 }, async ({ how }) => {
    const cwd = await projectOf(how);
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

it('satisfies publint', () => succeeds(`npx --yes publint@0.3.25 --strict ${tarball}`, aside.path));

it('satisfies attw, as a package of ES modules', () =>
  succeeds(`npx --yes @arethetypeswrong/cli@0.18.5 --profile esm-only ${tarball}`, aside.path));

it('has declarations that compile without skipLibCheck', async () => {
  const cwd = await projectOf(withNpm);
  const compilers = (['typescript', '@types/node', 'vitest'] as const).map(
    (name) => `${name}@${manifest.devDependencies[name]}`,
  );
  const imports = Object.keys(manifest.exports).map((entry) => `import '${path.posix.join('seamproof', entry)}';`);
  writeFileSync(path.join(cwd, 'all.mts'), imports.join('\n'));
  await succeeds(`npm install --no-audit ${compilers.join(' ')}`, cwd);
  await succeeds('npx --no -- tsc --noEmit --strict --module nodenext --types node all.mts', cwd);
});
