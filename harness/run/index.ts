/**
 * One run: prepare → deploy → load, with faults at the same time → settle → gather → judge → report. Begin with
 * `run-test.ts`.
 */
export type { RunResult } from './judge/report.ts';
export { prepare } from './prepare/index.ts';
export { flagsWithoutEffect, partsWithoutEffect } from './prepare/without-effect.ts';
export type { Registry } from './registry.ts';
