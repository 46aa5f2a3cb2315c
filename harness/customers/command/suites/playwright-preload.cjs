// Node.js preloads this into a team's test command. See `playwright-wrapper.ts`, which writes its settings.
const { createHash } = require('node:crypto');
const fs = require('node:fs');
const path = require('node:path');
const { pathToFileURL } = require('node:url');

/** @type {{ ports: number[] | 'all', names: string[], projectsVariable: string, patienceVariable: string }} */
const { ports, names, projectsVariable, patienceVariable } = require(path.join(__dirname, 'preload.json'));

/** Changes one value, or each of a list. */
const each = (change) => (given) => (Array.isArray(given) ? given.map(change) : change(given));

/** Changes those properties of an object that it has. */
const at = (changes) => (object) => {
  const present = Object.keys(changes).filter((key) => object[key]);
  return { ...object, ...Object.fromEntries(present.map((key) => [key, changes[key](object[key])])) };
};

/** The whole system is thrown away, and a teardown would remove what the next journey needs. */
const withoutTeardowns = (all) =>
  all.filter(({ name }) => !name || !all.some((one) => one.teardown === name)).map(({ teardown, ...one }) => one);

const isOthers = ({ port, url }) =>
  ports !== 'all' && !ports.includes(Number(port ?? (url && (new URL(url).port || 80))));

/** @param {string} id @param {string} folder @returns {string} */
function resolveModule(id, folder) {
  for (const name of [path.resolve(folder, id), id]) {
    try {
      return require.resolve(name, { paths: [folder] });
    } catch {
      // Playwright reports it, if it can't find it either.
    }
  }
  return id.startsWith('.') ? path.resolve(folder, id) : id;
}

/** Playwright resolves paths from the folder of its configuration, so this makes them absolute. */
exports.wrap = (loaded, file) => {
  const config = loaded.default ?? loaded;
  // Playwright takes the default of baseURL from a single webServer, which it no longer sees.
  if (config.webServer?.port) process.env.PLAYWRIGHT_TEST_BASE_URL = `http://localhost:${config.webServer.port}`;
  const here = (given) => path.resolve(path.dirname(file), given);
  const code = (id) => resolveModule(id, here('.'));
  const template = (given) => (/^\{(?:testDir|snapshotDir)\}/.test(given) ? given : here(given));
  const matcher = at({ pathTemplate: template, stylePath: each(here) });
  const [ofTest, longer] = JSON.parse(process.env[patienceVariable] ?? '[0, 0]').map(
    (least) => (ms) => Math.max(ms, least),
  );
  const usual = {
    testDir: config.testDir ?? '.',
    timeout: config.timeout ?? 30000,
    expect: { timeout: 5000, ...config.expect },
  };
  const ofProject = {
    timeout: ofTest,
    use: at({ actionTimeout: longer, navigationTimeout: longer }),
    testDir: here,
    outputDir: here,
    snapshotDir: here,
    snapshotPathTemplate: template,
    expect: at({ timeout: longer, toHaveScreenshot: matcher, toMatchAriaSnapshot: matcher }),
  };
  const projects = (all) => (ports === 'all' ? withoutTeardowns(all) : all).map(at(ofProject));
  const ofConfig = { tsconfig: here, globalSetup: each(code), globalTeardown: each(code), projects };
  const output = at({ outputFile: here, outputFolder: here, outputDir: here });
  const local = (id) => (id?.startsWith('.') ? here(id) : id);
  const reporters = (given) =>
    Array.isArray(given) ? given.map(([id, options = {}]) => [local(id), output(options)]) : local(given);
  return {
    ...at({ ...ofProject, ...ofConfig })({ ...config, ...usual }),
    webServer: [config.webServer || []]
      .flat()
      .filter(isOthers)
      .map((one) => ({ ...one, cwd: here(one.cwd ?? '.') })),
    // The HTML reporter may wait for a person.
    reporter: ports === 'all' ? 'line' : reporters(config.reporter),
  };
};

/** @param {string} file @returns {boolean} */
function isModule(file) {
  if (/\.[cm][jt]s$/.test(file)) return /\.m.s$/.test(file);
  for (let folder = path.dirname(file); folder !== path.dirname(folder); folder = path.dirname(folder)) {
    const manifest = path.join(folder, 'package.json');
    if (fs.existsSync(manifest)) return require(manifest).type === 'module';
  }
  return false;
}

/** @param {string[]} argv */
function addWrapperTo(argv) {
  const at = argv.findLastIndex((word) => /^(?:-c$|--config(?:=|$))/.test(word));
  const joined = /=(.*)/s.exec(argv[at] ?? '')?.[1];
  const place = path.resolve(at < 0 ? '.' : (joined ?? argv[at + 1] ?? '.'));
  const file = [place, ...names.map((name) => path.join(place, name))].find(
    (one) => fs.existsSync(one) && fs.statSync(one).isFile(),
  );
  if (file === undefined || path.dirname(file) === __dirname) return;
  const [own, theirs, url] = [__filename, file, pathToFileURL(file)].map((one) => JSON.stringify(one));
  const name = createHash('sha256').update(file).digest('hex').slice(0, 12);
  const wrapper = path.join(__dirname, name + (isModule(file) ? '.mjs' : '.cjs'));
  const text = isModule(file)
    ? `import own from "./preload.cjs"; import * as theirs from ${url}; export default own.wrap(theirs, ${theirs});`
    : `module.exports = require(${own}).wrap(require(${theirs}), ${theirs});`;
  if (!fs.existsSync(wrapper)) fs.writeFileSync(wrapper, text);
  if (at >= 0) argv.splice(at, joined === undefined ? 2 : 1);
  const chosen = process.env[projectsVariable];
  if (chosen) argv.splice(3, Infinity, ...JSON.parse(chosen).map((one) => `--project=${one}`));
  // A retry would be a second customer with the id of the first.
  argv.splice(3, 0, '--config', wrapper, ...(ports === 'all' ? ['--retries=0'] : []));
}

if (process.argv[2] === 'test' && /[/@]playwright(?:(?:\/test)?\/cli\.js)?$/.test(process.argv[1]))
  addWrapperTo(process.argv);
