/** Saves the page of `--html`, for any kind of history. */
import { writeFile } from 'node:fs/promises';
import { UsageError } from '../../config/index.ts';

export async function savePage(file: string, page: string): Promise<void> {
  try {
    await writeFile(file, page);
  } catch (cause) {
    throw new UsageError(
      {
        code: 'invalid-value',
        happened: `--html ${file} cannot be written: ${cause instanceof Error ? cause.message : String(cause)}`,
        expected: 'a file in a directory that exists',
      },
      { cause },
    );
  }
}
