/** What a browser says of its requests, in the headers of Fetch Metadata, and what a form gets as its answer. */
import type { GraphqlAnswer, RequestFacts } from '../core/evidence/index.ts';
import { masked } from './masked.ts';

type Headers = Readonly<Record<string, string | undefined>>;

/**
 * `asset`: a script, style, font or image, or the preflight of another request. `undefined`: no browser has sent it.
 */
export function loadedAs(method: string, headers: Headers): RequestFacts['loadedAs'] | 'asset' {
  const destination = headers['sec-fetch-dest'];
  if (destination === undefined) return undefined;
  if (/^(?:document|i?frame)$/.test(destination)) return 'page';
  return method === 'OPTIONS' || (destination !== 'empty' && method === 'GET') ? 'asset' : 'data';
}

const hotReloadPath =
  /\/(?:_next\/(?:webpack-)?hmr|__nextjs_[\w-]+|__webpack_hmr|sockjs-node|ng-cli-ws|livereload|live_reload|__reload__)(?:[/?]|$)/;

/** A development server tells the page there that code has changed. That is no work for a customer. */
export const isHotReload = (path: string, headers: Headers): boolean =>
  headers['sec-websocket-protocol']?.startsWith('vite-') === true || hotReloadPath.test(path);

const site = 'http://site.example';
const headingLengthMax = 60;

/** A form gets no 4xx if it fails, but another redirect or another page. */
export function answerToForm(status: number, { location }: Headers, html: string): GraphqlAnswer {
  if (status >= 300 && location !== undefined && URL.canParse(location, site))
    return { outcome: 'ok', result: `redirect to ${masked(new URL(location, site).pathname, '/').text}` };
  const heading = ['h1', 'title'].map((element) => textOf(element, html)).find(Boolean);
  return { outcome: 'ok', result: heading === undefined ? 'page' : `page "${heading}"` };
}

/** Without the words that may be values. */
function textOf(element: string, html: string): string {
  const [, inner = ''] = new RegExp(`<${element}\\b[^<>]*>([^]{0,1000}?)</${element}>`, 'i').exec(html) ?? [];
  const words = inner.replace(/<[^<>]*>/g, ' ').match(/\S+/g) ?? [];
  const text = words.map((word) => (/[\d@]|^\W*[A-Z]{4,}\W*$/.test(word) ? '*' : word)).join(' ');
  return text.slice(0, headingLengthMax);
}
