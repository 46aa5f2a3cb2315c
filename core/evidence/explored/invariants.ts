/** How a failed check says which invariants are broken. */

export const brokenInWords = (name: string): string => `the invariant "${name}" is broken`;

export const invariantsIn = (failedCheck = ''): readonly string[] =>
  [...failedCheck.matchAll(/the invariant "(.*?)" is broken/g)].map(([, name = '']) => name);
