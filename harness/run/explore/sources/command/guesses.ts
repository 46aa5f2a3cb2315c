/** What the user must know of a target that the harness has written for a command. */
import { existsSync } from 'node:fs';
import type { Target } from '../../../../targets/index.ts';

const usualFile = 'target.ts';

export function noticesOnGuessedTarget({ standIns = {} }: Pick<Target, 'standIns'>): readonly string[] {
  const providers = Object.entries(standIns).flatMap(([host, { protocol }]) => (protocol === 'smtp' ? [] : host));
  return [
    ...(existsSync(usualFile)
      ? [`${usualFile} is not used; add --target ${usualFile} if it describes this system`]
      : []),
    ...(providers.length === 0
      ? []
      : [
          `a stand-in answers each POST to ${providers.join(', ')} with an id, and honours no idempotency key; \`harness init\` writes a target in which you can change that`,
        ]),
  ];
}
