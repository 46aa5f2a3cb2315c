/**
 * Loads the browser scripts and the style sheet of HTML pages. A built package has them as files. When run from source,
 * they are bundled here, so that a change is visible without a build.
 */
import { readFile } from 'node:fs/promises';

export interface ReportClient {
  readonly script: string;
  /** The script of the page of runs. */
  readonly runsScript: string;
  readonly style: string;
}

interface Bundler {
  buildReportClient(): Promise<ReportClient>;
}

export async function loadReportClient(): Promise<ReportClient> {
  return import.meta.url.endsWith('.ts') ? bundleFromSource() : readBundle();
}

async function bundleFromSource(): Promise<ReportClient> {
  const bundler = (await import(new URL('../client/bundle.mjs', import.meta.url).href)) as Bundler;
  return bundler.buildReportClient();
}

async function readBundle(): Promise<ReportClient> {
  const read = async (name: string): Promise<string> => {
    const file = new URL(`../client/${name}`, import.meta.url);
    try {
      return await readFile(file, 'utf8');
    } catch (cause) {
      throw new Error(
        `${name}, which HTML reports need, is missing from the package (${file.pathname}); build the package again`,
        {
          cause,
        },
      );
    }
  };
  const [script, runsScript, style] = await Promise.all([
    read('report-client.js'),
    read('runs-client.js'),
    read('report-client.css'),
  ]);
  return { script, runsScript, style };
}
