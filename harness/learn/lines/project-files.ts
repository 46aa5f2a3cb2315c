/** Finds the team's own copy of a file that a container, a source map or a log knows under another path. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { maxOf } from '../../../core/util/extremes.ts';
import { isWithin, real } from '../../../core/util/paths.ts';

const packages = /(?:^|\/)((?:node_modules|(?:site|dist)-packages|gems|vendor|\.yarn)\/.*)/;
/** Such as `venv/bin/gunicorn`. */
const launcher = /(?:^\/usr(?:\/local)?|env)\/bin\/[^/.]+$/;
const foldersMax = 5000;

export const isOfLibrary = (file: string): boolean => packages.test(file) || launcher.test(file);

/** Its paths are relative, with slashes. */
export class ProjectFiles {
  readonly #root: string;
  #all: readonly string[] | undefined;
  #byName: ReadonlyMap<string, readonly string[]> | undefined;

  constructor(root: string) {
    this.#root = real(root);
  }

  /** Without those of libraries. */
  get all(): readonly string[] {
    this.#all ??= this.#list();
    return this.#all;
  }

  named(name: string): readonly string[] {
    this.#byName ??= Map.groupBy(this.all, (one) => path.posix.basename(one));
    return this.#byName.get(name) ?? [];
  }

  read(file: string): string | undefined {
    try {
      return readFileSync(path.join(this.#root, file), 'utf8');
    } catch {
      return undefined;
    }
  }

  ofLibrary(file: string): string {
    if (isWithin(file, this.#root)) return path.relative(this.#root, file);
    const parts = file.split('/');
    const ends = parts.map((_, at) => parts.slice(at).join('/')).filter((end) => packages.test(end));
    return ends.find((end) => existsSync(path.join(this.#root, end))) ?? packages.exec(file)?.[1] ?? file.slice(1);
  }

  /** The only one that has this text, if that is known, and shares most of the end of the path. */
  find(file: string, text?: string): string | undefined {
    const hasText = (one: string): boolean => text === undefined || this.read(one) === text;
    const same = path.relative(this.#root, file);
    const isHere = path.isAbsolute(file) && (text !== undefined || isWithin(file, this.#root));
    if (isHere && existsSync(file) && hasText(same)) return same;
    const wanted = file.split('/').reverse();
    const sharedBy = (one: string): number =>
      [...one.split('/').reverse(), undefined].findIndex((part, at) => part === undefined || part !== wanted[at]);
    const candidates = this.named(wanted[0] ?? '')
      .filter(hasText)
      .filter(
        // A name alone may be that of any library's file.
        (one) =>
          text !== undefined ||
          sharedBy(one) === Math.min(wanted.filter(Boolean).length, one.split('/').length) ||
          sharedBy(one) > 1,
      );
    const best = candidates.filter((one) => sharedBy(one) === maxOf(candidates.map(sharedBy)));
    return best.length === 1 ? best[0] : undefined;
  }

  #list(): readonly string[] {
    const folders = ['.'];
    const files: string[] = [];
    // The loop also visits what it adds.
    for (const folder of folders) {
      try {
        for (const entry of readdirSync(path.join(this.#root, folder), { withFileTypes: true })) {
          const inner = path.posix.join(folder, entry.name);
          if (entry.isFile()) files.push(inner);
          else if (entry.isDirectory() && !/^(?:\.|runs$)/.test(entry.name) && !isOfLibrary(`${inner}/`))
            if (folders.length < foldersMax) folders.push(inner);
        }
      } catch {
        // A container may have left a folder that the user can't read.
      }
    }
    return files;
  }
}
