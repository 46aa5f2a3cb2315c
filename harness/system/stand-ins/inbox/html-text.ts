/** The text that a reader sees of an email's HTML. Tests search it for codes, so `#333333` and `&#8202;` must go. */

const unseen = /<!--.*?(?:-->|$)|<(head|style|script|title)(?=[\s>]).*?<\/\1\s*>/gis;
const tags = /<(\/?)([a-z!?][\w:-]*)((?:"[^"]*"|'[^']*'|[^<>"'])*)>/gi;
const blocks = /^(?:br|p|div|h[1-6r]|li|t[rdh]|table|blockquote|pre|section|header|footer)$/i;
const entities = new Map(
  Object.entries({
    ...{ amp: '&', lt: '<', gt: '>', quot: '"', apos: "'", nbsp: '\u00a0', zwnj: '\u200c', copy: '©', euro: '€' },
    ...{ pound: '£', ndash: '–', mdash: '—', lsquo: '‘', rsquo: '’', ldquo: '“', rdquo: '”', hellip: '…' },
  }),
);

function decoded(entity: string, name: string): string {
  const code = name.startsWith('#') ? Number(`0${name.slice(1)}`) : Number.NaN;
  return code <= 0x10ffff ? String.fromCodePoint(code) : (entities.get(name) ?? entity);
}

/** A link becomes `Open ( /receipt )`, or only its label. */
export function textOfHtml(html: string, links: 'with links' | 'without links'): string {
  let href: string | undefined;
  const replaced = (_tag: string, slash: string, name: string, attributes: string): string => {
    if (blocks.test(name)) return '\n';
    if (name.toLowerCase() !== 'a' || links === 'without links') return '';
    if (slash) return href ? ` ( ${href} )` : '';
    href = /\shref\s*=\s*(?:"([^"]*)"|'([^']*)'|(\S+))/i.exec(attributes)?.slice(1).join('');
    return '';
  };
  return html
    .replace(unseen, '')
    .replace(/\s+/g, ' ')
    .replace(tags, replaced)
    .replace(/ *\n\s*/g, '\n')
    .replace(/&(#?\w+);/g, decoded)
    .trim();
}
