/**
 * What programs in JavaScript call to assert something. Others print the same line, see `core/evidence/assertions.ts`.
 */

const printed = new Map<string, number>();
/** A broken assertion in a busy loop must not fill the log. */
const printedOfEach = 20;

/** This must hold whenever the code gets here. If it ever doesn't, the run is invalid. */
export function always(that: string, holds: boolean, details?: unknown): void {
  print('always', that, holds, details);
}

/** This must happen at least once in a run. If it never does, the verdict is `unknown`. */
export function sometimes(that: string, happened = true, details?: unknown): void {
  print('sometimes', that, happened, details);
}

function print(assert: 'always' | 'sometimes', that: string, holds: boolean, details: unknown): void {
  const name = JSON.stringify([assert, that, holds]);
  const before = printed.get(name) ?? 0;
  if (before >= (assert === 'always' && !holds ? printedOfEach : 1)) return;
  printed.set(name, before + 1);
  console.log(JSON.stringify({ assert, that, holds, ...(details === undefined ? {} : { details }) }));
}
