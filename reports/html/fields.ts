/** The data of a piece of evidence as HTML: objects become lists of fields, and lists of objects become tables. */
import { formatCount, formatProperty, formatValue } from '../text/format.ts';
import { html, type Markup } from './markup.ts';

type Data = Readonly<Record<string, unknown>>;

const shownEntries = 30;
const maxColumns = 12;
const maxDepth = 3;
const maxCharacters = 4_000;

export function fieldTable(data: Data): Markup {
  // A story has a picture of its own.
  const { story: _, ...shown } = data;
  return fieldList(shown, 0);
}

function fieldList(data: Data, depth: number): Markup {
  const entries = Object.entries(data).filter(([, value]) => !isEmpty(value));
  const limit = depth === 0 ? entries.length : shownEntries;
  return html`<dl class="fields">${entries
    .slice(0, limit)
    .map(
      ([field, value]) =>
        html`<div><dt>${formatProperty(field, value)[0]}</dt><dd class="mono">${contentOf(field, value, depth)}</dd></div>`,
    )}</dl>${more(entries.length - limit)}`;
}

function contentOf(field: string, value: unknown, depth: number): Markup {
  // The value of an operation is the user's own: its names and units are not ours to translate.
  if (depth < maxDepth && field !== 'value') {
    if (isData(value)) return fieldList(value, depth + 1);
    if (Array.isArray(value) && value.length > 0) {
      if (value.every(isData)) return recordTable(value, depth + 1);
      if (value.every(isPlainWord)) return html`${formatValue(value.map(wordOf).join(', '), maxCharacters)}`;
    }
  }
  return html`${formatProperty(field, value, maxCharacters)[1]}`;
}

function recordTable(records: readonly Data[], depth: number): Markup {
  const shown = records.slice(0, shownEntries);
  const columns = new Map(shown.flatMap((record) => Object.entries(record).filter(([, value]) => !isEmpty(value))));
  const rest = more(records.length - shown.length);
  if (columns.size > maxColumns) return html`${shown.map((record) => fieldList(record, depth))}${rest}`;
  const cell = (record: Data, field: string): Markup | undefined =>
    Object.hasOwn(record, field) && !isEmpty(record[field]) ? contentOf(field, record[field], depth) : undefined;
  return html`<div class="scroll" tabindex="0"><table class="records"><thead><tr>${[...columns].map(
    ([field, value]) => html`<th scope="col">${formatProperty(field, value)[0]}</th>`,
  )}</tr></thead><tbody>${shown.map(
    (record) => html`<tr>${[...columns.keys()].map((field) => html`<td>${cell(record, field)}</td>`)}</tr>`,
  )}</tbody></table></div>${rest}`;
}

function more(count: number): Markup | undefined {
  return count > 0 ? html`<p class="quiet">and ${formatCount(count)} more in verdict.json</p>` : undefined;
}

function isData(value: unknown): value is Data {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** An empty list or object says nothing to a reader. */
function isEmpty(value: unknown): boolean {
  return value === undefined || (typeof value === 'object' && value !== null && Object.keys(value).length === 0);
}

/** Can it stand in a list without quotes, and still be told from its neighbours? */
function isPlainWord(value: unknown): boolean {
  return typeof value === 'number' || (typeof value === 'string' && value !== '' && !value.includes(','));
}

function wordOf(value: unknown): string {
  return formatValue(value);
}
