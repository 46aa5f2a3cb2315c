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

/** Resolves with the files that it wrote. */
export async function bundleReportClient(root) {
  const { script, runsScript, style } = await buildReportClient();
  const directory = 'dist/reports/client';
  const files = {
    [`${directory}/report-client.js`]: script,
    [`${directory}/runs-client.js`]: runsScript,
    [`${directory}/report-client.css`]: style,
  };
  await mkdir(path.join(root, directory), { recursive: true });
  await Promise.all(Object.entries(files).map(([file, text]) => writeFile(path.join(root, file), text)));
  return Object.keys(files);
}
