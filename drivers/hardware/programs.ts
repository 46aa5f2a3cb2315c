/** Looks for programs that breaking a node's machine needs. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import type { Obstacle } from '../networks/enter.ts';

/** Where programs for root are on systems that don't have them in everybody's PATH. */
const usualPlaces = ['/usr/sbin', '/sbin'];

/** `packages`: the name of each program's package in Debian. */
export function missingProgram(packages: Readonly<Record<string, string>>): Obstacle | undefined {
  const places = [...(process.env['PATH'] ?? '').split(path.delimiter), ...usualPlaces];
  const missing = Object.entries(packages).find(
    ([program]) => !places.some((place) => existsSync(path.join(place, program))),
  );
  return missing === undefined
    ? undefined
    : { reason: `there is no ${missing[0]}`, advice: `install it; its package in Debian is ${missing[1]}` };
}
