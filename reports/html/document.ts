/**
 * Makes a page that is a single file and opens from disk. Its content security policy allows only the style and the
 * script whose hashes it names. So the page can't use the network or `eval`, and a script or a style hidden in evidence
 * has no effect.
 */
import { createHash } from 'node:crypto';
import type { ReportClient } from './client.ts';
import { definitions } from './lanes/signs.ts';
import { escapeHtml, type Markup, scriptJson } from './markup.ts';

export interface DocumentParts {
  readonly title: string;
  readonly body: Markup;
  readonly client: Pick<ReportClient, 'style'> & Partial<Pick<ReportClient, 'script'>>;
  /** For the script. */
  readonly data?: object;
  /** The page may ask the server that it came from. Only for pages of `harness serve`. */
  readonly asksServer?: boolean;
}

export function documentOf({ title, body, client, data, asksServer }: DocumentParts): string {
  const { script, style } = client;
  const scripts =
    script === undefined
      ? ''
      : `${data === undefined ? '' : `<script type="application/json" id="data">${scriptJson(data)}</script>\n`}<script>${script}</script>\n`;
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${contentPolicy(style, script, asksServer === true)}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<meta name="referrer" content="no-referrer">
<title>${escapeHtml(title)} – Seamproof</title>
<style>${style}</style>
</head>
<body>
${definitions.toString()}
${body.toString()}
${scripts}</body>
</html>
`;
}

export function contentPolicy(style: string, script: string | undefined, asksServer: boolean): string {
  if (/<\/style|<!--/i.test(style) || /<\/script|<!--/i.test(script ?? ''))
    throw new Error(
      'the bundled script or style contains text that would end its own element; bundle it again with a current esbuild',
    );
  const hash = (text: string): string => `'sha256-${createHash('sha256').update(text).digest('base64')}'`;
  return [
    "default-src 'none'",
    `style-src ${hash(style)}`,
    ...(script === undefined ? [] : [`script-src ${hash(script)}`]),
    ...(asksServer ? ["connect-src 'self'"] : []),
    "base-uri 'none'",
    "form-action 'none'",
  ].join('; ');
}
