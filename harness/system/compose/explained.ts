import { messageOf } from '../../../core/util/message-of.ts';
import { FileTooLargeError } from '../../../core/util/user-file.ts';

/** Adds the files to the message of any error in reading them. */
export function explained<Result>(files: readonly string[], work: () => Result): Result {
  try {
    return work();
  } catch (cause) {
    // It names its file already.
    if (cause instanceof FileTooLargeError) throw cause;
    throw new Error(`compose: ${files.join(', ')}: ${messageOf(cause)}`, { cause });
  }
}
