import { messageOf } from '../../../core/util/message-of.ts';

/** Adds the files to the message of any error in reading them. */
export function explained<Result>(files: readonly string[], work: () => Result): Result {
  try {
    return work();
  } catch (cause) {
    throw new Error(`compose: ${files.join(', ')}: ${messageOf(cause)}`, { cause });
  }
}
