/** Chooses connections by the port that they lead to. */
import type { PlannedFault, TargetProbe } from './nemesis.ts';

/**
 * `wanted`: the number of a port, its name in the `ports` of the target, or empty for any. Throws if the target has no
 * port with this name.
 */
export function portChooser(
  fault: PlannedFault,
  wanted: string,
  ports: TargetProbe['ports'],
): (port: number) => boolean {
  if (wanted === '') return () => true;
  if (/^[0-9]+$/.test(wanted)) return (port) => port === Number(wanted);
  const numbers = ports.get(wanted);
  if (numbers !== undefined) return (port) => numbers.includes(port);
  const names =
    ports.size === 0 ? ', since the target names no `ports`' : `, or one of ${[...ports.keys()].join(', ')}`;
  throw new Error(`${fault.nemesis}: port=${wanted}; expected a number${names}`);
}
