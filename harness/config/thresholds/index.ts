/** Limits on the metrics of a run. A run that crosses one fails in CI, even if its verdict is valid. */
export { type JudgedThreshold, judgeThresholds } from './judge.ts';
export { parseThreshold, thresholdSyntax } from './threshold.ts';
