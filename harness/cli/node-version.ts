/**
 * The oldest version of Node.js that this package supports. `engines` in package.json names the same version; a test
 * compares them.
 */
export const oldestNode = { major: 20, minor: 19 } as const;

/**
 * Returns an error message if Node.js is too old, else `undefined`. This file imports nothing, so that an old version
 * can run it.
 */
export function nodeVersionProblem(version: string): string | undefined {
  const [major = 0, minor = 0] = version.replace(/^v/, '').split('.').map(Number);
  if (major > oldestNode.major || (major === oldestNode.major && minor >= oldestNode.minor)) return undefined;
  const wanted = `${oldestNode.major}.${oldestNode.minor}`;
  return `harness: Node.js ${version} is too old [node-too-old]\n  expected  Node.js ${wanted} or newer\n  try       install Node.js ${wanted} or newer, for example from https://nodejs.org\n`;
}
