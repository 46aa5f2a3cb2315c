/**
 * Keeps Playwright from starting the servers that the run has started. It gets a configuration that wraps the team's.
 * A script that Node.js preloads adds `--config`, so this also works behind `npm test` or a shell script.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { playwrightConfigs } from '../../../../../targets/index.ts';

/** A JSON list of projects, which then run in place of what the command chooses. */
export const projectsVariable = 'SEAMPROOF_PLAYWRIGHT_PROJECTS';

const patienceVariable = 'SEAMPROOF_PLAYWRIGHT_PATIENCE';

/** Raises the time-outs of the configuration to these: that of a test, and those of one action or assertion. */
export const withTimeOuts = (testMs: number, stepMs: number): Readonly<Record<string, string>> => ({
  [patienceVariable]: JSON.stringify([testMs + stepMs, stepMs].map(Math.round)),
});

/** Playwright resolves paths from the folder of its configuration, so `wrap` makes them absolute. */
const script = String.raw`
const fs = require('node:fs');
const path = require('node:path');

exports.wrap = (loaded, file) => {
  const config = loaded.default ?? loaded;
  // Playwright takes the default of baseURL from a single webServer, which it no longer sees.
  if (config.webServer?.port) process.env.PLAYWRIGHT_TEST_BASE_URL = 'http://localhost:' + config.webServer.port;
  const here = (given) => path.resolve(path.dirname(file), given);
  const each = (change) => (given) => (Array.isArray(given) ? given.map(change) : change(given));
  const at = (changes) => (object) => ({
    ...object,
    ...Object.fromEntries(Object.entries(changes).flatMap(([key, change]) => (object[key] ? [[key, change(object[key])]] : []))),
  });
  const code = (id) => {
    for (const name of [here(id), id]) try { return require.resolve(name, { paths: [here('.')] }); } catch {}
    return id.startsWith('.') ? here(id) : id;
  };
  const template = (given) => (/^\{(?:testDir|snapshotDir)\}/.test(given) ? given : here(given));
  const matcher = at({ pathTemplate: template, stylePath: each(here) });
  const [ofTest, longer] = JSON.parse(process.env.${patienceVariable} ?? '[0, 0]').map((least) => (ms) => Math.max(ms, least));
  const usual = { testDir: config.testDir ?? '.', timeout: config.timeout ?? 30000, expect: { timeout: 5000, ...config.expect } };
  const ofProject = {
    timeout: ofTest, use: at({ actionTimeout: longer, navigationTimeout: longer }),
    testDir: here, outputDir: here, snapshotDir: here, snapshotPathTemplate: template,
    expect: at({ timeout: longer, toHaveScreenshot: matcher, toMatchAriaSnapshot: matcher }),
  };
  // The whole system is thrown away, and a teardown would remove what the next journey needs.
  const withoutTeardowns = (all) => all.filter(({ name }) => !name || !all.some((one) => one.teardown === name)).map(({ teardown, ...one }) => one);
  const projects = (all) => (ports === 'all' ? withoutTeardowns(all) : all).map(at(ofProject));
  const ofConfig = { tsconfig: here, globalSetup: each(code), globalTeardown: each(code), projects };
  const output = at({ outputFile: here, outputFolder: here, outputDir: here });
  const local = (id) => (id?.startsWith('.') ? here(id) : id);
  const reporters = (given) => (Array.isArray(given) ? given.map(([id, options = {}]) => [local(id), output(options)]) : local(given));
  const isOthers = ({ port, url }) => ports !== 'all' && !ports.includes(Number(port ?? (url && (new URL(url).port || 80))));
  return {
    ...at({ ...ofProject, ...ofConfig })({ ...config, ...usual }),
    webServer: [config.webServer || []].flat().filter(isOthers).map((one) => ({ ...one, cwd: here(one.cwd ?? '.') })),
    // The HTML reporter may wait for a person.
    reporter: ports === 'all' ? 'line' : reporters(config.reporter),
  };
};

function isModule(file) {
  if (/\.[cm][jt]s$/.test(file)) return /\.m.s$/.test(file);
  for (let folder = path.dirname(file); folder !== path.dirname(folder); folder = path.dirname(folder)) {
    const manifest = path.join(folder, 'package.json');
    if (fs.existsSync(manifest)) return require(manifest).type === 'module';
  }
  return false;
}

function useWrapper(argv) {
  const at = argv.findLastIndex((word) => /^(?:-c$|--config(?:=|$))/.test(word));
  const joined = /=(.*)/s.exec(argv[at] ?? '')?.[1];
  const place = path.resolve(at < 0 ? '.' : (joined ?? argv[at + 1] ?? '.'));
  const file = [place, ...names.map((name) => path.join(place, name))].find((one) => fs.existsSync(one) && fs.statSync(one).isFile());
  if (file === undefined || path.dirname(file) === __dirname) return;
  const [own, theirs, url] = [__filename, file, require('node:url').pathToFileURL(file)].map((one) => JSON.stringify(one));
  const name = require('node:crypto').createHash('sha256').update(file).digest('hex').slice(0, 12);
  const wrapper = path.join(__dirname, name + (isModule(file) ? '.mjs' : '.cjs'));
  const text = isModule(file)
    ? 'import own from "./preload.cjs"; import * as theirs from ' + url + '; export default own.wrap(theirs, ' + theirs + ');'
    : 'module.exports = require(' + own + ').wrap(require(' + theirs + '), ' + theirs + ');';
  if (!fs.existsSync(wrapper)) fs.writeFileSync(wrapper, text);
  if (at >= 0) argv.splice(at, joined === undefined ? 2 : 1);
  const chosen = process.env.${projectsVariable};
  if (chosen) argv.splice(3, Infinity, ...JSON.parse(chosen).map((one) => '--project=' + one));
  // A retry would be a second customer with the id of the first.
  argv.splice(3, 0, '--config', wrapper, ...(ports === 'all' ? ['--retries=0'] : []));
}

if (process.argv[2] === 'test' && /[/@]playwright(?:(?:\/test)?\/cli\.js)?$/.test(process.argv[1])) useWrapper(process.argv);
`;

/** Writes the script into `folder`, and returns the variables that load it. `ports`: of the servers to leave out. */
export function withoutWebServers(folder: string, ports: readonly number[] | 'all'): { readonly NODE_OPTIONS: string } {
  const file = path.resolve(folder, 'preload.cjs');
  mkdirSync(folder, { recursive: true });
  writeFileSync(file, `const [ports, names] = ${JSON.stringify([ports, playwrightConfigs])};${script}`);
  return { NODE_OPTIONS: `${process.env['NODE_OPTIONS'] ?? ''} --require ${JSON.stringify(file)}`.trim() };
}
