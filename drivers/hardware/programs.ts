/** Looks for programs that breaking a node's machine needs. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import type { Obstacle } from '../networks/enter.ts';
import { pathOfTools } from '../networks/tools.ts';

/** `packages`: the name of each program's package in Debian. */
export function missingProgram(packages: Readonly<Record<string, string>>): Obstacle | undefined {
  const places = pathOfTools().split(path.delimiter);
  const missing = Object.entries(packages).find(
    ([program]) => !places.some((place) => existsSync(path.join(place, program))),
  );
  return missing === undefined
    ? undefined
    : { reason: `there is no ${missing[0]}`, advice: `install it; its package in Debian is ${missing[1]}` };
}
