/** Refuses files that are no text, such as archives, images and databases. */
import { HistoryFormatError } from './raw-operation.ts';

const sampleCharacters = 4096;
/** Text may contain a few of these, for example in the colours of a log. */
const control = /[\u0001-\u0008\u000E-\u001A\u001C-\u001F]/g;

const known: readonly (readonly [beginning: string, is: string])[] = [
  ['JEPSEN\0', "Jepsen's binary test file. Check the history.edn in the same folder"],
  ['PK\u0003\u0004', 'a zip archive or a spreadsheet. Unpack the archive, or save the spreadsheet as CSV'],
  ['SQLite format 3\0', 'an SQLite database. Export the table of operations as CSV'],
];

export function refuseBinary(text: string): void {
  const beginning = text.slice(0, sampleCharacters);
  const controls = beginning.match(control)?.length ?? 0;
  if (!beginning.includes('\0') && controls * 20 <= beginning.length) return;
  const what = known.find(([start]) => beginning.startsWith(start))?.[1];
  throw new HistoryFormatError(1, 'a text file', what ?? 'a binary file');
}
