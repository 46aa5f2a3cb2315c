/**
 * Bundles the browser scripts and the style sheet of HTML pages. The build writes them to `dist/reports/client/`. When
 * run from source, the reporters call `buildReportClient` themselves, so that they never use an old build.
 */
import { mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { build } from 'esbuild';

const here = import.meta.dirname;
const common = {
  bundle: true,
  minify: true,
  write: false,
  legalComments: 'none',
  logLevel: 'silent',
  charset: 'ascii',
  target: 'es2022',
};

export async function buildReportClient() {
  const [script, runsScript, style] = await Promise.all([
    build({ ...common, entryPoints: [path.join(here, 'main.js')], format: 'iife' }),
    build({ ...common, entryPoints: [path.join(here, 'runs.js')], format: 'iife' }),
    build({ ...common, entryPoints: [path.join(here, 'style/report.css')] }),
  ]);
  return {
    script: script.outputFiles[0].text,
    runsScript: runsScript.outputFiles[0].text,
    style: style.outputFiles[0].text,
  };
}

export async function bundleReportClient(root) {
  const { script, runsScript, style } = await buildReportClient();
  const directory = path.join(root, 'dist/reports/client');
  await mkdir(directory, { recursive: true });
  await Promise.all([
    writeFile(path.join(directory, 'report-client.js'), script),
    writeFile(path.join(directory, 'runs-client.js'), runsScript),
    writeFile(path.join(directory, 'report-client.css'), style),
  ]);
}
