/** Reads what a command may run: the files that it names, and the recipes of its task runner. */
import path from 'node:path';
import { type Command, foldersOf, textOf, withScripts } from './process.ts';

const recipeFiles = new Map([
  ['make', ['GNUmakefile', 'makefile', 'Makefile']],
  ['just', ['justfile', 'Justfile', '.justfile']],
  ['task', ['Taskfile.yml', 'Taskfile.yaml']],
  ['rake', ['Rakefile']],
  ['invoke', ['tasks.py']],
]);
/** The words of other files, such as a bundle of JavaScript, are not commands. */
const ofShellOrRecipes = /^(?:\.?[^.]+|.+\.(?:sh|bash|mk)|Taskfile\..+)$/;

/** The command, and the text of each file that it leads to. A Makefile counts as a whole, whatever the goal. */
export function textsRunBy({ command, directory }: Command): readonly string[] {
  const seen = new Set<string>();
  const follow = (script: string, from: readonly string[]): readonly string[] => {
    const text = withScripts(script, directory);
    const entered = foldersOf({ command: text.replaceAll(' -C ', ' cd '), directory });
    const folders = [...new Set([...from, ...entered])];
    // In `$ROOT/db/load` and `$(dirname "$0")/load`, the variable part is taken to be one of the folders.
    const words = new Set(text.replace(/(?:\$\w+|[)}])"?\//g, ' ').match(/[\w./-]+/g));
    const named = [...words]
      .flatMap((word) => recipeFiles.get(word) ?? word)
      .flatMap((name) => folders.map((folder) => path.resolve(folder, name)))
      .flatMap((file) => {
        const content = seen.has(file) ? '' : textOf(file);
        seen.add(file);
        if (content === '' || content.includes('\0')) return [];
        return ofShellOrRecipes.test(path.basename(file)) ? follow(content, [...folders, path.dirname(file)]) : content;
      });
    return [text, ...named];
  };
  return follow(command, []);
}
