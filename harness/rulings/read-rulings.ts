import type { Rulings } from '../../checkers/effects/index.ts';
import { excuses } from '../../checkers/effects/index.ts';
import type { Secrets } from '../../core/secrets/index.ts';
import { readAcceptFile } from './accept-file.ts';

/** Reads the accept file. Throws a `UsageError` if it overrules an excuse that doesn't exist. */
export const readRulings = (file: string, secrets?: Secrets): Rulings =>
  readAcceptFile(
    file,
    excuses.map(({ id }) => id),
    secrets,
  );
