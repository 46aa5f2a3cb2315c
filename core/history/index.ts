/**
 * Histories: operations, their files, the verdicts on them, and the error codes. Every folder can import this one. It
 * imports no other folder.
 */

export * from './errors.ts';
export * from './jsonl.ts';
export * from './operation.ts';
export * from './reader.ts';
export * from './recorder.ts';
export { isServed } from './served.ts';
export { shortText, shortValue } from './short-value.ts';
export * from './verdict.ts';
