/**
 * In a fresh clone, Vitest takes the largest files first. But a real run of minutes may have ten lines, and would then
 * begin last, and run alone.
 */
import { BaseSequencer, type TestSpecification } from 'vitest/node';

const isSlow = ({ moduleId }: TestSpecification): boolean =>
  /\/tests\/(?:payouts|explore(?:-endings|-stripe|-suites|-cases\/recheck)?)\.test\.ts$/.test(moduleId);

export class SlowestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const usual = await super.sort(files);
    return [...usual.filter(isSlow), ...usual.filter((file) => !isSlow(file))];
  }
}
