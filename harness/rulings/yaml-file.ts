/** Opens a YAML file that people edit and the harness adds to. Its `Document` keeps their comments. */
import { existsSync } from 'node:fs';
import type { Document } from 'yaml';
import { z } from 'zod';
import { messageOf } from '../../core/util/message-of.ts';
import { parseYaml, plainDataOf } from '../../core/util/parse-yaml.ts';
import { readUserFile } from '../../core/util/user-file.ts';
import { UsageError } from '../config/index.ts';

export interface YamlFile<Content> {
  readonly document: Document;
  readonly content: Content;
}

/** A file that doesn't exist is empty. Throws a `UsageError` that says what was `expected` if it can't be read. */
export function openYaml<Content>(file: string, schema: z.ZodType<Content>, expected: string): YamlFile<Content> {
  try {
    const document = parseYaml(existsSync(file) ? readUserFile(file, 'yaml') : '');
    if (plainDataOf(document) === null) document.contents = document.createNode({});
    return { document, content: schema.parse(plainDataOf(document)) };
  } catch (cause) {
    const issue = cause instanceof z.ZodError ? cause.issues[0] : undefined;
    const problem = issue === undefined ? messageOf(cause).split('\n')[0] : [...issue.path, issue.message].join(': ');
    throw new UsageError(
      { code: 'config-file-unreadable', happened: `${file} can't be read: ${problem}`, expected },
      { cause },
    );
  }
}
