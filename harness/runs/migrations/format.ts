/** The number of a stored run's format. It is apart from the migrations, since `harness check` must start quickly. */
import { UsageError } from '../../config/index.ts';

const schemaVersion = 2;

/** For each file that is read without the others. */
export const versioned = (content: object): object => ({ schemaVersion, ...content });

/** `stored`: what `versioned` has returned. Throws a `UsageError` for a format that this version doesn't know. */
export function formatOf(stored: unknown, directory: string): 1 | typeof schemaVersion {
  const { schemaVersion: version = 1 } = Object(stored) as { readonly schemaVersion?: unknown };
  if (version === 1 || version === schemaVersion) return version;
  throw new UsageError({
    code: 'run-unreadable',
    happened: `the run in ${directory} has format ${JSON.stringify(version)}`,
    expected: `a format up to ${schemaVersion}`,
    advice: 'upgrade seamproof to the version that has made the run',
  });
}
