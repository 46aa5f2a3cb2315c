/**
 * Next.js sends all server actions of a page to the path of that page, with an id that changes with each build. Its
 * manifest has their names.
 */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { nextFoldersIn } from '../../drivers/index.ts';

const manifests = ['dev/server', 'server'].map((folder) => `${folder}/server-reference-manifest.json`);

function nameIn(manifest: string, id: string): string | undefined {
  try {
    const { node, edge } = JSON.parse(readFileSync(manifest, 'utf8'));
    const name: unknown = (node?.[id] ?? edge?.[id])?.exportedName;
    // An inline action is exported as `$$RSC_SERVER_ACTION_0`.
    return typeof name === 'string' && /^(?!default$)\w+$/.test(name) ? name : undefined;
  } catch {
    return undefined;
  }
}

/** Looks each id up when it first comes, because a development server adds an action only once it has compiled it. */
export function actionNamesIn(folders: () => readonly string[]): (id: string) => string | undefined {
  const names = new Map<string, string | undefined>();
  return (id) => {
    if (!names.has(id)) {
      const files = folders()
        .flatMap((folder) => nextFoldersIn(folder))
        .flatMap((folder) => manifests.map((file) => path.join(folder, file)));
      names.set(id, files.map((file) => nameIn(file, id)).find(Boolean));
    }
    return names.get(id);
  };
}
