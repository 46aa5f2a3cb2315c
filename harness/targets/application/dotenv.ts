/** The dotenv files of an application. Only its framework knows which of them it reads. */
import path from 'node:path';
import { readVariables } from '../compose/env-file.ts';
import type { Variables } from './process.ts';

/** Later ones usually win. */
const endings = ['', '.test', '.test.local', '.development', '.local', '.development.local'];

/** `.env` comes first. */
export const dotenvsIn = (directory: string): readonly Variables[] =>
  endings.reduce<readonly Variables[]>((earlier, ending) => {
    const outer = { ...earlier[0], ...process.env };
    return [...earlier, readVariables(path.join(directory, `.env${ending}`), { outer }) as Variables];
  }, []);

/** What a runner of Procfiles passes on. The environment wins, and so does each of `others`. */
export function passedOn([dotenv = {}, ...others]: readonly Variables[]): Variables {
  const isOpen = (name: string): boolean => [process.env, ...others].every((one) => one[name] === undefined);
  return Object.fromEntries(Object.entries(dotenv).filter(([name]) => isOpen(name)));
}
