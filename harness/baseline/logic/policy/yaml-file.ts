/** Opens a YAML file that people edit and the harness adds to. Its `Document` keeps their comments. */
import { existsSync } from 'node:fs';
import { type Document, parseDocument } from 'yaml';
import { z } from 'zod';
import { readSmallFile } from '../../../../core/history/small-file.ts';
import { messageOf } from '../../../../core/util/message-of.ts';
import { UsageError } from '../../../config/index.ts';

export interface YamlFile<Content> {
  readonly document: Document;
  readonly content: Content;
}

const kibMax = 512;

/** A file that doesn't exist is empty. Throws a `UsageError` that says what was `expected` if it can't be read. */
export function openYaml<Content>(file: string, schema: z.ZodType<Content>, expected: string): YamlFile<Content> {
  try {
    const text = existsSync(file) ? readSmallFile(file, kibMax) : '';
    // YAML allows a bare CR as a line end, but the parser doesn't.
    const document: Document = parseDocument(text.replace(/\r(?!\n)/g, '\n'));
    if (document.errors[0] !== undefined) throw document.errors[0];
    if (document.toJS() === null) document.contents = document.createNode({});
    return { document, content: schema.parse(document.toJS()) };
  } catch (cause) {
    const issue = cause instanceof z.ZodError ? cause.issues[0] : undefined;
    const problem = issue === undefined ? messageOf(cause).split('\n')[0] : [...issue.path, issue.message].join(': ');
    throw new UsageError(
      { code: 'config-file-unreadable', happened: `${file} can't be read: ${problem}`, expected },
      { cause },
    );
  }
}
