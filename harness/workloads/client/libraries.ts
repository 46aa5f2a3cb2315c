/** Finds the library of a client: the project's own, or else the one that this package ships. */
import { readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';

/** What the built-in clients need. An application may bring an older one along, as Mongoose 5 does. */
const majorsMin: Readonly<Record<string, number>> = { ioredis: 5, mongodb: 6, mysql2: 3, pg: 8 };

function isOld(name: string, url: string): boolean {
  try {
    const file = new URL(`${url.slice(0, url.lastIndexOf('/node_modules/'))}/node_modules/${name}/package.json`);
    const { version } = JSON.parse(readFileSync(file, 'utf8')) as { version: string };
    return Number.parseInt(version, 10) < (majorsMin[name] ?? 0);
  } catch {
    // It is linked from elsewhere.
    return false;
  }
}

/** `undefined`: it isn't installed. */
async function urlOf(name: string, targetFile: string): Promise<string | undefined> {
  const { createJiti } = await import('jiti');
  const jiti = createJiti(import.meta.url);
  const urls = [pathToFileURL(targetFile).href, import.meta.url].flatMap(
    (parentURL) => jiti.esmResolve(name, { parentURL, try: true }) ?? [],
  );
  return urls.find((url) => !isOld(name, url)) ?? urls[0];
}

/** Which of these packages are missing? */
export async function missingLibraries(names: readonly string[], targetFile: string): Promise<readonly string[]> {
  const urls = await Promise.all(names.map((name) => urlOf(name, targetFile)));
  return names.filter((_, index) => urls[index] === undefined);
}

export async function importLibrary(name: string, targetFile: string): Promise<unknown> {
  const url = await urlOf(name, targetFile);
  if (url === undefined) throw new Error(`the package ${name} isn't installed; npm install ${name}`);
  return import(url);
}
