/** Imports nothing, so that an old version of Node.js can run it. */

/** For the harness, and for its programs on other hosts. A test compares it with `engines` in package.json. */
export const oldestNode = 26;

export function isNodeTooOld(version: string): boolean {
  return !(Number.parseInt(version.replace(/^v/, ''), 10) >= oldestNode);
}

/** Returns an error message if Node.js is too old, else `undefined`. */
export function nodeVersionProblem(version: string): string | undefined {
  if (!isNodeTooOld(version)) return undefined;
  return `harness: Node.js ${version} is too old [node-too-old]\n  expected  Node.js ${oldestNode} or newer\n  try       install Node.js ${oldestNode} or newer, for example from https://nodejs.org\n`;
}
