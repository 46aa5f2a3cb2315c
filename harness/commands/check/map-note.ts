/** The word lists of the readers are closed, so each note about a guess names the way to do without guesses. */
import type { HistoryReading } from '../../../core/formats/index.ts';

/** A map reads only JSON and tables. The format of both is `jsonl`. */
export const canBeMapped = ({ format, isMapped }: Pick<HistoryReading, 'format' | 'isMapped'>): boolean =>
  format === 'jsonl' && isMapped !== true;

export const namingMap = (note: string, reading: Pick<HistoryReading, 'format' | 'isMapped'>): string =>
  canBeMapped(reading) ? `${note} With --map, you say what each entry means.` : note;

export const readerNotes = (reading: HistoryReading): readonly string[] =>
  reading.warnings.map((note) => (reading.inferred?.includes(note) === true ? namingMap(note, reading) : note));
