/** Mailpit's search filters. One that the inbox lacks is an error, since ignoring it would find the wrong email. */
import { textOfHtml } from './html-text.ts';
import { contains, type Letter, messageIdOf, type Party, type Reading } from './letter.ts';

const wordsOf = (parties: readonly Party[]): string[] => parties.flatMap(({ Name, Address }) => [Name, Address]);
const addressed = (letter: Letter): string[] => wordsOf(Object.values(letter.parties()).flat());

const textFilters = new Map<string, (letter: Letter) => readonly string[]>([
  ['from', ({ parties }) => wordsOf(parties().From)],
  ['to', ({ parties }) => wordsOf(parties().To)],
  ['cc', ({ parties }) => wordsOf(parties().Cc)],
  ['bcc', ({ parties }) => wordsOf(parties().Bcc)],
  ['reply-to', ({ parties }) => wordsOf(parties().ReplyTo)],
  ['addressed', addressed],
  ['subject', ({ subject }) => [subject]],
  ['message-id', (letter) => [messageIdOf(letter)]],
]);

function filterOf(term: string, query: URLSearchParams): (letter: Letter) => boolean {
  const [, name = '', wanted = ''] = /^([a-z-]+):(.*)/.exec(term) ?? [];
  const textsOf = textFilters.get(name);
  if (textsOf !== undefined) return (letter) => wanted === '' || contains(textsOf(letter), wanted);
  if (/^is:(?:un)?read$/.test(term)) return ({ isRead }) => isRead === (wanted === 'read');
  if (/^has:attachments?$/.test(term)) return ({ attachments }) => attachments.length > 0;
  if (name === 'after' || name === 'before') {
    const limit = new Date(wanted.toUpperCase());
    if (Number.isNaN(limit.getTime()) || (query.get('tz') || 'UTC') !== 'UTC')
      throw new Error(`${name}: needs a time such as 2030-01-01T12:00:00Z, and no \`tz\``);
    return ({ date }) => (name === 'after' ? date >= limit : date <= limit);
  }
  if (['is', 'has', 'tag', 'larger', 'smaller'].includes(name))
    throw new Error(`it has no filter ${term}; search by to: or subject:`);
  return (letter) => {
    const body = (textOfHtml(letter.html, 'with links') || letter.text).replace(/\s+/g, ' ');
    return contains([...addressed(letter), letter.subject, body, ...letter.attachments], term);
  };
}

export function search({ letters, query }: Pick<Reading, 'letters' | 'query'>): readonly Letter[] {
  const terms: readonly string[] = query.get('query')?.match(/(?:"[^"]*"|\S)+/g) ?? [];
  return terms.reduce((found, term) => {
    const matches = filterOf(term.replace(/^[-!]|"/g, '').toLowerCase(), query);
    return found.filter((one) => matches(one) !== /^[-!]/.test(term));
  }, letters);
}
