/** Tells whether a request carries an id of a subject. */
import type { TrafficRecord } from '../../core/evidence/index.ts';
import type { Subject } from '../../core/evidence/journeys.ts';
import { isSmallNumber, mentionOf } from './search.ts';

export function carrierOf(subject: Subject): (record: TrafficRecord) => boolean {
  const mention = mentionOf(subject);
  // A small number among `ids` may be the sequence of another's message, and in SQL a quantity or a limit.
  const distinct = mentionOf({ words: subject.words.filter((word) => !isSmallNumber(word)) });
  return ({ protocol, journeys = [], path: asked, key, step, idempotencyKey, ids = [], returned = [] }) => {
    // A worker's claim has the id only in its response.
    if (subject.underLoad && returned.length === 1 && returned[0] === subject.journey) return true;
    const named = protocol === 'postgres' || protocol === 'mysql' ? idsInSql(asked) : [asked];
    return (
      mention.test([...journeys, ...named, key, step, idempotencyKey].join(' ')) ||
      distinct.test([asked, ...ids].join(' '))
    );
  };
}

/** The numbers in columns whose names end in `id`. A UUID may begin like one. */
function idsInSql(sql: string): readonly string[] {
  const [, columns = '', values = ''] = /\(([^()]*)\)\s*values\s*\(([^)]*)/i.exec(sql) ?? [];
  const inserted = columns.split(',').map((column, at) => `${column}=${values.split(',')[at]}`);
  return [sql, ...inserted].join(' ').match(/id["`]?\s*=\s*'?\d+(?![\w-])/gi) ?? [];
}
