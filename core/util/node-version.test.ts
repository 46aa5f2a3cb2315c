import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { nodeVersionProblem, oldestNode } from './node-version.ts';

describe('the version of Node.js', () => {
  it.each(['v26.0.0', 'v26.15.1', 'v100.1.0'])('%s is new enough', (version) => {
    expect(nodeVersionProblem(version)).toBeUndefined();
  });

  it.each(['v25.9.0', 'v20.19.0', 'v4.0.0'])('%s is rejected, and the message says what to do', (version) => {
    expect(nodeVersionProblem(version)).toContain(`Node.js ${version} is too old [node-too-old]`);
    expect(nodeVersionProblem(version)).toContain('install Node.js 26 or newer');
  });

  it('must be at least the one in package.json', () => {
    const manifest = JSON.parse(readFileSync(path.resolve(import.meta.dirname, '../../package.json'), 'utf8')) as {
      readonly engines: { readonly node: string };
    };
    expect(manifest.engines.node).toBe(`>=${oldestNode}`);
  });
});
