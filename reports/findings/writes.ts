/** Tells from its name whether a request writes a table. */
import type { Seam } from '../../core/evidence/exploration.ts';

/** A table may be named with its store or schema, and that of a stand-in is its host and path. */
export function writes({ to, request }: Seam, table: string): boolean {
  const path = table.startsWith(`${to}/`) ? table.slice(to.length) : undefined;
  if (path === '/mails') return /^(?:DATA|POST)\b/.test(request);
  const [verb = '', object = ''] = request.split(' ');
  if (/^(?:SELECT|GET|COMMIT)/.test(verb)) return false;
  return object === path || object === table || ['/', '.'].some((joint) => table.endsWith(joint + object));
}
