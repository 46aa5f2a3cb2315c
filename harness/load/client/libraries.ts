/** Finds packages that people install themselves, beside the file of their target or beside this package. */
import { pathToFileURL } from 'node:url';

/** `undefined`: it isn't installed. */
async function urlOf(name: string, targetFile: string): Promise<string | undefined> {
  const { createJiti } = await import('jiti');
  const jiti = createJiti(import.meta.url);
  for (const parentURL of [pathToFileURL(targetFile).href, import.meta.url]) {
    const url = jiti.esmResolve(name, { parentURL, try: true });
    if (url !== undefined) return url;
  }
  return undefined;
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
